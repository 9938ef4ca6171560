package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.version.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the release archive outside the checkout and follows docs/reference/cli.md with it. */
@Tag("staged")
class PackageIT {
  @TempDir Path directory;
  private MusterProcess node;

  @Test
  void servesBacksUpAndRestoresWithOnlyTheArchive() throws Exception {
    String release = "muster-" + Version.CURRENT;
    Files.copy(Path.of("target", release + ".tar.gz"), directory.resolve("muster.tar.gz"));
    node = new MusterProcess("n1", directory.resolve("work"), directory);
    shell(
        "mkdir 'my apps' && tar -xzf muster.tar.gz -C 'my apps' && ln -s \"$PWD/my apps/"
            + release
            + "/bin/muster\" .");
    assertEquals("muster " + Version.CURRENT + "\n", shell("./muster --version"));
    shell("cd 'my apps'/" + release + " && jvm/launch lib/quarkus-run.jar");
    try {
      serve("first");
      assertTrue(
          Files.readString(Path.of("/proc", Long.toString(node.pid()), "maps"))
              .contains("/cache/server.aot"),
          "The JVM maps the startup cache.");
      shell(
          "./muster namespace create shop; printf 'a: 1' | ./muster config put a.yaml -; ./muster backup save saved; printf 'a: 2' | ./muster config put a.yaml -");
      assertTrue(shell("./muster restore namespace shop saved || [ $? = 3 ]").contains("-a: 2"));
      assertTrue(
          shell("./muster restore namespace shop saved --yes")
              .endsWith(
                  "\nApplied: 0 created, 1 replaced, 0 deleted, 0 unchanged\nUsed namespace 'shop'.\n"));
      node.kill();

      assertTrue(shell("./muster backup verify saved").contains("is intact"));
      shell("./muster restore cluster saved --data-dir work/second");
      serve("second");
      assertEquals("a: 1", shell("./muster config get a.yaml"));
      assertTrue(shell("./muster doctor").matches("(?s).*quorum +ok.*redundancy +warn.*"));
      assertEquals(143, node.stop());
    } finally {
      node.close();
    }
  }

  private void serve(String data) {
    node.command(
            List.of(
                directory.resolve("muster").toString(),
                "server",
                "--data-dir=" + data,
                "--port=" + node.httpPort(),
                "-Dmuster.zookeeper.enabled=false"))
        .start()
        .awaitReady();
  }

  private String shell(String script) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-ec", script)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                "/usr/bin:/bin",
                "JAVA_HOME",
                System.getProperty("java.home"),
                "MUSTER_URL",
                node.uri().toString(),
                "MUSTER_NAMESPACE",
                "shop"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(
        0, process.waitFor(), script + "\n" + output + (node.isAlive() ? node.output() : ""));
    return output;
  }
}
