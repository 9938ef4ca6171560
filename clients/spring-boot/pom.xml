<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>muster-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../parent/pom.xml</relativePath>
  </parent>

  <!-- Does not inherit from muster-clients, so that Spring applications do not download the Quarkus BOM. -->
  <artifactId>muster-spring-boot-parent</artifactId>
  <packaging>pom</packaging>
  <name>Muster for Spring Boot: parent</name>

  <modules>
    <module>starter</module>
    <module>tests</module>
    <module>tests-boot4</module>
    <module>report-tests</module>
  </modules>

  <properties>
    <!-- The clients run inside other people's applications, which may be on an older Java. -->
    <maven.compiler.release>17</maven.compiler.release>
    <spring-boot4.version>4.2.0</spring-boot4.version>
    <grpc.version>1.84.1</grpc.version>
    <spring-cloud-boot4.version>2026.0.0</spring-cloud-boot4.version>
    <jasypt.version>3.0.5</jasypt.version>
    <spring-grpc.version>1.1.2</spring-grpc.version>

    <!-- The packaged server that the integration tests start. -->
    <muster.jar>${project.basedir}/../../../target/quarkus-app/quarkus-run.jar</muster.jar>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>${spring-cloud.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <configuration>
            <systemPropertyVariables>
              <muster.jar>${muster.jar}</muster.jar>
              <expected.boot.version>${spring-boot.version}</expected.boot.version>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <!-- Writes the settings' metadata for IDEs. -->
            <path>
              <groupId>org.springframework.boot</groupId>
              <artifactId>spring-boot-configuration-processor</artifactId>
              <version>${spring-boot.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- AotIT issues certificates. The other tests show that the starter needs no Bouncy Castle. -->
      <id>packaged</id>
      <dependencies>
        <dependency>
          <groupId>org.bouncycastle</groupId>
          <artifactId>bcpkix-jdk18on</artifactId>
          <version>1.83</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
