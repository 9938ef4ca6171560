package dev.muster.cli.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture;
import dev.muster.cli.RunProxy;
import dev.muster.cli.api.ApiClient;
import dev.muster.cluster.Await;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class SyncCommandTest extends CliFixture {
  @Inject ReplicatedStore store;

  private Thread sync = new Thread(() -> {});

  @AfterEach
  void stopSync() throws InterruptedException {
    // On JDK 17, reading a response body can swallow an interrupt.
    while (sync.isAlive()) {
      sync.interrupt();
      sync.join(100);
    }
  }

  private void start(String... arguments) {
    sync = new Thread(() -> run(new ByteArrayOutputStream(), arguments));
    sync.start();
  }

  private String out() {
    return directory.resolve("out").toString();
  }

  private void put(String item, String content) throws IOException {
    ok("config", "put", item, file("upload", content));
  }

  private String read(String name) {
    try {
      return Files.readString(directory.resolve(name));
    } catch (IOException absent) {
      return null;
    }
  }

  private void awaitContent(String name, String expected) {
    Await.until(name + " is " + expected, () -> Objects.equals(expected, read(name)));
  }

  @Test
  void followsAFolderAndLeavesOtherFiles() throws IOException {
    put("web/a.txt", "one");
    put("website.txt", "outside the folder");
    file("out/own.txt", "mine");
    start(
        "sync", out(), "--prefix", "web", "--", "sh", "-c", "cat $0/a.txt >> $0/../reloads", out());
    awaitContent("reloads", "one");

    put("web/a.txt", "two");
    awaitContent("reloads", "onetwo");
    put("web/conf.d/b.txt", "new");
    awaitContent("reloads", "onetwotwo");
    assertEquals("new", read("out/conf.d/b.txt"));
    ok("config", "delete", "web/conf.d/b.txt");
    awaitContent("reloads", "onetwotwotwo");

    // After a reload, the command still replaces its manifest through a temporary file.
    Set<String> files = Set.of(".muster-sync", "a.txt", "own.txt");
    Await.until("only " + files, () -> files.equals(SyncDirectoryTest.names(Path.of(out()))));
  }

  @Test
  void keepsTheFilesOfANamespaceThatIsDeletedAndCreatedAgain() throws IOException {
    put("a.txt", "one");
    var err = new ByteArrayOutputStream();
    sync = new Thread(() -> run(new ByteArrayOutputStream(), err, "sync", out(), "--", "true"));
    sync.start();
    awaitContent("out/a.txt", "one");

    RestAssured.delete(api("?force=true")).then().statusCode(200);
    Await.until("the host notices", () -> err.toString(UTF_8).contains("Keeping the files"));
    ok("namespace", "create", namespace);
    Await.until(
        "the host has read again",
        () -> err.toString(UTF_8).contains("There are no items") || read("out/a.txt") == null);
    assertEquals("one", read("out/a.txt"));

    put("a.txt", "two");
    awaitContent("out/a.txt", "two");
  }

  @Test
  void theFolderIsEmptiedOnlyOnPurpose() throws IOException {
    put("wéb,1/a.txt", "one");
    start("sync", out(), "--prefix", "wéb,1", "--client-name", "web-1");
    awaitContent("out/a.txt", "one");
    Await.until(
        "the host is recorded",
        () -> ProcessRecord.nodesOf(store.local(), namespace, "web-1").findAny().isPresent());

    assertContains("--allow drop", exits(3, "config", "rename", "wéb,1", "site").err());
    assertContains("--allow drop", exits(3, "config", "delete", "wéb,1/a.txt").err());
    ok("config", "rename", "wéb,1", "site", "--allow", "drop");
    awaitContent("out/a.txt", null);
  }

  @Test
  void twoFoldersShareADirectoryAndADeletionIsCalledThat() throws IOException {
    put("one/a.txt", "a");
    put("two/b.txt", "b");
    ok("sync", out(), "--once", "--prefix=one");
    ok("sync", out(), "--once", "--prefix=two");
    ok("config", "rename", "one/a.txt", "one/c.txt");
    assertContains(
        "Updated c.txt. Deleted a.txt", ok("sync", out(), "--once", "--prefix=one/").out());
    assertEquals(Set.of(".muster-sync", "b.txt", "c.txt"), SyncDirectoryTest.names(Path.of(out())));
  }

  @Test
  void anotherPrefixReplacesTheFilesOfTheLastOne() throws IOException {
    put("v1/site.conf", "one");
    put("v1/old.conf", "old");
    put("v2/site.conf", "two");
    ok("sync", out(), "--once", "--prefix=v1");
    assertContains("Deleted old.conf", ok("sync", out(), "--once", "--prefix=v2").out());
    assertEquals(Set.of(".muster-sync", "site.conf"), SyncDirectoryTest.names(Path.of(out())));
  }

  @ParameterizedTest
  @CsvSource({
    "INVALID_TOKEN, /api, --prefix=, web.properties",
    "UNKNOWN_NAMESPACE, /api, --app=web, application.properties",
    "NOT_ALLOWED, /services, --template=TEMPLATE, peers"
  })
  void aRefusedStartGoesOnOnlyWithFiles(ErrorCode refusal, String path, String source, String name)
      throws IOException {
    put("web.properties", "pool=1\n");
    String template = file("peers.qute", "{#for it in service('pay')}{it.port}{/for}");
    try (var proxy = new RunProxy(URI.create(url()))) {
      String from = source.replace("TEMPLATE", template);
      String[] command = {"sync", out(), from, "--url=http://127.0.0.1:" + proxy.port(), "true"};
      proxy.refusal = refusal;
      proxy.refusedPath = path;
      assertContains("Refused.", exits(1, command).err());

      ok("sync", out(), from, "--once");
      String content = read("out/" + name);
      var err = new ByteArrayOutputStream();
      sync = new Thread(() -> run(new ByteArrayOutputStream(), err, command));
      sync.start();
      Await.until("the first attempt has failed", () -> err.toString(UTF_8).contains("Refused."));
      assertContains("Keeping the files and retrying", err.toString(UTF_8));
      assertEquals(content, read("out/" + name));
    }
  }

  @Test
  void onceReloadsOnlyAfterAChangeOrAFailedReload() throws IOException {
    byte[] binary = {0, -1, -2};
    ok("config", "put", "a.bin", Files.write(directory.resolve("binary"), binary).toString());
    exits(3, "sync", out(), "--once", "--mode", "604", "--", "false");
    Path file = Path.of(out(), "a.bin");
    assertArrayEquals(binary, Files.readAllBytes(file));
    assertEquals("rw----r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

    exits(3, "sync", out(), "--once", "--", "false");
    ok("sync", out(), "--once", "--", "true");
    ok("sync", out(), "--once", "--", "false");
  }

  @Test
  void failedReloadOfAnItemIsUndoneAndReported() throws IOException {
    assertFailedReloadIsUndoneAndReported("out/web.properties", "--prefix", "");
  }

  @Test
  void failedReloadOfAnApplicationIsUndoneAndReported() throws IOException {
    assertFailedReloadIsUndoneAndReported("out/application.properties", "--app", "web");
  }

  private void assertFailedReloadIsUndoneAndReported(String name, String option, String value)
      throws IOException {
    put("web.properties", "pool=1\n");
    String reload = "cat $0 >> $1 && ! grep -q bad $0";
    String log = directory.resolve("reloads").toString();
    start(
        "sync",
        out(),
        option,
        value,
        "--client-name",
        "web-1",
        "--",
        "sh",
        "-c",
        reload,
        directory.resolve(name).toString(),
        log);
    awaitContent("reloads", "pool=1\n");

    ok("rollout", "start", "web.properties", file("bad", "pool=bad\n"), "--clients", "web-1");

    Await.until(
        "halted",
        () -> run(new ByteArrayOutputStream(), "rollout", "status", "web.properties").exit() == 3);
    assertContains(
        "web-1: The reload command exited with 1.",
        exits(3, "rollout", "status", "web.properties").out());
    assertEquals("pool=1\n", read(name));
    awaitContent("reloads", "pool=1\npool=bad\npool=1\n");
  }

  @Test
  void hostsWithALockTakeTurnsAndSkipWhatWasReplacedMeanwhile() throws IOException {
    put("a.txt", "one");
    Path busy = directory.resolve("busy");
    String reload = "touch $0; while [ -e $0 ]; do sleep 0.05; done";
    var first =
        background(
            new ByteArrayOutputStream(),
            "sync",
            out() + "1",
            "--once",
            "--lock=web",
            "--",
            "sh",
            "-c",
            reload,
            busy.toString());
    awaitContent("busy", "");
    var second =
        background(
            new ByteArrayOutputStream(), "sync", out(), "--once", "--lock=web", "--", "true");
    Await.until(
        "the second host waits",
        () ->
            Set.copyOf(
                        ApiClient.JSON
                            .readTree(RestAssured.get(api("/locks/web")).asString())
                            .findValues("session"))
                    .size()
                == 2);
    assertNull(read("out/a.txt"));

    put("a.txt", "two");
    Files.delete(busy);
    assertEquals(List.of(0, 0), List.of(first.join().exit(), second.join().exit()));
    assertEquals("two", read("out/a.txt"));
  }

  @Test
  void jsonWithCommentsIsStoredWithTheTypeThatItsErrorNames() throws IOException {
    String content = "{\"a\": 1} // Why";
    String upload = file("upload", content);
    assertContains(Content.TYPE_OPAQUE, exits(1, "config", "put", "a.json", upload).err());
    ok("config", "put", "a.json", upload, "--type", Content.TYPE_OPAQUE);
    ok("sync", out(), "--once");
    assertEquals(content, read("out/a.json"));
  }

  @Test
  void writesEffectiveConfiguration() throws IOException {
    put("application.yaml", "pool: 1\nhost: db\n");
    put("web-prod.yaml", "pool: 8\n");
    ok("sync", out(), "--once", "--app", "web", "--profile", "prod", "--as", "flat");
    JsonNode values = ApiClient.JSON.readTree(read("out/application.json"));
    assertEquals("8", values.path("pool").asText());
    assertEquals("db", values.path("host").asText());
  }

  @Test
  void theTypedFormKeepsNamesWithDotsAndOverriddenTypes() throws IOException {
    put("application.json", "{\"shop.example\": {\"open\": true}}");
    put("web.properties", "shop.example.open=false");
    ok("sync", out(), "--once", "--app", "web", "--as", "typed");
    assertEquals(
        "{\"shop.example\":{\"open\":false}}",
        ApiClient.JSON.readTree(read("out/application.json")).toString());
  }

  @Test
  void referencesSeeTheEnvironmentOrAreLeftToTheApplication() throws IOException {
    put(
        "pay.yaml",
        """
        url: jdbc:postgresql://${DB_HOST:localhost}/${name}
        name: x
        user: ${db.user:nobody}
        own: ${MUSTER_URL:hidden}
        """);
    assertContains("DB_HOST is not set", ok("sync", out(), "--app", "pay", "--once").err());
    assertContains("//localhost/x\n", read("out/application.properties"));

    environment.putAll(Map.of("DB_HOST", "prod-db", "DB_USER", "${name}", "NAME", "other"));
    ok("sync", out(), "--app", "pay", "--once");
    assertEquals(
        "name=x\nown=hidden\nurl=jdbc:postgresql://prod-db/x\nuser=${name}\n",
        read("out/application.properties"));

    ok("sync", out(), "--app", "pay", "--once", "--keep-references");
    assertContains("//${DB_HOST:localhost}/${name}\n", read("out/application.properties"));
  }

  @Test
  void aShellReadsBackEveryValueOfAnEnvFile() throws IOException {
    put(
        "web.json",
        """
        {"a": "it's $HOME `id` \\\\ \\"x\\"", "b-c": ["two\\nlines; $(id) # ~"], "1": ""}\
        """);
    String print = ". $0/.env && printf %s \"$A|$B_C_0|$_1\" > $0/../seen";
    ok("sync", out(), "--app", "web", "--as", "env", "--once", "--", "sh", "-c", print, out());
    assertEquals("it's $HOME `id` \\ \"x\"|two\nlines; $(id) # ~|", read("seen"));
  }

  @Test
  void aReservedVariableNeedsAPrefix() throws IOException {
    put("web.yaml", "path: /uploads");
    assertContains(
        "--env-prefix", exits(1, "sync", out(), "--app=web", "--as=env", "--once").err());
    ok("sync", out(), "--app=web", "--as=env", "--env-prefix=APP_", "--once");
    assertEquals("APP_PATH=/uploads\n", read("out/.env"));
  }

  @Test
  void withoutACommandAChangedFileNeedsARestart() throws IOException {
    put("web.properties", "pool=1\n");
    start("sync", out(), "--app", "web");
    awaitResult("applied");
    put("web.properties", "pool=2\n");
    awaitResult("needs-restart");
    put("web.properties", "pool=1\n");
    awaitResult("applied");
  }

  @Test
  void aChangeThatTheFormCannotHoldKeepsTheFileAndIsReported() throws IOException {
    put("web.properties", "db.host=a\n");
    start("sync", out(), "--app", "web", "--as", "env");
    awaitResult("applied");
    put("web.properties", "db.host=b\ndb-host=c\n");
    awaitResult("failed");
    assertEquals("DB_HOST=a\n", read("out/.env"));
  }

  private void awaitResult(String expected) {
    Await.until(
        expected,
        () ->
            expected.equals(
                RestAssured.get(api("/reports/web.properties")).path("reports[0].result")));
  }

  @Test
  void aHandWrittenFileIsKeptThroughAFailedReload() throws IOException {
    put("conf.d/site.conf", "published");
    file("out/conf.d/site.conf", "by hand");

    assertContains(".site.conf.orig", exits(3, "sync", out(), "--once", "--", "false").err());
    assertEquals("by hand", read("out/conf.d/site.conf"));
    ok("sync", out(), "--once", "--", "true");

    assertEquals("published", read("out/conf.d/site.conf"));
    assertEquals("by hand", read("out/conf.d/.site.conf.orig"));
  }

  @Test
  void refusesAMisspeltApplicationUntilItHasAnItem() throws IOException {
    put("application.yaml", "pool: 1\n");
    put("cart.yaml", "pool: 8\n");
    put("card-prod.yaml", "pool: 4\n");

    assertContains("--app cart", exits(1, "sync", out(), "--app=crat").err());
    assertNull(read("out/application.properties"));
    ok("sync", out(), "--app=reports", "--once");
    ok("sync", out(), "--app=card", "--once");
    put("crat.yaml", "");
    ok("sync", out(), "--app=crat", "--once");
  }

  @Test
  void refusesAMisspeltProfileUntilItHasAnItem() throws IOException {
    put("cart.yaml", "pool: 1\n");
    put("cart-prod.yaml", "pool: 8\n");
    put("cart-eu1.yaml", "zone: a\n");

    String error = exits(1, "sync", out(), "--app=cart", "--profile=eu1,prd").err();
    assertContains("Did you mean --profile prod?", error);
    assertNull(read("out/application.properties"));
    for (String intended : List.of("prod", "dev", "eu2", "prod,pod")) {
      ok("sync", out(), "--app=cart", "--profile=" + intended, "--once");
    }
    put("cart-prd.yaml", "");
    ok("sync", out(), "--app=cart", "--profile=prd", "--once");
  }

  /** The reload command blocks meanwhile, so the host never sees the namespace missing. */
  @ParameterizedTest
  @CsvSource({"--prefix=, web.properties", "--app=web, application.properties"})
  void keepsTheFilesOfANamespaceThatIsReplacedUnnoticed(String source, String name)
      throws IOException {
    put("web.properties", "pool=1\n");
    var err = new ByteArrayOutputStream();
    String reload = "touch $0; while [ -e $0 ]; do sleep 0.05; done";
    String busy = directory.resolve("busy").toString();
    String[] command = {"sync", out(), source, "--", "sh", "-c", reload, busy};
    sync = new Thread(() -> run(new ByteArrayOutputStream(), err, command));
    sync.start();
    awaitContent("busy", "");

    RestAssured.delete(api("?force=true")).then().statusCode(200);
    ok("namespace", "create", namespace);
    Files.delete(Path.of(busy));
    Await.until(
        "the host has read again",
        () -> err.toString(UTF_8).contains("Keeping the files") || read("busy") != null);
    assertEquals("pool=1\n", read("out/" + name));

    put("web.properties", "pool=2\n");
    awaitContent("out/" + name, "pool=2\n");
    awaitContent("busy", "");
    Files.delete(Path.of(busy));
  }

  @Test
  void aRefusedReportDoesNotHoldBackTheOthers() throws IOException {
    put("a.txt", "one");
    put("web.properties", "pool=1\n");
    String delete = "curl -sf -X DELETE '" + url() + api("/configs/a.txt?allow=drop") + "'";

    ok("sync", out(), "--once", "--", "sh", "-c", delete + " >/dev/null");

    awaitResult("applied");
  }

  @Test
  void anUnresolvedReferenceIsWrittenOnlyForAReaderThatResolvesIt() throws IOException {
    put("web.yaml", "pool: 1\nurl: ${db.url}\n");

    assertContains(
        "web.yaml, line 2", exits(1, "sync", out(), "--app=web", "--as=env", "--once").err());
    assertNull(read("out/.env"));
    ok("sync", out(), "--app=web", "--as=env", "--once", "--keep-references");
    ok("sync", out(), "--app=web", "--once");
    assertContains("url=${db.url}", read("out/application.properties"));
  }

  @Test
  void rejectsMistakesWithoutWriting() throws IOException {
    assertContains("no items", exits(1, "sync", out(), "--prefix", "typo").err());
    assertContains("No item configures", exits(1, "sync", out(), "--app", "typo").err());
    assertContains("missing", exits(1, "sync", out(), "-n", "missing").err());
    put("web.yaml", "pool: 1\n");
    assertContains(
        "cannot be a file", exits(1, "sync", out(), "--app", "web", "--file", "../x").err());
    assertContains("--mode", exits(1, "sync", out(), "--mode", "999").err());
    put("conf/a.txt", "a");
    Files.createSymbolicLink(Path.of(out(), "conf"), directory);
    assertContains("is a link", exits(1, "sync", out()).err());
    assertEquals(List.of("conf"), List.of(Path.of(out()).toFile().list()));
  }
}
