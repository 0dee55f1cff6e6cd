<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.quoin</groupId>
    <artifactId>quoin-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>kv-json</artifactId>

  <name>Quoin :: kv-json</name>
  <description>A codec that stores values as JSON, using Jackson.</description>

  <properties>
    <quoin.module.name>dev.quoin.kv.json</quoin.module.name>
    <!-- The tests that also run on Spring Boot's Jackson. -->
    <quoin.json.groups>${groups}</quoin.json.groups>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-api</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-tck</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Jackson 2 defines the stored format, and the tests compare the codec with it. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jsr310</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jdk8</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <quoin.jackson.version>${jackson.version}</quoin.jackson.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>jackson-of-spring-boot</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skipTests>${quoin.extended.skip}</skipTests>
              <groups>${quoin.json.groups}</groups>
              <reportNameSuffix>jackson-of-spring-boot</reportNameSuffix>
              <systemPropertyVariables>
                <quoin.jackson.version>${spring-boot.jackson.version}</quoin.jackson.version>
              </systemPropertyVariables>
              <classpathDependencyExcludes>tools.jackson.core:*</classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency>
                  <groupId>tools.jackson.core</groupId>
                  <artifactId>jackson-databind</artifactId>
                  <version>${spring-boot.jackson.version}</version>
                  <exclusions>
                    <exclusion>
                      <groupId>com.fasterxml.jackson.core</groupId>
                      <artifactId>jackson-annotations</artifactId>
                    </exclusion>
                  </exclusions>
                </dependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>extended</id>
      <properties>
        <quoin.json.groups>none() | any()</quoin.json.groups>
      </properties>
    </profile>
  </profiles>
</project>
