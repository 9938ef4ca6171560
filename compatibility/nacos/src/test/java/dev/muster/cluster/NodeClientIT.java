package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scenarios in {@code src/test/node} with the npm package {@code nacos}. */
class NodeClientIT {
  private static final Path SOURCES = Path.of("src", "test", "node");
  private static final Path WORK = Path.of("target", "node");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void configuresAndDiscovers(@TempDir Path data) throws Exception {
    Files.createDirectories(WORK);
    for (String file : List.of("package.json", "package-lock.json", "scenarios.js")) {
      Files.copy(SOURCES.resolve(file), WORK.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
    run(new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"));
    try (var cluster = new MusterCluster(1, data, Path.of("target", "muster-node"))) {
      MusterProcess node = cluster.nodes().get(0);
      node.set("muster.access.tokens-on-loopback", "true");
      cluster.start();
      Path tokenFile = node.data().resolve("admin-token");
      var rest = new MusterClient(TIMEOUT);
      Await.until(
          TIMEOUT,
          () -> "the admin token is valid",
          () ->
              rest.send(
                          node.uri(),
                          "POST",
                          "/nacos/v1/auth/login",
                          "password=" + Files.readString(tokenFile).strip())
                      .status()
                  == 200);
      var scenarios = new ProcessBuilder("node", "scenarios.js");
      // The client would pick up cloud credentials from the environment.
      scenarios.environment().keySet().retainAll(List.of("PATH"));
      scenarios.environment().put("MUSTER_ADDRESS", node.uri().getAuthority());
      scenarios.environment().put("MUSTER_TOKEN", Files.readString(tokenFile).strip());
      scenarios
          .environment()
          .put("MUSTER_TUNING", String.join("", Tuning.of("\"requestTimeout\": 30000")));
      run(scenarios);
    }
  }

  private static void run(ProcessBuilder command) throws Exception {
    Path log = WORK.resolve(command.command().get(0) + ".log");
    Process process =
        command
            .directory(WORK.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "Timed out. See " + log);
      assertEquals(0, process.exitValue(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
  }
}
