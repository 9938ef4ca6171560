package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.DocumentationLinksTest;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/tutorial/installation.md with the folder that ./stage-release wrote, outside the
 * checkout.
 */
@Tag("staged")
class StagedReleaseIT {
  private static final Path STAGED =
      Path.of(System.getProperty("muster.staged", "target/staged")).toAbsolutePath();
  private static final String NAME = "muster-" + Version.CURRENT;

  @TempDir Path directory;
  private Shell shell;

  @BeforeEach
  void createShell() {
    shell = new Shell(directory, new HashMap<>(Map.of("staged", STAGED.toString(), "name", NAME)));
  }

  @Test
  void checksumsCoverEveryFile() throws Exception {
    long verified = shell.run("cd \"$staged\"; sha256sum --strict -c SHA256SUMS").lines().count();
    try (Stream<Path> files = Files.walk(STAGED)) {
      assertEquals(files.filter(Files::isRegularFile).count() - 1, verified);
    }
  }

  @Test
  void everyPartHasAnSbom() throws IOException {
    Map<String, String> components =
        Map.of("", "jgroups-raft", "-dashboard", "react", "-clients", "muster-client");
    for (var part : components.entrySet()) {
      Path file = STAGED.resolve("muster" + part.getKey() + "-" + Version.CURRENT + ".cdx.json");
      JsonNode sbom = new ObjectMapper().readTree(file.toFile());
      assertTrue(
          sbom.path("components").findValuesAsText("name").contains(part.getValue()),
          file::toString);
    }
  }

  @Test
  void clientsHaveSourcesAndJavadoc() throws Exception {
    shell.run("tar -xzf \"$staged\"/muster-maven-*.tar.gz");
    for (String client :
        List.of("client", "quarkus", "quarkus-deployment", "spring-boot-starter")) {
      String list = "jar -tf maven/dev/muster/muster-" + client + "/" + Version.CURRENT;
      assertTrue(shell.run(list + "/*-sources.jar").contains(".java"), client);
      assertTrue(shell.run(list + "/*-javadoc.jar").contains("package-summary.html"), client);
    }
  }

  @Test
  void publishedPomsStateTheirVersion() throws Exception {
    shell.run("tar -xzf \"$staged\"/muster-maven-*.tar.gz");
    assertEquals("", shell.run("grep -rlF --include='*.pom' '${revision}' maven || test $? = 1"));
  }

  @Test
  void archiveHasNoDeadLinks() throws Exception {
    shell.run("tar -xzf \"$staged/$name.tar.gz\"; test -z \"$(find . -xtype l)\"");
    try (Stream<Path> files = Files.walk(directory)) {
      DocumentationLinksTest.assertLinksResolve(
          files.filter(file -> file.toString().endsWith(".md")).toList());
    }
  }

  @Test
  void archiveRunsALocalCluster() throws Exception {
    assertClusterSurvivesACrash("$name.tar.gz");
  }

  @Test
  void nativeArchiveRunsALocalCluster() throws Exception {
    assertClusterSurvivesACrash("$name-linux-$(uname -m).tar.gz");
  }

  private void assertClusterSurvivesACrash(String archive) throws Exception {
    int offset =
        Ports.freeOffset(8081, 8082, 8083, 9081, 9082, 9083, 7801, 7802, 7803, 2182, 2183, 2184);
    shell.variables().put("PORT_OFFSET", Integer.toString(offset));
    shell.variables().put("MUSTER_URL", "http://127.0.0.1:" + (8081 + offset));
    shell
        .variables()
        .put("PATH", directory.resolve(NAME).resolve("bin") + ":" + System.getenv("PATH"));
    shell.run("tar -xzf \"$staged/" + archive + "\"; test -s $name/THIRD-PARTY-NOTICES.txt");
    try {
      shell.run("env -u MUSTER_URL muster-cluster up");
      shell.run("echo 'pool: 8' | muster config put a.yaml -");
      assertTrue(shell.run("curl -fsS $MUSTER_URL").contains("<title>Muster"));
      shell.run("unset MUSTER_URL; muster-cluster kill 1; muster-cluster start 1");
      assertEquals("pool: 8\n", shell.run("muster config get a.yaml"));
    } finally {
      shell.run("muster-cluster wipe");
    }
  }

  @Test
  void systemdUnitStartsANodeWithJsonLogs() throws Exception {
    shell.run(
        """
        mkdir -p opt/muster && tar -xzf "$staged/$name-linux-$(uname -m).tar.gz" -C opt/muster --strip-components=1
        sed "s:/opt/:$PWD/opt/:; s:/var/lib/:$PWD/lib/:" opt/muster/systemd/muster.service > muster.service
        """);
    assertEquals("", shell.run("systemd-analyze verify ./muster.service"));
    String command = shell.run("sed -n 's/^ExecStart=//p' muster.service").strip();
    try (var node = new MusterProcess("n1", directory.resolve("work"), directory)) {
      node.command(
              List.of(
                  "bash",
                  "-c",
                  "QUARKUS_LOG_CONSOLE_JSON_ENABLED=true MUSTER_ZOOKEEPER_ENABLED=false QUARKUS_HTTP_PORT=%d exec %s"
                      .formatted(node.httpPort(), command)))
          .start()
          .awaitReady();
      assertTrue(List.of(0, 143).contains(node.stop()));
      assertTrue(node.output().contains("Listening on"), node::output);
      for (String line : node.output().lines().toList()) {
        assertTrue(new ObjectMapper().readTree(line).has("level"), line);
      }
    }
  }

  @Test
  void chartRendersThisVersion() throws Exception {
    String rendered =
        shell.run(
            "helm template --set tls.certificates=existing,backups.volume=perMember demo \"$staged\"/muster-chart-*.tgz");
    String image = System.getenv().getOrDefault("IMAGE_REPOSITORY", "muster");
    assertTrue(rendered.contains("image: \"" + image + ":" + Version.CURRENT + "\""), rendered);
  }

  @Test
  void tutorialFleetRunsFromTheArchive() throws Exception {
    shell.variables().put("SERVER_PORT", Integer.toString(Ports.free()));
    shell.variables().put("CART_PORT", Integer.toString(Ports.free()));
    String output =
        shell.run(
            """
            tar -xzf "$staged/$name.tar.gz" && tar -xzf "$staged"/muster-maven-*.tar.gz
            export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$PWD/repository -Dmaven.repo.local.tail=$HOME/.m2/repository"
            cd "$name"
            examples/fleet > fleet.log 2>&1 &
            trap 'kill $! || true; wait; cat fleet.log' EXIT
            until grep -qs 'Latest prices' fleet.log; do kill -0 $!; sleep 1; done
            source examples/target/fleet.env
            muster services catalog
            """);
    assertTrue(output.contains("9 calls, 0 failed") && output.contains("passing"), output);
  }

  /** Outside the archive, the example names a version, and gets the published parent too. */
  @Test
  void springBootExampleGetsTheStarter() throws Exception {
    shell.variables().put("mvn", Path.of("mvnw").toAbsolutePath().toString());
    shell.run(
        """
        tar -xzf "$staged/$name.tar.gz" --strip-components=3 "$name/examples/storefront"
        tar -xzf "$staged"/muster-maven-*.tar.gz
        sed -i "s|[$]{revision}|${name#muster-}|" pom.xml
        sed -i "s|<build>|<repositories><repository><id>muster</id><url>file://$PWD/maven</url></repository></repositories>&|" pom.xml
        export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$PWD/repository -Dmaven.repo.local.tail=$HOME/.m2/repository"
        "$mvn" -B -ntp package
        """);
    try (ZipFile jar = new ZipFile(directory.resolve("target/storefront.jar").toFile())) {
      for (String artifact : List.of("muster-spring-boot-starter", "muster-client")) {
        assertNotNull(jar.getEntry("BOOT-INF/lib/" + artifact + "-" + Version.CURRENT + ".jar"));
      }
    }
  }

  /** Muster's artifacts go to a new local repository. Others may come from the usual one. */
  @Test
  void newQuarkusApplicationGetsTheExtensionAndAServer() throws Exception {
    Files.writeString(
        directory.resolve("pom.xml"),
        Files.readString(Path.of("src/test/resources/staged/pom.xml"))
            .replace("STAGED", directory.toString())
            .replace("VERSION", Version.CURRENT));
    shell.variables().put("mvn", Path.of("mvnw").toAbsolutePath().toString());
    String output =
        shell.run(
            """
            tar -xzf "$staged/$name.tar.gz" --strip-components=3 "$name/examples/hello/src"
            tar -xzf "$staged"/muster-maven-*.tar.gz
            export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$PWD/repository -Dmaven.repo.local.tail=$HOME/.m2/repository"
            "$mvn" -B -ntp test
            """);
    assertTrue(output.matches("(?s).*Tests run: [1-9]\\d*, Failures: 0.*"), output);
    assertFalse(output.contains("Failed to index"), output);
    assertTrue(
        Files.exists(
            directory.resolve(
                "repository/dev/muster/muster/" + Version.CURRENT + "/" + NAME + ".tar.gz")));
  }
}
