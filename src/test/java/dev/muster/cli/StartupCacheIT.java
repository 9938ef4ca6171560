package dev.muster.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.api.ApiClient;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.release.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads an item with {@code bin/muster}, while its startup cache is in every kind of state. */
@Tag("release")
class StartupCacheIT {
  private static final String CONTENT = "{}";

  @TempDir Path home;
  private Path jar = MusterProcess.jar();
  private HttpServer muster;

  @BeforeEach
  void serve() throws IOException {
    muster = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    muster.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("ETag", "\"1\"");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(CONTENT.getBytes(UTF_8));
          }
        });
    muster.start();
  }

  @AfterEach
  void stop() {
    muster.stop(0);
  }

  @Test
  void firstCommandsCreateOneCacheThatIsUsedOnlyWhilePrivateAndIntact() throws Exception {
    for (Process first : List.of(start(""), start(""))) {
      assertEquals(CONTENT, output(first));
    }
    Await.until(Duration.ofMinutes(3), () -> "a cache is created", () -> !caches().isEmpty());
    assertEquals(1, caches().size());
    Path cache = caches().get(0);
    assertEquals(CONTENT, output(start("")));

    assertTrue(isCached(output(start("-Xlog:class+load"))));
    // With the cache, the JVM loads all of its classes at once.
    String classes = output(start("-Xshare:auto -Xlog:class+load"));
    assertTrue(classes.contains(ApiClient.class.getName()));
    assertEquals(
        List.of(),
        classes
            .lines()
            .filter(line -> line.matches(".* (io\\.quarkus|.*ObjectMapper ).*"))
            .toList(),
        "A read needs neither Quarkus nor an ObjectMapper.");

    for (Path shared : List.of(cache, cache.getParent(), home)) {
      var permissions = Files.getPosixFilePermissions(shared);
      Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwx---"));
      assertFalse(isCached(output(start("-Xlog:class+load"))), shared::toString);
      Files.setPosixFilePermissions(shared, permissions);
    }

    byte[] bytes = Files.readAllBytes(cache);
    Arrays.fill(bytes, bytes.length / 10, bytes.length / 2, (byte) 1);
    for (int length : List.of(bytes.length, bytes.length / 2, 0)) {
      replaceKeepingTime(cache, Arrays.copyOf(bytes, length));
      assertEquals(CONTENT, output(start("")), "with a damaged cache of " + length + " bytes");
    }
  }

  @Test
  void buildThatIsUnpackedOverAnotherGetsACacheThatTheJvmAccepts() throws Exception {
    Shell shell = new Shell(home, Map.of("build", jar.getParent().toString()));
    jar = home.resolve("lib/quarkus-run.jar");
    shell.run("cp -R \"$build\" lib; find lib -type f -exec touch -t 198002010000 {} +");
    awaitCachedCommand();

    shell.run("touch lib/app/*.jar; echo 'an earlier version' >lib/app/muster-0.jar");
    awaitCachedCommand();
    assertEquals(2, caches().size());
  }

  private void awaitCachedCommand() throws Exception {
    Path root = home.resolve(".cache/muster/jvm");
    int before = Files.exists(root) ? caches().size() : 0;
    assertEquals(CONTENT, output(start("")));
    Await.until(Duration.ofMinutes(3), () -> "a cache is created", () -> caches().size() > before);
    assertTrue(isCached(output(start("-Xlog:class+load"))));
  }

  @Test
  void commandWorksWithoutAPlaceForTheCache() throws Exception {
    Files.writeString(home.resolve(".cache"), "not a folder");
    assertEquals(CONTENT, output(start("")));
  }

  @Test
  void sharingOptionTurnsTheCacheOff() throws Exception {
    assertEquals(CONTENT, output(start("-Xshare:auto")));
    assertFalse(Files.exists(home.resolve(".cache")));
  }

  private Process start(String javaOptions) throws IOException {
    var builder =
        new ProcessBuilder("src/main/dist/bin/muster", "config", "get", "a.json")
            .redirectErrorStream(true);
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                "/usr/bin:/bin",
                "HOME",
                home.toString(),
                "JAVA_HOME",
                System.getProperty("java.home"),
                "JAVA_OPTS",
                javaOptions,
                "SERVER_JAR",
                jar.toString(),
                "MUSTER_URL",
                "http://127.0.0.1:" + muster.getAddress().getPort()));
    return builder.start();
  }

  private static String output(Process command) throws Exception {
    String output = new String(command.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, command.waitFor(), output);
    return output;
  }

  private static boolean isCached(String classes) {
    return classes.contains(ApiClient.class.getName() + " source: shared objects file");
  }

  private List<Path> caches() throws IOException {
    try (Stream<Path> folders = Files.list(home.resolve(".cache/muster/jvm"))) {
      return folders.map(folder -> folder.resolve("command.aot")).filter(Files::exists).toList();
    }
  }

  private static void replaceKeepingTime(Path file, byte[] content) throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    Files.setLastModifiedTime(Files.write(file, content), modified);
  }
}
