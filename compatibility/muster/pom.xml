<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.muster</groupId>
    <artifactId>muster-compatibility</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>muster-compatibility-muster</artifactId>
  <name>Muster compatibility: Muster's nodes</name>

  <dependencies>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <version>${jackson.version}</version>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Reuses the helpers with which the server's own tests start nodes. -->
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${project.basedir}/../../src/test/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <includes>
            <include>dev/muster/cluster/ApplicationStatus.java</include>
            <include>dev/muster/cluster/Ensemble.java</include>
            <include>dev/muster/cluster/JavaProgram.java</include>
            <include>dev/muster/cluster/CompareCommand.java</include>
            <include>dev/muster/cluster/FleetMigration.java</include>
            <include>dev/muster/cluster/TestBridge.java</include>
            <include>dev/muster/cluster/Tuning.java</include>
            <include>dev/muster/cluster/MusterCluster.java</include>
            <include>dev/muster/cluster/MusterProcess.java</include>
            <include>dev/muster/cluster/MusterClient.java</include>
            <include>dev/muster/cluster/Guardian.java</include>
            <include>dev/muster/cluster/Ports.java</include>
            <include>dev/muster/cluster/Await.java</include>
            <include>dev/muster/cluster/Prerequisites.java</include>
            <include>dev/muster/kubernetes/ApiServer.java</include>
            <include>dev/muster/kubernetes/Program.java</include>
            <include>dev/muster/kubernetes/Shop.java</include>
            <include>dev/muster/gitsource/git/GitDaemon.java</include>
            <include>dev/muster/gitsource/git/TestRepository.java</include>
          </includes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
