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

  <groupId>dev.muster.examples</groupId>
  <artifactId>muster-examples</artifactId>
  <packaging>pom</packaging>
  <name>Muster examples</name>

  <modules>
    <!-- Built in the same reactor, so the clients do not have to be installed first. -->
    <module>../clients</module>
    <module>hello</module>
    <module>cart</module>
    <module>catalog</module>
    <module>storefront</module>
    <module>kiosk</module>
    <module>integration-test</module>
  </modules>

  <properties>
    <!-- People copy the examples, so no check is turned off. -->
    <lint.main>${lint.error-prone}</lint.main>
    <lint.test>${lint.error-prone}</lint.test>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-bom</artifactId>
        <version>${quarkus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <!-- Only orders this build. An application outside this repository does not need it. -->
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
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>io.quarkus</groupId>
          <artifactId>quarkus-maven-plugin</artifactId>
          <version>${quarkus.version}</version>
          <extensions>true</extensions>
          <executions>
            <execution>
              <goals>
                <goal>build</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <configuration>
            <systemPropertyVariables>
              <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
              <quarkus.http.test-port>0</quarkus.http.test-port>
              <!-- Tests this checkout's server instead of one from a Maven repository. -->
              <muster.devservices.server>${project.basedir}/../../target/muster-${project.version}.tar.gz</muster.devservices.server>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- Outside a checkout, the clients come from a release's Maven repository. -->
      <id>released-clients</id>
      <activation>
        <property>
          <name>muster.repository</name>
        </property>
      </activation>
      <repositories>
        <repository>
          <id>muster</id>
          <url>file://${muster.repository}</url>
        </repository>
      </repositories>
    </profile>
    <profile>
      <!-- Bad commits against real applications and Prometheus. Too slow for every change. -->
      <id>canary</id>
      <modules>
        <module>canary-test/starter</module>
        <module>canary-test/config-client</module>
        <module>canary-test/quarkus</module>
        <module>canary-test/gateway</module>
        <module>canary-test/prices</module>
        <module>canary-test/ledger-starter</module>
        <module>canary-test/ledger-quarkus</module>
        <module>canary-test/consumer-starter</module>
        <module>canary-test/consumer-quarkus</module>
        <module>canary-test/test</module>
      </modules>
    </profile>
    <profile>
      <!-- For "./bench CallerBench" and "./bench CountingBench". -->
      <id>caller-bench</id>
      <modules>
        <module>caller-bench/quarkus</module>
        <module>caller-bench/spring</module>
        <module>caller-bench/driver</module>
      </modules>
    </profile>
  </profiles>
</project>
