package dev.muster.cli.plan;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.CliFixture;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The commands that show a plan, and can publish it or submit it for review. */
@QuarkusTest
class PlanCommandsTest extends CliFixture {
  private String files;

  @BeforeEach
  void publishFiles() throws IOException {
    Http.put(namespace, "web.yaml?owner=team-web", "timeout: 5\n");
    Http.put(namespace, "web+zone-a.yaml?labels=for.zone=a", "timeout: 1\n");
    file("files/web.yaml", "timeout: 5\n");
    file("files/web+zone-a.yaml", "timeout: 1\n");
    files = directory.resolve("files").toString();
  }

  private void put(String path, String json) {
    int status = given().contentType("application/json").body(json).put(api(path)).statusCode();
    assertEquals(2, status / 100);
  }

  private String effectiveInZoneA() {
    return given().get(api("/effective/web?labels=zone=a&as=properties")).asString().strip();
  }

  @Test
  void applyOfIdenticalFilesKeepsMetadataFlagsAndTypes() throws IOException {
    given().body("v").put("/ns/" + namespace + "/v1/kv/flagged?flags=42").then().statusCode(200);
    ok("config", "put", "rules", file("files/rules", "{}"), "--type", "application/json");
    file("files/flagged", "v");

    assertEquals(
        "Applied: 0 created, 0 replaced, 0 deleted, 4 unchanged\n", ok("apply", files).out());
    assertEquals("timeout=1", effectiveInZoneA());

    file("files/web.yaml", "timeout: 6\n");
    file("files/web+zone-a.yaml", "timeout: 2\n");
    file("files/rules", "[]");
    file("files/flagged", "w");
    assertContains("4 replaced", ok("apply", files).out());
    assertEquals("timeout=2", effectiveInZoneA());
    given().get(api("/metadata/web.yaml")).then().body("owner", equalTo("team-web"));
    given().get("/ns/" + namespace + "/v1/kv/flagged").then().body("[0].Flags", equalTo(42));
    assertContains("application/json", ok("--json", "config", "get", "rules").out());
  }

  @Test
  void dryRunShowsContentMetadataAndApplications() throws IOException {
    put("/services/web/instances/w1", "{\"address\": \"10.0.0.1\", \"port\": 80, \"zone\": \"a\"}");
    put("/services/web/instances/w2", "{\"address\": \"10.0.0.2\", \"port\": 80, \"zone\": \"b\"}");
    file("files/web.yaml", "timeout: 6\n");
    file("files/.muster.yaml", "items: {web+zone-a.yaml: {labels: {}}}");
    assertEquals(
        """
        replace web+zone-a.yaml
          labels.for.zone: "a" -> (none)
        replace web.yaml
        --- web.yaml
        +++ web.yaml
        @@ -1 +1 @@
        -timeout: 5
        +timeout: 6
        Affects web (profiles default)
          timeout: "5" -> "6"
          1 instance: w2 (10.0.0.2)
        Affects web (profiles default; zone=a)
          timeout: "1" -> "6"
          1 instance: w1 (10.0.0.1)
        Plan, not yet applied: 0 created, 2 replaced, 0 deleted, 0 unchanged
        """,
        ok("apply", files, "--dry-run").out());
    assertEquals("timeout=1", effectiveInZoneA());
  }

  @Test
  void neverStoresAFileThatIsMarkedSecretAsPlain() throws IOException {
    file("files/web-prod.yaml", "password: hunter2\n");
    file("files/.muster.yaml", "items: {web-prod.yaml: {secret: true}}");
    String plan = exits(3, "apply", files, "--dry-run").out();
    assertContains("the secret web-prod.yaml changes", plan);
    assertContains("would fail (no-master-key)", plan);
    assertFalse(plan.contains("hunter2"));
    exits(1, "apply", files);

    file("files/.muster.yaml", "items:\n  web.yaml:\n    ownr: x");
    assertContains("Line 3", exits(1, "apply", files, "--invalid=keep").err());
  }

  @Test
  void dryRunExitsWithThreeIfTheRealRunWouldFail() throws IOException {
    put("", "{\"approvals\": 1}");
    assertContains("2 unchanged", ok("apply", files, "--review-if-required").out());
    file("files/web.yaml", "timeout: 6\n");
    assertContains("would fail (review-needed)", exits(3, "apply", files, "--dry-run").out());
    assertContains("add --review", exits(1, "apply", files).err());
    assertContains(
        "would open a change request", ok("apply", "--review", files, "--dry-run").out());

    put(
        "",
        """
        {"approvals": 0, "freezes": [{"from": "2020-01-01T00:00:00Z", "until": "2099-01-01T00:00:00Z", "reason": "sale"}]}
        """);
    assertContains("would fail (frozen)", exits(3, "apply", files, "--dry-run").out());
    exits(1, "apply", files);
  }

  @Test
  void reviewOpensAChangeRequestAndPublishesNothing() throws IOException {
    file("files/web.yaml", "timeout: 6\n");
    assertContains("Applied", ok("apply", files, "--review-if-required").out());
    put("", "{\"approvals\": 1}");
    String changed = file("files/web.yaml", "timeout: 7\n");

    String[][] commands = {
      {"apply", files, "--review-if-required"},
      {"apply", files, "--steps", "10:1h,100", "--where", "zone=b", "--failures", "1"},
      {"config", "rollback", "web.yaml", "1", "--review"},
      {"config", "put", "web.yaml", changed, "--review"},
      {"config", "delete", "web.yaml", "--review"}
    };
    for (int i = 0; i < commands.length; i++) {
      assertContains(
          "Opened change request " + (i + 1) + ". Nothing is published yet.",
          ok(commands[i]).out());
    }
    assertEquals("timeout: 6\n", ok("config", "get", "web.yaml").out());
    assertContains("10:1h,100", ok("request", "show", "2").out());
    assertContains("timeout: \"6\" -> \"5\"", ok("request", "show", "3").out());
    assertContains("timeout: \"6\" -> \"7\"", ok("request", "show", "4").out());
    exits(3, "config", "rollback", "web.yaml", "1", "--dry-run");
    assertContains("add --review", exits(1, "config", "delete", "web.yaml").err());
    assertContains(
        "Service 'none' does not exist",
        ok("apply", files, "--steps", "10:1h,100", "--service", "none", "--dry-run", "--json")
            .out());

    put("", "{\"approvals\": 0}");
    ok("config", "put", "web.yaml", changed);
    assertContains(namespace + " request rebase 1", ok("request", "show", "1").out());
  }

  @Test
  void promoteListsDifferencesAndMovesPicks() {
    String staging = Http.createNamespace();
    Http.put(staging, "web.yaml", "timeout: 9\n'a:b': 1\n");
    Http.put(staging, "new.txt", "x");
    assertEquals(
        """
        create new.txt
        delete web+zone-a.yaml
        replace web.yaml
          timeout: "5" -> "9"
          a:b: (none) -> "1"
        """,
        exits(3, "promote", "--from", staging).out());

    exits(1, "promote", "--from", staging, "web.yaml", "--key", "web.yaml", "a:b");
    exits(2, "promote", "--from", staging, "--key", "web.yaml");
    exits(1, "promote", "--from", staging, "--key", "web.yaml", "a:b", "--document", "qa");
    exits(1, "promote", "--from", staging, "web.yaml", "--document", "*");
    ok("promote", "--from", staging, "--key", "web.yaml", "a:b", "new.txt");
    assertEquals("timeout: 5\na:b: 1\n", ok("config", "get", "web.yaml").out());
    ok("promote", "--from", staging, "web.yaml", "web+zone-a.yaml");
    assertEquals("", ok("promote", "--from", staging).out());

    Http.put(staging, "web.yaml", "timeout: 9\r\n'a:b': 1\r\n");
    assertEquals(
        "replace web.yaml\n  Only the line endings differ: LF before, CRLF after.\n",
        exits(3, "promote", "--from", staging).out());
  }

  @Test
  void diffComparesTwoNamespaces() {
    String other = Http.createNamespace();
    Http.put(other, "web.yaml", "timeout: 9\n");
    Http.put(other, "new.txt", "x");
    assertEquals(
        """
        only in %s: new.txt
        only in %s: web+zone-a.yaml
        differs: web.yaml
          timeout: "5" -> "9"
        """
            .formatted(other, namespace),
        exits(3, "diff", namespace, other).out());
    assertEquals("[]\n", ok("diff", other, other, "--json").out());
    exits(1, "diff", namespace, "absent");
  }

  @Test
  void deletesAFolderOnlyIfItIsNamedAsOne() throws IOException {
    for (String item : new String[] {"old/a.txt", "old/deep/b.txt", "older.txt"}) {
      Http.put(namespace, item, "x");
    }
    assertContains("name it as old/", exits(1, "config", "delete", "old").err());
    exits(1, "config", "delete", "older.txt", "--dry-run");
    assertContains("delete old/deep/b.txt", ok("config", "delete", "old/", "--dry-run").out());
    assertContains("Opened change request", ok("config", "delete", "old/", "--review").out());
    assertEquals(3, ok("config", "list", "old", "--json").json().size());

    assertContains("2 deleted", ok("config", "delete", "old/", "--bake", "0s", "-m", "Gone").out());
    assertEquals(1, ok("config", "list", "old", "--json").json().size());
    assertContains("Gone", ok("config", "history", "old/a.txt").out());
    exits(1, "config", "delete", "old/");
    exits(1, "config", "delete", "/");
  }

  @Test
  void explainsADiffOfLineEndings() throws IOException {
    file("files/web.yaml", "timeout: 6\r\n");
    assertFalse(ok("apply", files, "--dry-run").err().contains("line endings"));
    file("files/web.yaml", "timeout: 5\r\n");
    file("files/web+zone-a.yaml", "\uFEFFtimeout: 1\n");
    assertContains(
        "mark change in 'web+zone-a.yaml' and 1 more.", ok("apply", files, "--dry-run").err());
  }

  @Test
  void convertsUtf16UnlessItIsDeclaredOrBinary() throws IOException {
    String declared = utf16("declared.txt", "old");
    ok("config", "put", "declared.txt", declared, "--type", "text/plain; charset=utf-16");
    ok("config", "put", "put.yaml", utf16("put.yaml", "tea: 茶\r\n"));
    utf16("declared.txt", "new");
    utf16("image.bin", "new");
    utf16("web.yaml", "timeout: 5\n");
    utf16("shop.properties", "tea=茶");
    utf16(".muster.yaml", "items: {shop.properties: {owner: shop}}");
    assertContains("2 created, 1 replaced, 0 deleted, 3 unchanged", ok("apply", files).out());
    assertContains("6 unchanged", ok("apply", files).out());
    assertEquals("tea: 茶\r\n", ok("config", "get", "put.yaml").out());
    assertEquals("tea=茶", ok("config", "get", "shop.properties").out());
    assertContains("n\0e\0w\0", ok("config", "get", "declared.txt").out());
    assertContains("n\0e\0w\0", ok("config", "get", "image.bin").out());

    utf16("kept.txt", "new");
    assertContains("1 created, 0 replaced", ok("apply", files, "--invalid=keep").out());
    assertContains("n\0e\0w\0", ok("config", "get", "kept.txt").out());
  }

  @Test
  void takesTheCharsetOfFilesThatAreNotUtf8() throws IOException {
    Path file = Path.of(files, "shop.properties");
    String name = Files.writeString(file, "city=上海", Charset.forName("GBK")).toString();
    assertContains("'charset'", run(new ByteArrayOutputStream(), "apply", files).err());
    assertContains(
        "'charset'",
        run(new ByteArrayOutputStream(), "config", "put", "put.properties", name).err());

    ok("apply", files, "--charset", "GBK");
    ok("config", "put", "put.properties", name, "--charset", "GBK");
    ok("config", "diff", "put.properties", name, "--charset", "GBK");
    for (String item : List.of("shop.properties", "put.properties")) {
      assertEquals("上海", given().get(api("/properties/" + item + "?key=city")).path("value"));
    }
    ok("config", "put", "reviewed.properties", name, "--charset", "GBK", "--review");
    assertContains("city=上海", given().get(api("/change-requests/1")).asString());
    ok("rollout", "start", "put.properties", name, "--charset", "ISO-8859-1", "--percent", "1");
  }

  /** Writes a file as a redirection in Windows PowerShell does. */
  private String utf16(String name, String text) throws IOException {
    return Files.write(Path.of(files, name), ("\uFEFF" + text).getBytes(UTF_16LE)).toString();
  }

  /** A server that does not know the parameter {@code invalid} would store the secret in clear. */
  @Test
  void applyFailsOnAServerThatWouldIgnoreTheMetadata() throws IOException {
    file("files/.muster.yaml", "items: {web.yaml: {secret: true}}");
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          boolean isUnknown = exchange.getRequestURI().toString().contains("invalid=");
          exchange.sendResponseHeaders(isUnknown ? 400 : 200, -1);
          exchange.close();
        });
    server.start();
    try {
      String url = "http://127.0.0.1:" + server.getAddress().getPort();
      assertContains("HTTP 400", exits(1, "apply", files, "--url", url).err());
    } finally {
      server.stop(0);
    }
  }
}
