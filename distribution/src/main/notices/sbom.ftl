<#-- Rendered by license-maven-plugin; the assembly fills in the version. CycloneDX's own plugin does not run offline. -->
<#assign version = r"${project.version}">
{
  "bomFormat": "CycloneDX",
  "specVersion": "1.6",
  "version": 1,
  "metadata": {
    "component": {
      "type": "application",
      "bom-ref": "apogeemq",
      "group": "io.apogeemq",
      "name": "apogeemq",
      "version": "${version}",
      "licenses": [{"expression": "Apache-2.0"}]
    }
  },
  "components": [
<#list dependencyMap as entry>
<#assign library = entry.getKey()>
<#assign purl = "pkg:maven/${library.groupId}/${library.artifactId}@${library.version}">
    {
      "type": "library",
      "bom-ref": "${purl}",
      "group": "${library.groupId}",
      "name": "${library.artifactId}",
      "version": "${library.version}",
      "licenses": [{"expression": "${entry.getValue()?join(" OR ")?json_string}"}],
      "purl": "${purl}"
    }<#sep>,</#sep>
</#list>
  ]
}
