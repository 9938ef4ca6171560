package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the last commit from a Git URL, so that a missing or ignored file fails the build. */
@Tag("staged")
class GitInstallIT {
  @TempDir Path directory;

  @Test
  void cloneBuildsAndServes() throws Exception {
    Shell shell = new Shell(directory, Map.of("url", "file://" + Path.of("").toAbsolutePath()));
    shell.run(
        "git clone -q --depth 1 \"$url\" muster; JAVA_OPTS=-Xshare:auto muster/start --build");
    try (var node = new MusterProcess("n1", directory.resolve("work"), directory)) {
      node.command(
              List.of(
                  "env",
                  "JAVA_OPTS=-Xshare:auto",
                  directory.resolve("muster/start").toString(),
                  "-Dquarkus.http.port=" + node.httpPort(),
                  "-Dmuster.zookeeper.enabled=false"))
          .start()
          .awaitReady();
      assertTrue(shell.run("curl -fsS " + node.uri()).contains("<title>Muster"));
    }
  }
}
