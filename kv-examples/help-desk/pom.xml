<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>com.example</groupId>
  <artifactId>help-desk</artifactId>
  <version>1</version>

  <properties>
    <java.version>25</java.version>
    <quoin.version>0.1.0-SNAPSHOT</quoin.version>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-spring-boot-starter</artifactId>
      <version>${quoin.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-records</artifactId>
      <version>${quoin.version}</version>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-json</artifactId>
      <version>${quoin.version}</version>
    </dependency>
    <dependency>
      <!-- Lets kv reach the embedded store. -->
      <groupId>dev.quoin</groupId>
      <artifactId>kv-server</artifactId>
      <version>${quoin.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.quoin</groupId>
      <artifactId>kv-testkit</artifactId>
      <version>${quoin.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>help-desk</finalName>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
