<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.quoin</groupId>
    <artifactId>quoin-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>kv-log</artifactId>

  <name>Quoin :: kv-log</name>
  <description>The log that all replicas of a node share.</description>

  <properties>
    <quoin.module.name>dev.quoin.kv.log</quoin.module.name>
    <!-- Test with the C2 compiler, whose reorderings can break lock-free code. -->
    <quoin.test.jit>${quoin.test.c2}</quoin.test.jit>
    <quoin.jvm.opens>-Djava.util.logging.config.file=${project.basedir}/src/test/resources/logging.properties</quoin.jvm.opens>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-spi</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-tck</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Runs the conformance suite against deliberately broken logs. -->
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
