<?xml version="1.0" encoding="UTF-8"?>
<extensions xmlns="http://maven.apache.org/EXTENSIONS/1.0.0">
  <!-- Builds first the modules that the most others wait for; "-b smart" in maven.config. -->
  <extension>
    <groupId>io.takari.maven</groupId>
    <artifactId>takari-smart-builder</artifactId>
    <version>1.2.0</version>
  </extension>
</extensions>
