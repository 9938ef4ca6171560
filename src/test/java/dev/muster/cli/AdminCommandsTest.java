package dev.muster.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.muster.cluster.Await;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class AdminCommandsTest extends CliFixture {
  @Test
  void puttingARoleAgainKeepsWhatIsNotNamed() throws IOException {
    String role = namespace + "-kept";
    ok("role", "put", role, "--grant=read:/", "--holder=group:devs", "--description=Devs");

    var kept = ok("role", "put", role, "--grant=read:/cluster", "--json").json();
    assertEquals("group:devs", kept.at("/holders/0").asText());
    assertEquals("Devs", kept.path("description").asText());
    assertEquals("/cluster", kept.at("/grants/0/on").asText());

    var replaced = ok("role", "put", role, "--grant=read:/", "--replace", "--json").json();
    assertEquals(0, replaced.path("holders").size());
    ok("role", "delete", role);
  }

  @Test
  void addsAGrantToARoleOnce() throws IOException {
    String role = namespace + "-grown";
    exits(1, "role", "put", role, "--add-grant=read:/cluster");
    ok("role", "put", role, "--grant=read:/namespaces");
    ok("role", "put", role, "--holder=group:devs");

    ok("role", "put", role, "--add-grant=publish,read:/namespaces/a");
    var grown = ok("role", "put", role, "--add-grant=publish,read:/namespaces/a", "--json").json();

    assertEquals(List.of("/namespaces", "/namespaces/a"), grown.findValuesAsText("on"));
    assertEquals("group:devs", grown.at("/holders/0").asText());
    ok("role", "delete", role);
  }

  @Test
  void managesRolesAndUsers() throws IOException {
    String role = namespace + "-team";
    String grant = "read,publish:/namespaces/" + namespace;
    ok("role", "put", role, "--grant", grant, "--holder", "group:devs");
    String shown = ok("role", "get", role).out();
    assertContains("holders: group:devs", shown);
    assertContains("read,publish  /namespaces/" + namespace, shown);
    assertContains(role, ok("role", "list").out());
    assertContains("not a grant", exits(1, "role", "put", role, "--grant", "read").err());

    String password = ok("user", "create", namespace, "--role", role).out();
    exits(1, "user", "create", namespace, "--role", "admin");
    ok("user", "update", namespace, "--disabled", "true");
    String reset = ok("user", "update", namespace, "--reset-password").out();
    assertNotEquals(password, reset);
    assertEquals(password.length(), reset.length());
    assertTrue(ok("user", "list").out().matches("(?s).*" + namespace + " +" + role + " +true.*"));
    exits(1, "user", "update", "nobody", "--role", role);

    ok("user", "delete", namespace);
    ok("role", "delete", role);
    exits(1, "role", "get", role);
  }

  @Test
  void doctorFailsWhileAProcessRejectsAnItem() throws IOException {
    ok("config", "put", "a.txt", file("a.txt", "many"));
    String revision = RestAssured.get(api("/configs/a.txt")).header("ETag").replace("\"", "");
    RestAssured.given()
        .header("Muster-Client", "pod")
        .put(api("/reports/a.txt?failed=no&revision=" + revision))
        .then()
        .statusCode(200);
    String item = namespace + "/a.txt";
    Await.until("doctor names the item", () -> doctor().out().contains(item));
    assertTrue(exits(3, "doctor").out().matches("(?s).*applications +fail.*"));

    ok("config", "put", "a.txt", file("a.txt", "8"));
    assertFalse(doctor().out().contains(item));
  }

  @Test
  void doctorFailsForMissingProductionStepsOnlyOnRequest() throws IOException {
    List<String> steps = List.of("voters", "authentication", "https", "member-tls", "backups");
    Map<String, JsonNode> usual = checks(run(new ByteArrayOutputStream(), "doctor", "--json"));
    Map<String, JsonNode> strict = checks(exits(3, "doctor", "--production", "--json"));
    for (String step : steps) {
      assertEquals("warn", usual.get(step).path("status").asText(), step);
      assertEquals("fail", strict.get(step).path("status").asText(), step);
    }
    for (String step : List.of("authentication", "https", "member-tls")) {
      assertContains("muster.credentials.dir", strict.get(step).path("advice").asText());
    }
  }

  @Test
  void doctorNamesTokensThatExpireSoon() throws IOException {
    ok("token", "create", namespace + "-soon", "--role", "reader", "--days", "13");
    ok("token", "create", namespace + "-later", "--role", "reader", "--days", "15");
    JsonNode check =
        checks(run(new ByteArrayOutputStream(), "doctor", "--json")).get("token-expiry");
    assertEquals("warn", check.path("status").asText());
    assertContains(namespace + "-soon at 2", check.path("advice").asText());
    assertFalse(check.path("advice").asText().contains(namespace + "-later"));
  }

  @Test
  void doctorNamesNamespacesWithItemsButNoDefaultRollout() throws IOException {
    Predicate<Run> namesIt =
        run -> run.out().matches("(?s).*rollout +warn[^\n]*" + namespace + "\\b.*");
    assertFalse(namesIt.test(doctor()));
    ok("config", "put", "a.txt", file("a.txt", "8"));
    assertTrue(namesIt.test(doctor()));

    RestAssured.given()
        .contentType("application/json")
        .body(Map.of("rollout", Map.of("steps", "10:5m,100")))
        .put(api(""))
        .then()
        .statusCode(200);
    assertFalse(namesIt.test(doctor()));
  }

  @Test
  void doctorNamesNamespacesThatRefuseChangesAfterACutOver() throws IOException {
    RestAssured.given()
        .contentType("application/json")
        .body(Map.of("promotion", "west"))
        .put(api("/region/superseded"))
        .then()
        .statusCode(200);
    assertTrue(isNamedBy("superseded"));

    ok("bridge", "resume-writes");
    assertFalse(isNamedBy("superseded"));
  }

  @Test
  void doctorFailsWithoutAListOfProblems() throws IOException {
    HttpServer empty =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    empty.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(404, -1);
          exchange.close();
        });
    empty.start();
    try {
      String address = "http://127.0.0.1:" + empty.getAddress().getPort();
      assertContains("404", exits(1, "doctor", "--url", address).err());
    } finally {
      empty.stop(0);
    }
  }

  @Test
  void setsTheConnectionToPrometheus() throws IOException {
    String settings =
        "{\"url\": \"http://127.0.0.1:1\", \"tenant\": \"a\", \"timeoutSeconds\": 30}";
    ok("namespace", "prometheus", namespace, file("good.json", settings));
    exits(1, "namespace", "prometheus", namespace, file("bad.json", settings.replace("30", "0")));
    var stored = RestAssured.get(api("/prometheus")).jsonPath();
    assertEquals("a", stored.getString("tenant"));
    assertEquals(30, stored.getInt("timeoutSeconds"));
  }

  private boolean isNamedBy(String check) throws IOException {
    String advice =
        checks(run(new ByteArrayOutputStream(), "doctor", "--json"))
            .get(check)
            .path("advice")
            .asText();
    assertFalse(advice.startsWith("Not checked"), advice);
    return advice.matches(".*\\b" + namespace + "\\b.*");
  }

  private static Map<String, JsonNode> checks(Run run) throws IOException {
    return run.json()
        .valueStream()
        .collect(Collectors.toMap(each -> each.path("check").asText(), each -> each));
  }

  private Run doctor() {
    return run(new ByteArrayOutputStream(), "doctor");
  }

  @Test
  void createsAndRevokesTokens() throws IOException {
    String token = ok("token", "create", namespace, "--role", "reader", "--days", "2").out();
    String tokenFile = file("token", token);
    ok("config", "list", "--token-file", tokenFile);
    exits(1, "config", "put", "a.txt", tokenFile, "--token-file", tokenFile);
    assertTrue(ok("token", "list").out().matches("(?s).*" + namespace + " +reader +\\d{4}-.*"));

    ok("token", "revoke", namespace);

    exits(1, "config", "list", "--token-file", tokenFile);
  }

  @Test
  void savesATokenPrivatelyAndKeepsItIfTheCommandIsRepeated() throws IOException {
    String name = namespace + "-saved";
    Path file = directory.resolve("saved.token");
    for (Path unusable : List.of(directory, directory.resolve("missing/token"))) {
      exits(1, "token", "create", name, "--role", "reader", "--save", unusable.toString());
    }
    String[] create = {"--json", "token", "create", name, "--role", "reader", "--save", "" + file};

    assertFalse(ok(create).json().has("token"));
    exits(1, create);

    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    ok("config", "list", "--token-file", file.toString());
    ok("token", "revoke", name);
  }

  @Test
  void saysThatATokenExistsIfSavingItFails() throws IOException {
    Path file = Files.createDirectory(directory.resolve("tokens")).resolve("lost.token");
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          Files.createDirectories(file);
          exchange.sendResponseHeaders(201, 0);
          exchange.getResponseBody().write("{\"token\": \"secret\"}".getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try {
      String address = "http://127.0.0.1:" + server.getAddress().getPort();
      Run failed =
          exits(1, "token", "create", "a", "--role", "b", "--save", "" + file, "--url", address);
      assertContains("Revoke it", failed.err());
    } finally {
      server.stop(0);
    }
    try (Stream<Path> left = Files.list(file.getParent())) {
      assertEquals(List.of(file), left.toList());
    }
  }

  @Test
  void reviewsAndPublishesChangeRequests() throws IOException {
    ok("config", "put", "a.yaml", file("1", "pool: 1\n"));
    RestAssured.given()
        .contentType("application/json")
        .body(Map.of("approvals", 1))
        .put(api(""))
        .then()
        .statusCode(200);
    for (int i = 0; i < 3; i++) {
      RestAssured.given()
          .contentType("application/json")
          .body(
              Map.of(
                  "changes",
                  List.of(Map.of("item", "a.yaml", "content", "pool: 2\n", "owner", "web"))))
          .post(api("/change-requests?author=ann&message=attempt-" + i))
          .then()
          .statusCode(201);
    }
    ok("request", "comment", "1", "--author", "bob", "-m", "Why two?");
    String shown = ok("request", "show", "1").out();
    for (String expected :
        List.of(
            "version: 1", "-pool: 1\n+pool: 2", "web", "Why two?", "Cannot be published yet: ")) {
      assertContains(expected, shown);
    }
    exits(1, "request", "approve", "1", "--version", "2", "--author", "bob");
    ok("request", "approve", "1", "--version", "1", "--author", "bob");
    ok("request", "unapprove", "1", "--author", "bob");
    exits(1, "request", "publish", "1");
    ok("request", "approve", "1", "--version", "1", "--author", "bob");
    ok("request", "publish", "1");
    assertEquals("pool: 2\n", ok("config", "get", "a.yaml").out());

    ok("request", "rebase", "2");
    ok("request", "reject", "2", "--version", "2", "--author", "bob", "-m", "Done already");
    assertEquals(List.of("3"), ok("request", "list", "--json").json().findValuesAsText("number"));
    ok("request", "withdraw", "3");
    assertEquals(
        List.of("withdrawn", "rejected", "published"),
        ok("request", "list", "--all", "--json").json().findValuesAsText("state"));
  }

  @Test
  void drivesARollout() throws IOException {
    String item = "web/a.yaml";
    ok("config", "put", item, file("1", "pool: 1\n"));
    ok("rollout", "start", item, file("2", "pool: 2\n"), "--clients", "web-1");
    ok("rollout", "update", item, "--percent", "5");
    ok("rollout", "pause", item);
    assertContains("paused", ok("rollout", "list").out());
    ok("rollout", "halt", item, "-m", "too slow");
    assertContains("too slow", exits(3, "rollout", "status", item).out());
    ok("rollout", "resume", item);
    assertContains("clients: web-1", ok("rollout", "status", item).out());
    ok("rollout", "promote", item);
    assertEquals("pool: 2\n", ok("config", "get", item).out());

    ok("rollout", "start", item, file("3", "pool: 3\n"), "--steps", "5:1h,100");
    ok("rollout", "abort", item);
    assertEquals("[]\n", ok("rollout", "list", "--json").out());
  }
}
