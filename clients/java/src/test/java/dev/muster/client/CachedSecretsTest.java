package dev.muster.client;

import static dev.muster.client.Planted.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a secret reaches the disk cache only in encrypted form, and stays usable there. */
@Timeout(60)
class CachedSecretsTest extends ClientFixture {
  private static final EffectiveQuery QUERY = EffectiveQuery.ofApp("cart");
  private static final String PATH = QUERY.path("shop", "");
  private static final String ITEM = "namespaces/shop/configs/db";
  private static final FakeServer.Response DOWN = FakeServer.problem(401, "not-authenticated", "");

  @TempDir Path parent;
  private Path directory;
  private Path token;

  @BeforeEach
  void prepare() throws IOException {
    directory = Files.createDirectory(parent.resolve("cache"));
    token = Files.writeString(parent.resolve("token"), "first\n");
  }

  private MusterBuilder withToken() {
    return builder().cacheDirectory(directory).tokenFile(token);
  }

  private static String configuration(long revision, boolean isSecret, String password) {
    return """
    {"layers":[{"item":"db.yaml","revision":%d,"secret":%b}],"ignored":[],\
    "properties":[{"key":"password","value":"%s","item":"db.yaml"}]}\
    """
        .formatted(revision, isSecret, password);
  }

  /** Starts a watch, and returns the password that its listener gets. */
  private static String start(Muster process) throws Exception {
    List<String> passwords = new CopyOnWriteArrayList<>();
    process
        .watchEffective(
            QUERY,
            config -> config.properties().values().forEach(each -> passwords.add(each.value())))
        .ready()
        .get();
    return passwords.get(0);
  }

  private String run(MusterBuilder builder, FakeServer.Response response) throws Exception {
    server.always(response);
    try (Muster process = builder.build()) {
      return start(process);
    }
  }

  private void runOnline(MusterBuilder builder, boolean isSecret) throws Exception {
    run(builder, FakeServer.json(200, 7, configuration(7, isSecret, PASSWORD)));
  }

  private @Nullable ResourceSnapshot cached(String resource, String credential) {
    try {
      return new DiskCache(directory, () -> credential, null).read(resource);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Writes a file as release 0.9.0 did. */
  private Path writeReleased(String resource, String content) throws Exception {
    String rest = resource + "\n7\n7\napplication/json\n\n" + content;
    return Files.writeString(
        directory.resolve(sha256(resource) + ".cache"),
        "muster-cache 2 " + sha256(rest) + "\n" + rest);
  }

  private static String sha256(String text) throws Exception {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
  }

  @Test
  void theSearchFindsEveryEncoding() throws IOException {
    for (String before : List.of("", "a", "ab")) {
      byte[] plain = (before + PASSWORD + "!").getBytes(UTF_8);
      var compressed = new ByteArrayOutputStream();
      try (var gzip = new GZIPOutputStream(compressed)) {
        gzip.write(plain);
      }
      assertTrue(Planted.isIn(compressed.toByteArray()));
      assertTrue(Planted.isIn(Base64.getEncoder().encode(plain)));
      assertTrue(Planted.isIn(HexFormat.of().formatHex(plain).getBytes(UTF_8)));
    }
  }

  @Test
  void aSecretOpensOnlyWithItsCredential() throws Exception {
    runOnline(withToken(), true);
    assertEquals(List.of(), Planted.in(directory));
    assertEquals(PASSWORD, run(withToken(), DOWN));
    assertNull(cached(PATH, "another"));
    assertNull(new DiskCache(directory).read(PATH));

    Files.writeString(token, "another");
    runOnline(withToken(), true);
    assertEquals(PASSWORD, run(withToken(), DOWN), "a cache that does not open is replaced");
  }

  @Test
  void aCacheWithoutASecretSurvivesAnyRotation() throws Exception {
    runOnline(withToken(), false);
    Files.writeString(token, "second");
    assertEquals(PASSWORD, run(withToken(), DOWN));
  }

  @Test
  void withoutACredentialTheCacheStaysPlain() throws Exception {
    runOnline(builder().cacheDirectory(directory), true);
    assertEquals(PASSWORD, run(builder().cacheDirectory(directory), DOWN));
    assertTrue(Files.readString(Planted.in(directory).get(0)).startsWith("muster-cache 2 "));
  }

  @Test
  void followsRotationsDuringAnOutage() throws Exception {
    runOnline(withToken(), true);
    server.always(DOWN);
    try (Muster process = withToken().build()) {
      start(process);
      Files.delete(token);
      timer.advance(DiskCache.CREDENTIAL_CHECK_MILLIS);
      Files.writeString(token, "second\r\n");
      Await.until(
          "the cache has the second key",
          () -> {
            timer.advanceScheduled(DiskCache.CREDENTIAL_CHECK_MILLIS);
            return cached(PATH, "second") != null;
          });
      assertNull(cached(PATH, "first"));
      Files.writeString(token, "third"); // Only the close notices this one.
    }
    assertEquals(PASSWORD, run(withToken(), DOWN));
    assertEquals(List.of(), Planted.in(directory));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void opensAfterRotationsWhileNoProcessRuns() throws Exception {
    copyReleased("7ea97670/token");
    assertEquals("hunter2", run(withToken(), DOWN));
    for (String next : List.of("second", "third")) {
      Files.writeString(token, next);
      assertEquals("hunter2", run(withToken(), DOWN));
      assertNotNull(cached(PATH, next));
    }
    assertNull(cached(PATH, "first"));
  }

  @Test
  void aProcessWithAnotherTokenFileGetsNoKey() throws Exception {
    runOnline(withToken(), true);
    withToken().tokenFile(Files.writeString(parent.resolve("other"), "other")).build().close();
    assertNull(cached(PATH, "other"));
    assertNotNull(cached(PATH, "first"));
  }

  @Test
  void aKeyFileTakesTheCredentialsPlace() throws Exception {
    Path key = Files.writeString(parent.resolve("key"), "0123456789abcdef");
    runOnline(withToken().cacheKeyFile(key), true);
    assertEquals(List.of(), Planted.in(directory));
    Files.writeString(token, "second");
    assertEquals(PASSWORD, run(withToken().cacheKeyFile(key), DOWN));

    Files.writeString(key, "short");
    assertThrows(IllegalArgumentException.class, withToken().cacheKeyFile(key)::build);
  }

  @Test
  void opensAReleasedCacheWithItsToken() throws Exception {
    copyReleased("7ea97670/token");
    assertNull(cached(PATH, "another"));
    assertEquals("hunter2", run(withToken(), DOWN));
  }

  @Test
  void opensAReleasedCacheWithItsKeyFile() throws Exception {
    copyReleased("7ea97670/key-file");
    Path key = Files.writeString(parent.resolve("key"), "0123456789abcdef");
    assertNull(cached(PATH, "first"));
    assertEquals("hunter2", run(withToken().cacheKeyFile(key), DOWN));
  }

  /** Copies an encrypted cache that the client of a release, named by its commit, has written. */
  private void copyReleased(String fixture) throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/caches", fixture))) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(file.getFileName()));
      }
    }
  }

  @Test
  void encryptsTheReleasedCacheAndItsOlderCopies() throws Exception {
    Path current = writeReleased(PATH, configuration(7, true, PASSWORD));
    Files.copy(current, directory.resolve("new-1.tmp"));
    writeReleased(PATH + "#started", configuration(5, false, PASSWORD));
    writeReleased(PATH + "&labels=version%3D1", configuration(5, false, PASSWORD));
    String otherApp = EffectiveQuery.ofApp("cart-admin").path("shop", "");
    writeReleased(otherApp, configuration(7, true, "its own"));
    assertEquals(4, Planted.in(directory).size());

    assertEquals(PASSWORD, run(withToken(), DOWN));
    assertEquals(List.of(), Planted.in(directory));
    assertEquals(PASSWORD, run(withToken(), DOWN));
    assertNotNull(cached(otherApp, "its own token"));
  }

  @Test
  void encryptsThePastOfAnItemThatBecomesASecretEvenIfTheListenerRejectsIt() throws Exception {
    runOnline(withToken(), false);
    assertEquals(1, Planted.in(directory).size());
    server.always(FakeServer.json(200, 9, configuration(9, true, "new")));
    try (Muster process = withToken().build()) {
      Consumer<EffectiveConfig> rejectsNew =
          config -> {
            if (!config.isStale()) {
              throw new ConfigRejectedException("no");
            }
          };
      process.watchEffective(QUERY, rejectsNew).ready().get();
    }
    assertEquals(List.of(), Planted.in(directory));
    assertEquals(PASSWORD, run(withToken(), DOWN));
  }

  @Test
  void encryptsASecretItemThatIsReadOrWatched() throws Exception {
    server.always(FakeServer.item(7, PASSWORD).with("Muster-Revealed", "true"));
    try (Muster process = withToken().build()) {
      process.get("db");
    }
    assertEquals(List.of(), Planted.in(directory));
    assertNotNull(cached(ITEM, "first"));

    String changed = FakeServer.changed("db", 9, PASSWORD);
    server.always(FakeServer.batch(9, changed).with("Muster-Revealed", "true"));
    try (Muster process = withToken().namespace("default").build()) {
      process.listen("db", config -> {});
      Await.until("the cache", () -> cached("namespaces/default/configs/db", "first") != null);
    }
    assertEquals(List.of(), Planted.in(directory));
  }

  @Test
  void aReleasedItemCountsAsASecretUntilAServerSaysOtherwise() throws Exception {
    writeReleased(ITEM, PASSWORD);
    assertNotNull(cached(ITEM, "first"));
    assertEquals(List.of(), Planted.in(directory));

    server.always(FakeServer.item(7, PASSWORD));
    try (Muster process = withToken().build()) {
      process.get("db");
    }
    assertNotNull(cached(ITEM, "second"));
    assertFalse(Planted.in(directory).isEmpty());
  }

  @Test
  void writesNoSecretWhileTheCredentialIsUnreadable() throws IOException {
    var cache = new DiskCache(directory, () -> "", null);
    cache.write(ITEM, new ResourceSnapshot("", 7, 7, "", PASSWORD.getBytes(UTF_8), true));
    assertEquals(List.of(), Planted.in(directory));
  }
}
