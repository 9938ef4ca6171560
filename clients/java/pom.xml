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

  <artifactId>muster-client</artifactId>
  <name>Muster Java client</name>
  <description>Configuration, service discovery and coordination with Muster, for any Java 17 program; no dependencies</description>

  <properties>
    <!-- The clients run inside other people's applications, which may be on an older Java. -->
    <maven.compiler.release>17</maven.compiler.release>
    <bouncycastle.version>1.87</bouncycastle.version>

    <!-- The packaged server that the integration tests start. -->
    <muster.jar>${project.basedir}/../../target/quarkus-app/quarkus-run.jar</muster.jar>
    <lint.javac>-Xlint:all,-processing</lint.javac>
  </properties>

  <dependencies>
    <!-- Compile-time annotations, not needed at run time. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <optional>true</optional>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Generates test certificates. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <jdk.net.hosts.file>${project.basedir}/src/test/hosts</jdk.net.hosts.file>
            <!-- As on two cores, where the JDK starts a thread for each asynchronous task. -->
            <java.util.concurrent.ForkJoinPool.common.parallelism>1</java.util.concurrent.ForkJoinPool.common.parallelism>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <client.version>${project.version}</client.version>
            <muster.jar>${muster.jar}</muster.jar>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- Shares MusterNode and other test helpers with the Quarkus client's tests. -->
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>dev.muster.client</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
