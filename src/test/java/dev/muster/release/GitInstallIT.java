package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.MusterProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the last commit from a Git URL, so that a missing or ignored file fails the build. */
@Tag("staged")
class GitInstallIT {
  @TempDir Path directory;

  private Shell shell;

  /** Clones with the default setting of Git for Windows, which converts line endings to CRLF. */
  @BeforeEach
  void cloneRepository() throws Exception {
    shell = new Shell(directory, Map.of("url", "file://" + Path.of("").toAbsolutePath()));
    shell.run("git clone -q --depth 1 -c core.autocrlf=true \"$url\" muster");
  }

  @Test
  void cloneKeepsCommittedLineEndings() throws Exception {
    assertEquals(
        "",
        shell.run("git -C muster ls-files --eol | awk 'substr($1, 3) != substr($2, 3)'"),
        "converted files");
    assertTrue(shell.run("git -C muster ls-files --eol mvnw.cmd").contains("w/crlf"));
  }

  @Test
  void cloneBuildsAndServes() throws Exception {
    shell.run("JAVA_OPTS=-Xshare:auto muster/start --build");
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
