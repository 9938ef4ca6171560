<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Builds the clients together, so that muster-client does not have to be installed first. -->
  <groupId>dev.muster</groupId>
  <artifactId>muster-clients</artifactId>
  <version>0.2.0</version>
  <packaging>pom</packaging>
  <name>Muster clients</name>

  <modules>
    <module>java</module>
    <module>quarkus</module>
  </modules>
</project>
