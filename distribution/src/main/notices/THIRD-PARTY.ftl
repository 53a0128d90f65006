<#-- Rendered by license-maven-plugin. An entry has a library's Maven project as key, and its licences as value. -->
Third-party libraries in ApogeeMQ
=================================

ApogeeMQ is under the Apache License 2.0, see LICENSE. The jars in lib/ that are listed here are the work of others.
Each is under the licence named with it; where there are several, you may choose. Licence and notice files that a
library has in its jar are still there, below META-INF. Its source is available from its project.

All are unchanged but one: ratis-thirdparty-misc is cut down to the Guava, Protocol Buffers (BSD-3-Clause), JCTools
and parts of Netty that it contains.
<#list dependencyMap as entry>
<#assign library = entry.getKey()>

${library.groupId}:${library.artifactId}:${library.version}
    Licence: ${entry.getValue()?join(" or ")}
<#list library.licenses as licence>
<#if licence.url?has_content>
    Text:    ${licence.url}
</#if>
</#list>
<#if (library.organization.name)?has_content>
    By:      ${library.organization.name}
</#if>
<#if library.url?has_content>
    Project: ${library.url}
</#if>
</#list>
