package dev.muster.cli.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.CliFixture;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.release.ReleasedData;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code muster run} keeps a secret only in encrypted form. */
class RunCacheTest {
  private static final String PASSWORD = "hunter2";
  private static final Optional<Map<String, String>> VARIABLES =
      Optional.of(Map.of("PASSWORD", PASSWORD));

  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final ConnectionOptions connection = new ConnectionOptions(Map.of());
  private final RunOptions options = new RunOptions();
  @TempDir Path directory;
  private Path cache;
  private Path token;
  private HttpServer server;
  private volatile boolean isSecret = true;

  @BeforeEach
  void prepare() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Muster-Revision", "9");
            exchange.getResponseHeaders().add("Muster-Cluster", "east");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(configuration().getBytes(UTF_8));
          }
        });
    server.start();
    token = Files.writeString(directory.resolve("token"), "first\n");
    cache = directory.resolve("cache");
    connection.urls = "http://127.0.0.1:" + server.getAddress().getPort();
    connection.tokenFile = token;
    options.app = "web";
    options.cacheDirectory = cache;
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private String configuration() {
    return """
    {"namespace": "default", "app": "web", "ignored": [],
     "layers": [{"item": "db.yaml", "revision": 7, "secret": %b}],
     "properties": [{"key": "password", "value": "%s", "kind": "string", "item": "db.yaml"}]}\
    """
        .formatted(isSecret, PASSWORD);
  }

  private RunClient open() throws IOException {
    var out = new PrintStream(log, true, UTF_8);
    return new RunClient(
        connection, options, new Terminal(out, out, new Terminal.Attached(false, false)));
  }

  private static void remember(RunClient client) {
    client.configuration.cache(client.read(false).version());
  }

  private void runOnce() throws IOException {
    try (RunClient client = open()) {
      remember(client);
    }
  }

  private Optional<Map<String, String>> cached() throws IOException {
    try (RunClient client = open()) {
      return client.cached().map(RunValues::variables);
    }
  }

  /** Returns the files of a cache that can have values, in this release's format or the last. */
  static List<Path> valueFiles(Path cache) throws IOException {
    try (Stream<Path> files = Files.walk(cache)) {
      return files.filter(file -> file.toString().matches(".*\\.(cache|json[^/]*)")).toList();
    }
  }

  private boolean hasPassword() throws IOException {
    for (Path file : valueFiles(cache)) {
      if (Files.readString(file, ISO_8859_1).contains(PASSWORD)) {
        return true;
      }
    }
    return false;
  }

  @Test
  void aSecretOpensOnlyWithTheLatestToken() throws IOException {
    try (RunClient running = open()) {
      remember(running);
      assertFalse(hasPassword());
      Files.delete(token);
      assertTrue(running.cached().isPresent());
      Files.writeString(token, "second");
    }
    connection.tokenFile = Files.writeString(directory.resolve("another"), "second");
    assertEquals(VARIABLES, cached());
    assertEquals("", log.toString(UTF_8));

    connection.tokenFile = Files.writeString(directory.resolve("a-third"), "first");
    assertEquals(Optional.empty(), cached());
    CliFixture.assertContains("another credential", log.toString(UTF_8));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void opensAfterRotationsBetweenRuns() throws IOException {
    runOnce();
    for (String next : List.of("second", "third")) {
      Files.writeString(token, next);
      assertEquals(VARIABLES, cached());
      assertFalse(hasPassword());
    }
    assertEquals("", log.toString(UTF_8));
  }

  @Test
  void anotherClusterOrProfileHasNoValues() throws IOException {
    runOnce();
    options.reader.profile = "prod";
    assertEquals(Optional.empty(), cached());
    options.reader.profile = null;
    connection.urls += "/west";
    assertEquals(Optional.empty(), cached());
  }

  /** Release 0.10.0 wrote the file, with the token "first". Opening it sends no request. */
  @Test
  void movesAReleasedCache() throws IOException {
    ReleasedData.copy(ReleasedData.FIXTURES.resolve("7ea97670/run-cache"), cache);
    connection.urls = "http://127.0.0.1:18761";
    Path released = valueFiles(cache).getFirst();
    Files.writeString(token, "wrong");
    assertEquals(Optional.empty(), cached());
    CliFixture.assertContains("another token", log.toString(UTF_8));

    Files.writeString(token, "first");
    assertEquals(VARIABLES, cached());
    assertFalse(Files.exists(released));
    assertEquals(VARIABLES, cached());
    assertFalse(hasPassword());
  }

  @Test
  void aPlainCacheSurvivesAnyRotationUntilItsItemBecomesASecret() throws IOException {
    isSecret = false;
    runOnce();
    Files.writeString(token, "second");
    try (RunClient running = open()) {
      assertEquals(VARIABLES, running.cached().map(RunValues::variables));
      assertTrue(hasPassword());

      isSecret = true;
      running.read(false);
      assertFalse(hasPassword());
    }
    assertEquals(VARIABLES, cached());
  }

  @Test
  void encryptsPlainCachesAtTheFirstRead() throws IOException {
    connection.tokenFile = null;
    options.reader.labels.add("version=1");
    runOnce();
    options.reader.labels.clear();
    runOnce();
    assertTrue(hasPassword());

    connection.tokenFile = token;
    assertEquals(VARIABLES, cached());
    assertFalse(hasPassword());
    assertEquals(2, valueFiles(cache).size());
  }

  @Test
  void leavesNoSecretInTheLastReleasesPlainFiles() throws IOException {
    String saved = "{\"cluster\": \"east\", \"body\": " + configuration() + "}";
    Files.createDirectories(cache);
    Path file = Files.writeString(new ReleasedCache(connection, options).file, saved);
    Files.copy(file, file.resolveSibling(file.getFileName() + ".1.tmp"));
    Files.copy(file, file.resolveSibling("for-other-labels.json"));
    String otherApplication = saved.replace("web", "till").replace(PASSWORD, "other");
    Path foreign = Files.writeString(cache.resolve("till.json"), otherApplication);

    assertEquals(VARIABLES, cached());
    runOnce();
    assertFalse(hasPassword());
    assertTrue(Files.exists(foreign));
  }

  @Test
  void aKeyFileTakesTheTokensPlace() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef");
    options.cacheKeyFile = key;
    runOnce();
    Files.writeString(token, "second");
    assertEquals(VARIABLES, cached());
    assertFalse(hasPassword());

    Files.writeString(key, "short");
    assertThrows(IllegalArgumentException.class, this::open);
  }
}
