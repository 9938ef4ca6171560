package dev.muster.cli;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.CliFixture.Run;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.cluster.DoctorCommand;
import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
class CliTest extends CliFixture {
  @Test
  void publishesComparesAndRollsBack() throws IOException {
    String item = "web/ä b+c?#;.yaml";
    String first = file("1", "pool: 1\n");
    ok("config", "put", item, first, "--if-revision", "0");
    ok("config", "put", item, file("2", "pool: 2\n"), "-m", "more & faster");
    assertContains(
        "revision-conflict",
        exits(1, "config", "put", item, first, "--if-revision", "0", "--json").err());
    assertContains("-pool: 2\n+pool: 1", exits(3, "config", "diff", item, first).out());
    assertContains("-pool: 1\n+pool: 2", exits(3, "config", "diff", item).out());
    assertContains("more & faster", ok("config", "history", item).out());
    ok("config", "rollback", item, "1");
    assertEquals("", ok("config", "diff", item, first).out());
    assertEquals("pool: 1\n", ok("config", "get", item).out());
    assertEquals(
        "pool: 2\n",
        ok("--json", "config", "get", item, "--release", "2").json().get("content").asText());
    assertContains(item, ok("config", "list", "web/").out());
    ok("config", "delete", item);
    assertEquals("[]\n", ok("config", "list", "--json").out());
  }

  @Test
  void getAndListMentionARolloutBesideTheirOutput() throws IOException {
    ok("config", "put", "web/a.yaml", file("1", "a: 1\n"));
    ok("config", "put", "db.yaml", file("1", "a: 1\n"));
    ok("rollout", "start", "web/a.yaml", file("2", "a: 2\n"), "--clients", "web-1");

    Run get = ok("config", "get", "web/a.yaml");
    assertEquals("a: 1\n", get.out());
    assertContains("web/a.yaml has a running rollout", get.err());
    assertEquals(get.err(), ok("config", "list").err());
    assertEquals("", ok("config", "get", "db.yaml").err());
    assertEquals("", ok("config", "list", "db").err());
    assertEquals("", ok("config", "get", "web/a.yaml", "--release", "1").err());
  }

  @Test
  void waitBakeFailsWithoutABakeTimeUnlessTheChangeIsExempt() throws IOException {
    assertContains(
        "no bake time",
        exits(3, "config", "put", "a.yaml", file("1", "a: 1"), "--wait-bake").err());
    ok("config", "put", "a.yaml", file("1", "a: 2"));
    ok("config", "rollback", "a.yaml", "1", "--wait-bake");

    ok("namespace", "set", namespace, "--bake", "10m");
    ok("config", "put", "a.yaml", file("1", "a: 3"), "--bake", "0s", "--wait-bake");
  }

  @Test
  void diffsDoNotSendEscapeSequences() throws IOException {
    ok("config", "put", "a.txt", file("1", "\u001b[2J\n"));
    assertContains("-?[2J", exits(3, "config", "diff", "a.txt", file("2", "x\n")).out());
  }

  @Test
  void watchWaitsForCreationAndChanges() throws IOException {
    var out = new ByteArrayOutputStream();
    var watch = background(out, "config", "watch", "a.txt", "--count", "2", "--json");
    Await.until("absent", () -> out.size() > 0);
    ok("config", "put", "a.txt", file("1", "one"));
    Await.until("created", () -> out.toString(UTF_8).contains("one"));
    ok("config", "put", "a.txt", file("2", "two"));
    assertContains("two", watch.join().out().lines().toList().get(2));
  }

  @Test
  void applyValidatesPreviewsAndPrunes() throws IOException {
    String folder = directory.toString();
    assertContains("has no files", exits(1, "apply", folder).err());
    ok("config", "put", "old.txt", file(".git/config", "x"));
    file("web/a.yaml", "a: 1\n");
    file("web/b.json", "{");
    assertContains("web/b.json", exits(1, "apply", folder).err());
    file("web/b.json", "{}");
    Run preview = ok("apply", folder, "--dry-run", "--prune", "--allow", "delete");
    assertContains("+a: 1", preview.out());
    assertContains("2 created, 0 replaced, 1 deleted", preview.out());
    assertContains("[" + "#".repeat(30) + "]", preview.err());
    assertEquals(
        List.of("old.txt"), ok("config", "list", "--json").json().findValuesAsText("name"));
    ok("apply", folder, "--prune", "--allow", "delete");
    assertEquals(
        List.of("web/a.yaml", "web/b.json"),
        ok("config", "list", "--json").json().findValuesAsText("name"));
  }

  @Test
  void applyIncludesTheHiddenItemsOfAnExport() throws IOException {
    file(
        "shop/muster.json",
        """
        {"muster": 1, "items": [{"name": ".env", "file": "items/.env", "contentType": "text/plain"}]}
        """);
    file("shop/items/.env", "A=1");
    ok("apply", directory.resolve("shop").toString());
    assertEquals(List.of(".env"), ok("config", "list", "--json").json().findValuesAsText("name"));
  }

  @Test
  void applyKeepsInvalidFilesOnRequest() throws IOException {
    file("b.json", "{");
    file("map.png", "x".repeat(2 << 20));
    assertContains("--invalid=keep", exits(1, "apply", directory.toString()).err());
    assertContains("skip map.png", ok("apply", directory.toString(), "--invalid=keep").out());
    assertEquals(List.of("b.json"), ok("config", "list", "--json").json().findValuesAsText("name"));
  }

  @Test
  void drainReportsSubscribersThatHaveNotConfirmed() throws IOException {
    given()
        .contentType("application/json")
        .body(Map.of("address", "10.0.0.1", "port", 80))
        .put(api("/services/cart/instances/c1"))
        .then()
        .statusCode(201);
    assertContains("cart", ok("services").out());
    given()
        .header("Muster-Client", "slow-client")
        .get(api("/services/cart/instances"))
        .then()
        .statusCode(200);
    assertContains("slow-client", exits(3, "drain", "cart", "c1", "--wait", "0").out());
    assertTrue(ok("services", "cart", "--json").json().at("/0/draining").asBoolean());
    ok("drain", "cart", "c1", "--cancel");
    assertFalse(ok("services", "cart", "--json").json().at("/0/draining").asBoolean());
  }

  @Test
  void lockExcludesOthersAndStopsItsCommandWhenLost() throws IOException {
    Path pid = directory.resolve("pid");
    var holder =
        background(
            new ByteArrayOutputStream(),
            "lock",
            "job",
            "--",
            "sh",
            "-c",
            "echo $$ > \"$0\"; exec sleep 60",
            pid.toString());
    Await.until("the command runs", () -> pid.toFile().length() > 0);
    exits(3, "lock", "job", "--wait", "0", "--", "true");
    JsonNode lock = ApiClient.JSON.readTree(given().get(api("/locks/job")).asString());
    given()
        .delete(api("/locks/job/claims/" + lock.findValue("session").asText() + "?force=true"))
        .then()
        .statusCode(200);
    assertContains("Lost lock", holder.join().err());
    assertTrue(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).isEmpty());
    exits(
        7,
        "lock",
        "job",
        "--",
        "sh",
        "-c",
        "[ $MUSTER_FENCING_TOKEN -gt " + lock.findValue("token") + " ] && exit 7");
    ok("lock", "job", "--wait", "0", "--", "true");
  }

  @Test
  void failsOverAndExplainsBadInput() throws IOException {
    try (Socket bound = new Socket()) {
      bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String down = "http://127.0.0.1:" + bound.getLocalPort();
      assertContains("Leader", ok("cluster", "--url", down + "," + url()).out());
      assertContains("Cannot connect", exits(1, "cluster", "--url", down).err());
    }
    assertContains("not a server URL", exits(1, "cluster", "--url", "localhost").err());
    assertContains("No such file", exits(1, "config", "put", "a", "missing.yaml").err());
    assertContains("ITEM", exits(2, "config", "get").err());
    assertContains("complete -F", ok("completion").out());
  }

  @Test
  void helpListsOnlyTheOptionsThatApply() {
    String server = ok("server", "--help").out();
    assertContains("--data-dir", server);
    for (String option : List.of("--url", "--namespace", "--token-file", "--ca-file", "--json")) {
      assertFalse(server.contains(option), server);
      assertContains(option, ok("backup", "save", "--help").out());
    }
    assertContains("Unknown option", exits(2, "backup", "verify", "file", "--url", url()).err());
  }

  @Test
  void printsAValidationErrorOnce() throws IOException {
    String invalid = file("a.json", "{");
    String problem = exits(1, "config", "put", "a.json", invalid, "--json").err();
    String message = ApiClient.JSON.readTree(problem).at("/problems/0/message").textValue();
    for (Run run :
        List.of(
            exits(1, "config", "put", "a.json", invalid),
            exits(1, "apply", directory.toString()))) {
      assertEquals(1, run.err().lines().filter(line -> line.contains(message)).count(), run.err());
    }
  }

  @Test
  void doctorFindsDivergedMembers() throws IOException {
    JsonNode broken =
        ApiClient.JSON.readTree(
            """
            {"nodes": [{"digest": {"applied": 7, "sha256": "a"}}, {"digest": {"applied": 7, "sha256": "b"}}]}
            """);
    var rows = ApiClient.JSON.createArrayNode();
    DoctorCommand.addConsistency(rows, broken);
    assertEquals(List.of("fail"), rows.findValuesAsText("status"));
  }

  @Test
  void doctorNamesTheMembersThatItCouldNotCompare() throws IOException {
    var rows = ApiClient.JSON.createArrayNode();
    DoctorCommand.addConsistency(
        rows, ApiClient.JSON.readTree("{\"silentNodes\": [\"n1\", \"n3\"]}"));
    assertEquals(List.of("Not checked on n1, n3."), rows.findValuesAsText("advice"));
  }
}
