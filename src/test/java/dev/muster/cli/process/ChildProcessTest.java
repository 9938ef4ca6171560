package dev.muster.cli.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {
  @TempDir Path directory;

  /** Stops a shell whose subprocess creates the file "ready", and returns its exit code. */
  private int stop(String script, Duration headStart) throws Exception {
    var child =
        new ChildProcess(new ProcessBuilder("sh", "-c", script).directory(directory.toFile()));
    Await.until("the subprocess runs", () -> Files.exists(directory.resolve("ready")));
    child.stop(Duration.ofSeconds(60), headStart);
    return child.exitCode();
  }

  @Test
  void aStoppingProgramCanStillUseItsSubprocess() throws Exception {
    String script =
        """
        trap 'sleep 0.2; touch finish; wait $!; exit $?' TERM
        (touch ready; until [ -e finish ]; do sleep 0.05; done; exit 7) &
        wait
        """;

    assertEquals(7, stop(script, Duration.ofSeconds(30)));
  }

  @Test
  void aSubprocessThatOutlastsTheHeadStartGetsSigterm() throws Exception {
    assertEquals(
        128 + 15,
        stop("trap : TERM; sh -c 'touch ready; exec sleep 300'; exit $?", Duration.ofMillis(100)));
  }
}
