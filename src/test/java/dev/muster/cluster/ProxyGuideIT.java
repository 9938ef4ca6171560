package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide to nginx and HAProxy as printed, on copies of Debian's configurations. */
@Tag("release")
class ProxyGuideIT {
  @Test
  void theCommandsWorkAsPrinted(@TempDir Path directory) throws Exception {
    Stream.of("nginx", "haproxy", "curl", "ip", "unshare").forEach(Prerequisites::requireProgram);
    Prerequisites.require(System.getProperty("user.name").equals("root"), "root");
    Path log = directory.resolve("guide.log");
    Process script =
        new ProcessBuilder(
                "unshare",
                "--mount",
                "--net",
                "--pid",
                "--mount-proc",
                "--kill-child",
                "bash",
                "src/test/resources/proxies/guide.sh",
                directory.toString(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-jar",
                MusterProcess.jar().toAbsolutePath().toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Guardian.guard(script);
    try {
      assertTrue(script.waitFor(10, TimeUnit.MINUTES), Files.readString(log));
      assertEquals(0, script.exitValue(), Files.readString(log));
    } finally {
      script.destroyForcibly();
    }
  }
}
