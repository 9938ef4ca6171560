package dev.muster.cli;

import static dev.muster.cli.CliFixture.assertContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands against a follower of three nodes, which loses its quorum in the last test. */
@Tag("extended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterFaultsIT {
  @TempDir static Path directory;
  private static MusterCluster cluster;
  private static MusterProcess follower;

  /** The follower, and then the other nodes. */
  private static String urls;

  @BeforeAll
  static void start() throws IOException {
    cluster = new MusterCluster(3, directory, Path.of("target", "cluster-logs", "ClusterFaultsIT"));
    MusterProcess leader = cluster.start().leader();
    follower = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow();
    urls =
        Stream.concat(Stream.of(follower), cluster.nodes().stream())
            .distinct()
            .map(node -> node.uri().toString())
            .collect(Collectors.joining(","));
    exits(0, "namespace create shop");
    exits(0, "config put cart.yaml " + Files.writeString(directory.resolve("cart"), "pool: 1"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Run run(String line) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exit =
        new Cli(
                Map.of("MUSTER_URL", urls, "MUSTER_NAMESPACE", "shop"),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new Terminal.Attached(false, false),
                () -> {})
            .execute(line.split(" "));
    return new Run(exit, out.toString(UTF_8), err.toString(UTF_8));
  }

  private static Run exits(int code, String line) {
    Run run = run(line);
    assertEquals(code, run.exit(), run::toString);
    return run;
  }

  @Test
  @Order(1)
  void aFollowerShowsEveryLag() {
    Await.that("all nodes report in time")
        .untilAsserted(() -> {
          JsonNode status = exits(0, "cluster --json").json();
          assertEquals(follower.name(), status.path("node").asText());
          assertEquals(List.of("0", "0", "0"), status.findValuesAsText("lag"));
        });
  }

  @Test
  @Order(2)
  void aKilledLockWrapperTakesItsCommandAlong() throws IOException {
    var builder =
        new ProcessBuilder(
            "sh",
            "src/main/dist/bin/muster",
            "--url=" + urls,
            "--namespace=shop",
            "lock",
            "job",
            "--",
            "sh",
            "-c",
            "read -r go; sh -c 'sleep 300 & echo started; wait'; exit 1");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("SERVER_JAR", MusterProcess.jar().toString());
    Process wrapper = builder.start();
    List<ProcessHandle> descendants = List.of();
    try {
      wrapper.outputWriter().append("go\n").flush();
      assertEquals("started", wrapper.inputReader().readLine());
      List<ProcessHandle> seen = wrapper.descendants().toList();
      descendants = seen;
      assertEquals(4, seen.size(), "the command, its two descendants and the wrapper's shell");
      exits(3, "lock job --wait 0 -- true");

      wrapper.destroyForcibly();
      Await.until(
          "the descendants end",
          () -> seen.stream().allMatch(each -> each.info().command().isEmpty()));
    } finally {
      wrapper.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  @Order(3)
  void withoutAQuorumOnlyLocalReadsAndDiagnosesSucceed() throws Exception {
    assertEquals("pool: 1", exits(0, "config get cart.yaml").out());
    cluster.nodes().stream().filter(node -> node != follower).forEach(MusterProcess::kill);

    String once = "sync " + directory.resolve("once") + " --once";
    for (String line : List.of("config get cart.yaml", "config list", "app list", once)) {
      Run refused = exits(1, line);
      assertEquals("", refused.out());
      assertContains("add --local", refused.err());
      assertContains(line.contains("get") ? "pool: 1" : "cart", exits(0, line + " --local").out());
    }
    assertContains(follower.name(), exits(0, "cluster").out());
    assertContains("fail", exits(3, "doctor").out());
    exits(0, "backup save --local " + directory.resolve("backup"));

    Path program = Files.writeString(directory.resolve("program"), "[ $POOL = 1 ]");
    exits(0, "run --app cart --cache-dir " + directory.resolve("cache") + " sh " + program);

    Path file = directory.resolve("files/cart.yaml");
    assertFalse(Files.exists(file));
    var sync = new Thread(() -> run("sync " + file.getParent()));
    sync.start();
    try {
      Await.until("the first files are written", () -> Files.exists(file));
      assertTrue(sync.isAlive());
    } finally {
      // On JDK 17, reading a response body can swallow an interrupt.
      while (sync.isAlive()) {
        sync.interrupt();
        sync.join(100);
      }
    }
  }
}
