<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>tls-${project.version}</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <!-- Same base directory as the main archive, because this archive is unpacked over it. -->
  <baseDirectory>quoin-${project.version}</baseDirectory>
  <files>
    <file>
      <source>${project.build.directory}/lib/quoin-tls.jar</source>
      <outputDirectory>lib</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <componentDescriptors>
    <componentDescriptor>licenses.xml</componentDescriptor>
  </componentDescriptors>
</assembly>
