<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>muster-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../parent/pom.xml</relativePath>
  </parent>

  <!-- Unmodified clients and programs run against Muster. Each has its own module, because their dependencies conflict. -->
  <artifactId>muster-compatibility</artifactId>
  <packaging>pom</packaging>
  <name>Muster compatibility</name>

  <modules>
    <module>muster</module>
    <module>spring</module>
    <module>openapi</module>
    <module>consul</module>
    <module>kafka</module>
    <module>dubbo</module>
    <module>eureka</module>
    <module>nacos</module>
    <module>nacos2</module>
    <module>zookeeper</module>
    <module>hadoop</module>
    <module>hbase</module>
  </modules>

  <properties>
    <hadoop.version>3.4.3</hadoop.version>

    <!-- Some of the tested frameworks cannot read newer class files. -->
    <maven.compiler.release>17</maven.compiler.release>
    <jackson.version>2.20.0</jackson.version>
    <awaitility.version>4.3.0</awaitility.version>

    <!-- The server under test, packaged by the root project. -->
    <muster.jar>${project.basedir}/../../target/quarkus-app/quarkus-run.jar</muster.jar>
    <argLine>${tests.jvm}</argLine>

    <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
    <!-- path: the manifests of some libraries list missing jars. -->
    <lint.javac>-Xlint:all,-processing,-classfile,-path</lint.javac>
    <!-- The main sources are test helpers. -->
    <lint.main>${lint.test}</lint.main>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkedProcessTimeoutInSeconds>2400</forkedProcessTimeoutInSeconds>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <systemPropertyVariables>
            <muster.jar>${muster.jar}</muster.jar>
            <muster.jvm>-Xmx256m -XX:InitialHeapSize=256m ${tests.jvm}</muster.jvm>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
