package dev.muster.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cli.CliFixture;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.release.ReleasedData;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code muster run} keeps a secret only in encrypted form. */
class RunCacheTest {
  private static final String PASSWORD = "hunter2";

  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final ConnectionOptions connection = new ConnectionOptions(Map.of());
  private final RunOptions options = new RunOptions();
  @TempDir Path directory;
  private Path token;

  @BeforeEach
  void prepare() throws IOException {
    token = Files.writeString(directory.resolve("token"), "first\n");
    connection.tokenFile = token;
    options.app = "web";
    options.cacheDirectory = directory.resolve("cache");
  }

  private RunCache open() {
    var out = new PrintStream(log, true, UTF_8);
    return new RunCache(
        connection, options, new Terminal(out, out, new Terminal.Attached(false, false)));
  }

  private static EffectiveResponse response(boolean isSecret) throws IOException {
    return new EffectiveResponse(
        ApiClient.JSON.readTree(
            """
            {"namespace": "shop", "app": "web",
             "layers": [{"item": "db.yaml", "revision": 7, "secret": %b}],
             "properties": [{"key": "password", "value": "%s", "item": "db.yaml"}]}\
            """
                .formatted(isSecret, PASSWORD)),
        "east",
        false);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("cache"))) {
      return files.filter(file -> file.getFileName().toString().contains(".json")).toList();
    }
  }

  private boolean hasPassword() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : files()) {
      String text = Files.readString(file);
      String encrypted = ApiClient.JSON.readTree(text).path("encrypted").asText();
      all.append(text).append(new String(Base64.getDecoder().decode(encrypted), UTF_8));
    }
    return all.toString().contains(PASSWORD);
  }

  @Test
  void aSecretOpensOnlyWithTheLatestToken() throws IOException {
    RunCache running = open();
    running.write(response(true));
    assertFalse(hasPassword());

    Files.delete(token);
    running.protect(response(true));
    Files.writeString(token, "second");
    running.protect(response(true));
    assertEquals(response(true), open().read().orElseThrow());
    assertEquals("", log.toString(UTF_8));

    connection.tokenFile = Files.writeString(directory.resolve("another"), "first");
    assertTrue(open().read().isEmpty());
    CliFixture.assertContains("another token", log.toString(UTF_8));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void opensAfterRotationsBetweenRuns() throws IOException {
    open().write(response(true));
    for (String next : List.of("second", "third")) {
      Files.writeString(token, next);
      assertEquals(response(true), open().read().orElseThrow());
      assertFalse(hasPassword());
    }
    assertEquals("", log.toString(UTF_8));
  }

  /** Release 0.10.0 wrote the file, with the token "first" and the default server. */
  @Test
  void opensAReleasedCache() throws IOException {
    ReleasedData.copy(
        ReleasedData.FIXTURES.resolve("7ea97670/run-cache"), directory.resolve("cache"));
    assertFalse(hasPassword());
    assertEquals(response(true), open().read().orElseThrow());
  }

  @Test
  void aPlainCacheSurvivesAnyRotationUntilItsItemBecomesASecret() throws IOException {
    open().write(response(false));
    Files.writeString(token, "second");
    RunCache running = open();
    assertEquals(response(false), running.read().orElseThrow());
    assertTrue(hasPassword());

    running.protect(response(true));
    assertFalse(hasPassword());
    assertEquals(response(false), open().read().orElseThrow());
  }

  @Test
  void encryptsPlainCachesAtTheFirstRead() throws IOException {
    connection.tokenFile = null;
    open().write(response(true));
    Path file = files().get(0);
    assertEquals(response(true).body(), ApiClient.JSON.readTree(file.toFile()).path("body"));
    Files.copy(file, file.resolveSibling(file.getFileName() + ".1.tmp"));
    Files.copy(file, file.resolveSibling("for-other-labels.json"));

    connection.tokenFile = token;
    assertEquals(response(true), open().read().orElseThrow());
    assertFalse(hasPassword());
    assertEquals(2, files().size());
  }

  @Test
  void aKeyFileTakesTheTokensPlace() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef");
    options.cacheKeyFile = key;
    open().write(response(true));
    Files.writeString(token, "second");
    assertEquals(response(true), open().read().orElseThrow());
    assertFalse(hasPassword());

    Files.writeString(key, "short");
    assertThrows(IOException.class, open()::read);
  }
}
