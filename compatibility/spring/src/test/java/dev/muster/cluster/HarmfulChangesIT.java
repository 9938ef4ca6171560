package dev.muster.cluster;

import static dev.muster.cluster.SecuredCluster.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Makes a team's usual mistakes on the command line of a secured cluster, while a Spring
 * application and {@code muster sync} run. Each is refused or does the right thing, and neither
 * reader loses a value. The tests change different files or keys, so their order does not matter.
 */
class HarmfulChangesIT {
  private static final int FAILED = 1;
  private static final int HARMFUL = 3;

  private static final Map<String, String> FILES =
      Map.of(
          "cart.yaml", "muster.include: shared/pool.yaml\ndb: dev\norders:\n  new-checkout: true\n",
          "cart-prod.yaml", "db: prod\n",
          "shared/pool.yaml", "pool: 9\n",
          "nginx/site.conf", "listen 80;\n",
          "till.yml", "open: true\n");

  @TempDir static Path directory;
  @AutoClose static SecuredCluster muster;
  @AutoClose static ConfigurableApplicationContext cart;
  static Process sync;
  static Path syncedFile;

  @BeforeAll
  static void start() throws Exception {
    muster = new SecuredCluster(directory.resolve("data"), Map.of());
    muster.awaitReady();
    muster.mirror("default", FILES);
    muster.createRole("apps", NAMESPACE);
    String token = muster.createToken("hosts", "apps");
    Path host = directory.resolve("host");
    syncedFile = host.resolve("site.conf");
    sync =
        muster.command(
            token,
            Path.of("target", "sync-folder.log"),
            "sync",
            host.toString(),
            "--prefix=nginx/");
    cart =
        SpringApps.client(
            muster.urls("/spring"),
            "--spring.profiles.active=prod",
            "--spring.cloud.config.password=" + token);
    muster.applications().awaitOneProcess("cart", "spring", false, "current");
    Await.until(
        "the host has reported its file",
        () ->
            get("/reports/nginx/site.conf").path("clients").asInt() > 0
                && Files.exists(syncedFile));
    muster.awaitQuorum();
  }

  @AfterAll
  static void stopSync() {
    sync.destroyForcibly();
  }

  @AfterEach
  void bothReadersHaveTheirValues() throws IOException {
    assertEquals(List.of("prod", "9"), List.of(value("db"), value("pool")));
    assertTrue(sync.isAlive());
    assertEquals("listen 80;\n", Files.readString(syncedFile));
  }

  @Test
  void productionDoesNotGetTheDevelopmentDatabase() throws Exception {
    assertRefused("drop", "config", "delete", "cart-prod.yaml");
    assertRefused("drop", "config", "rename", "cart-prod.yaml", "cart-production.yaml");
    assertRefused("empty", "config", "put", "cart-prod.yaml", file("joined", "# Prod db: prod"));

    file("moved/README.md", "The files have moved.");
    file("moved/settings/cart.yaml", "db: dev");
    assertRefused("drop", "apply", directory.resolve("moved").toString(), "--prune");
  }

  @Test
  void aFileThatWouldNotWorkIsRefused() throws Exception {
    String pasted = file("pasted", "db: prod\nserver:\n  port:\u00a08080\n");
    assertContains("U+00A0", run(FAILED, "config", "put", "cart-prod.yaml", pasted));
    String hidden = file("hidden", "open: false");
    assertContains("till.yml", run(FAILED, "config", "put", "till.yaml", hidden));
    assertRefused("break", "config", "put", "till.yml", file("typo", "muster.include: shard.yml"));
  }

  @Test
  void springGetsTheValueThatWasSet() throws Exception {
    run(0, "config", "set", "cart.yaml", "orders.newCheckout", "false");
    assertContains("a new key", run(0, "config", "set", "cart.yaml", "version", "1.10"));
    assertEquals("false", value("orders.new-checkout"));
    assertEquals("1.10", value("version"));
  }

  @Test
  void aSyncedFolderIsNotTakenFromItsHost() throws Exception {
    assertRefused("drop", "config", "rename", "nginx", "proxy");
    assertRefused("drop", "config", "delete", "nginx/");
  }

  @Test
  void anIncludedFileKeepsItsReadersHistoryAndSchema() throws Exception {
    muster.admin(
        "PUT",
        NAMESPACE + "/schemas/shared/pool.yaml",
        "{\"properties\": {\"pool\": {\"type\": \"integer\"}}}");
    run(0, "config", "set", "shared/pool.yaml", "pool", "12");

    run(0, "config", "rename", "shared", "common");

    assertEquals("12", value("pool"));
    assertContains("muster.include: common/pool.yaml", run(0, "config", "get", "cart.yaml"));
    assertContains("schema", run(FAILED, "config", "set", "common/pool.yaml", "pool", "many"));
    run(0, "config", "rollback", "common/pool.yaml", "1");
    assertEquals(4, get("/history/common/pool.yaml").path("releases").size());
    muster
        .get("/api/v1" + NAMESPACE + "/configs/shared/pool.yaml", muster.adminToken())
        .expect(404);
  }

  @Test
  void aRenamedSecretKeepsItsDatesAndNoNameShowsIt() throws Exception {
    muster.publish("first.yaml", "password: hunter2");
    run(0, "config", "rename", "first.yaml", "second.yaml");
    run(0, "config", "put", "second.yaml", file("secret", "password: hunter3"), "--secret");
    muster.awaitQuorum();
    JsonNode before = get("/configs?prefix=second").at("/items/0");

    run(0, "config", "rename", "second.yaml", "third.yaml");

    String reader = muster.createToken("reader", "reader");
    JsonNode after = get("/configs?prefix=third").at("/items/0");
    for (String date : List.of("created", "modified")) {
      assertEquals(before.required(date), after.required(date));
    }
    for (String name : List.of("first.yaml", "second.yaml", "third.yaml")) {
      String output = run(reader, FAILED, "config", "get", name, "--release=1");
      assertFalse(output.contains("hunter"), output);
    }
  }

  /** Returns a value of the application, after it has read its configuration again. */
  private static String value(String key) {
    muster.awaitQuorum();
    cart.getBean(ContextRefresher.class).refresh();
    return cart.getEnvironment().getProperty(key, "");
  }

  private static JsonNode get(String path) throws IOException {
    return muster.get("/api/v1" + NAMESPACE + path, muster.adminToken()).expect(200).json();
  }

  private static String file(String name, String content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content).toString();
  }

  private static void assertRefused(String harm, String... arguments) throws Exception {
    assertContains("--allow " + harm, run(HARMFUL, arguments));
  }

  private static String run(int exitCode, String... arguments) throws Exception {
    return run(muster.adminToken(), exitCode, arguments);
  }

  /** Runs a command to its end, and returns both of its outputs. */
  private static String run(String token, int exitCode, String... arguments) throws Exception {
    Path log = Files.createTempFile(directory, "command", ".log");
    Process command = muster.command(token, log, arguments);
    assertTrue(command.waitFor(SecuredCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    String output = Files.readString(log);
    assertEquals(exitCode, command.exitValue(), output);
    return output;
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }
}
