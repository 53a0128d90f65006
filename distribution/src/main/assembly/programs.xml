<!-- The folder that the scripts of a source checkout run, and no archive. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>programs</id>
    <formats>
        <format>dir</format>
    </formats>
    <baseDirectory>apogeemq-${project.version}</baseDirectory>
    <componentDescriptors>
        <componentDescriptor>runtime.xml</componentDescriptor>
    </componentDescriptors>
</assembly>
