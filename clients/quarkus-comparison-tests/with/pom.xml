<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>muster-quarkus-comparison-tests</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>muster-quarkus-comparison-with</artifactId>
  <name>Muster for Quarkus: comparison, with the extension</name>

  <dependencies>
    <dependency>
      <groupId>dev.muster</groupId>
      <artifactId>muster-quarkus</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- These only order the build. -->
    <dependency>
      <groupId>dev.muster</groupId>
      <artifactId>muster-quarkus-deployment</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.muster</groupId>
      <artifactId>muster-quarkus-comparison-without</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>../without/src/main/java</sourceDirectory>
    <resources>
      <resource>
        <directory>../without/src/main/resources</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
