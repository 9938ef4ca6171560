package dev.muster.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.Cli;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.MusterProcess;
import dev.muster.config.secret.TestMasterKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the configuration between two single nodes, as the guide to regions does. */
@Tag("release")
class CutOverIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final MusterClient HTTP = new MusterClient(TIMEOUT);

  private static Region east;
  private static Region west;

  /** A node with its own master key, which requires tokens. */
  private record Region(MusterProcess node) {
    static Region start(String name, Path directory) {
      return new Region(
          new MusterProcess(name, directory.resolve(name), directory)
              .set("muster.outbound.allow", "127.0.0.1/32")
              .set("muster.access.tokens-on-loopback", "true")
              .set("muster.secrets.keys", TestMasterKeys.text(name))
              .start());
    }

    void awaitReady() {
      node.awaitReady();
      Await.until(
          TIMEOUT,
          () -> "the admin token works",
          () -> Files.exists(tokenFile()) && send("GET", "access/me", "").status() == 200);
    }

    Path tokenFile() {
      return node.data().resolve("admin-token");
    }

    String authorization() throws IOException {
      return "Bearer " + Files.readString(tokenFile()).trim();
    }

    /** Sends JSON, which may have single quotes, to a path below {@code /api/v1/}. */
    Response send(String method, String path, String json) throws IOException {
      return sendAs(authorization(), method, path, json);
    }

    Response sendAs(String authorization, String method, String path, String json)
        throws IOException {
      return HTTP.send(
          node.uri(),
          method,
          "/api/v1/" + path,
          json.replace('\'', '"'),
          "Authorization",
          authorization,
          "Content-Type",
          "application/json");
    }

    String item(String namespace, String name) throws IOException {
      return send("GET", "namespaces/" + namespace + "/configs/" + name, "").expect(200).text();
    }

    void publish(String namespace, String name, String json) throws IOException {
      send("PUT", "namespaces/" + namespace + "/configs/" + name, json).expect(200, 201);
    }

    void grant(String role, String verbs, String on) throws IOException {
      String grants =
          "{'grants':[{'verbs':[%s],'on':'/namespaces/%s'}]}".formatted(verbs, role + on);
      send("PUT", "access/roles/" + role, grants).expect(200, 201);
    }

    /** Creates a namespace, and returns a token whose role has the namespace's name. */
    String createNamespace(String name) throws IOException {
      send("PUT", "namespaces/" + name, "{}").expect(201);
      grant(name, "'read','register','reveal'", "");
      return createToken(name, name);
    }

    String createToken(String name, String role) throws IOException {
      return send("POST", "access/tokens", "{'name':'%s','roles':['%s']}".formatted(name, role))
          .expect(201)
          .json()
          .path("token")
          .asText();
    }

    Response follow(String namespace, Region other, String moreFields) throws IOException {
      String spec = "{'type':'muster','url':'%s',%s}".formatted(other.node.uri(), moreFields);
      return send("PUT", "namespaces/" + namespace + "/bridges/other", spec);
    }

    JsonNode awaitState(String namespace, String state) {
      var last = new AtomicReference<JsonNode>();
      Await.until(
          TIMEOUT,
          () -> state + ", not " + last,
          () -> {
            last.set(send("GET", "namespaces/" + namespace + "/bridges/other", "").json());
            return BridgeClient.configState(last.get()).equals(state);
          });
      return last.get().path("status");
    }

    /** Runs {@code muster bridge} with arguments that are separated by spaces. */
    String bridge(int exit, String namespace, String arguments) throws IOException {
      var output = new ByteArrayOutputStream();
      var stream = new PrintStream(output, true, UTF_8);
      Map<String, String> environment =
          Map.of(
              "MUSTER_URL", node.uri().toString(),
              "MUSTER_TOKEN", Files.readString(tokenFile()).trim());
      int code =
          new Cli(environment, stream, stream, new Terminal.Attached(false, false), null)
              .execute(("-n " + namespace + " bridge " + arguments).split(" "));
      assertEquals(exit, code, () -> output.toString(UTF_8));
      return output.toString(UTF_8);
    }
  }

  @BeforeAll
  static void start(@TempDir Path directory) {
    east = Region.start("east", directory);
    west = Region.start("west", directory);
    List.of(east, west).forEach(Region::awaitReady);
  }

  @AfterAll
  static void stop() {
    List.of(east, west).forEach(region -> region.node.close());
  }

  @Test
  void promotesTheStandbyOfADeadRegionAndGoesBack() throws IOException {
    String followEast = "'config':{},'credential':'" + east.createNamespace("shop") + "'";
    String followWest = "'config':{},'credential':'" + west.createNamespace("shop") + "'";
    east.send("PUT", "namespaces/shop/schemas/app.json", "{'required':['port']}").expect(201);
    east.publish("shop", "app.json", "{'port':1}");
    east.publish("shop", "db.json?secret=true", "'hunter2'");
    west.follow("shop", east, followEast).expect(201);
    assertTrue(west.awaitState("shop", "synced").has("lagMillis"));
    assertEquals("\"hunter2\"", west.item("shop", "db.json"));
    assertTrue(west.send("GET", "namespaces/shop/configs", "").text().contains("\"secret\":true"));
    west.send("GET", "namespaces/shop/schemas/app.json", "").expect(200);

    // The freeze makes sure that the next change is lost.
    String freeze = "{'from':'2020-01-01T00:00:00Z','until':'2100-01-01T00:00:00Z','reason':'x'}";
    west.send("PUT", "namespaces/shop", "{'freezes':[" + freeze + "]}").expect(200);
    east.publish("shop", "app.json", "{'port':2}");
    long lostNanos = System.nanoTime();
    east.node.kill();
    west.awaitState("shop", "failed");
    west.send("PUT", "namespaces/shop", "{'freezes':[]}").expect(200);
    assertTrue(west.bridge(3, "shop", "cut-over other").contains("may be missing here"));
    long lostMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lostNanos);
    assertTrue(lagMetricSeconds() * 1_000 >= lostMillis);
    JsonNode result =
        ApiClient.JSON.readTree(west.bridge(0, "shop", "cut-over other --anyway --json"));
    assertTrue(result.at("/cutOver/lagMillis").asLong() >= lostMillis, result::toString);
    assertFalse(result.has("config"));
    assertEquals(0, lagMetricSeconds());
    assertEquals("{\"port\":1}", west.item("shop", "app.json"));
    west.publish("shop", "db.json", "'new'");

    east.node.start();
    east.awaitReady();
    east.follow("shop", west, followWest).expect(201);
    assertEquals(2, east.awaitState("shop", "incomplete").at("/config/problemCount").asInt());
    east.send("POST", "namespaces/shop/bridges/other/sync?force=true", "").expect(202);
    east.awaitState("shop", "synced");
    assertEquals("{\"port\":1}", east.item("shop", "app.json"));
    assertTrue(east.bridge(3, "shop", "cut-over other").contains("Gap: old-primary"));
    east.bridge(0, "shop", "cut-over other --anyway");
    east.send("DELETE", "namespaces/shop/bridges/other", "").expect(200, 202);
    west.follow("shop", east, followEast).expect(200);
    west.awaitState("shop", "synced");
    east.publish("shop", "db.json", "'back'");
    Await.until(
        TIMEOUT, () -> "west follows again", () -> west.item("shop", "db.json").contains("back"));
  }

  @Test
  void onlyBothClustersAdministratorsLetTokensFollow() throws IOException {
    String token = east.createNamespace("till");
    west.createNamespace("till");

    west.grant("till", "'admin','read','reveal','publish','register'", "");
    String owner = "Bearer " + west.createToken("owner", "till");
    east.publish("till", "a.json", "1");
    east.send(
            "PUT",
            "access/roles/reads-till",
            "{'grants':[{'verbs':['read'],'on':'/namespaces/till'}]}")
        .expect(201);
    String application = "Bearer " + east.createToken("application", "reads-till");
    String path = "namespaces/till/bridges/other";
    String item = "namespaces/till/configs/a.json";
    String spec = "{'type':'muster','url':'%s','credential':'%s'".formatted(east.node.uri(), token);
    west.sendAs(owner, "PUT", path, spec + ",'config':{'access':true}}").expect(403);
    west.sendAs(owner, "PUT", path, spec + ",'config':{'labels':true}}").expect(403);
    assertFalse(
        west.sendAs(owner, "PUT", path, spec + ",'config':{}}")
            .expect(201)
            .json()
            .path("config")
            .has("labels"));

    west.follow("till", east, "'credential':'" + token + "','config':{'access':true}").expect(200);
    west.awaitState("till", "synced");
    assertTrue(west.bridge(3, "till", "cut-over other --dry-run").contains("would get 401"));
    west.sendAs(application, "GET", item, "").expect(401);
    east.sendAs("Bearer " + token, "PUT", "namespaces/till/region/superseded", "{'promotion':'x'}")
        .expect(403);

    east.send(
            "PUT",
            "access/roles/till",
            "{'grants':[{'verbs':['read','register','reveal'],'on':'/namespaces/till'},{'verbs':['admin'],'on':'/standby'}]}")
        .expect(200);
    Await.until(
        TIMEOUT,
        () -> "the token is followed",
        () -> west.sendAs(application, "GET", item, "").status() == 200);
    west.sendAs(owner, "PUT", path, spec + ",'config':{}}").expect(403);
    west.sendAs(owner, "PUT", path, spec + "}").expect(403);

    east.send("PUT", "namespaces/alone", "{}").expect(201);
    east.publish("alone", "a.json", "1");
    String gap = "Gap: namespace alone";
    assertTrue(west.bridge(3, "till", "cut-over other").contains(gap));
    assertTrue(west.send("GET", path, "").json().has("config"), "nothing was cut over");
    assertTrue(west.bridge(0, "till", "cut-over other --anyway").contains(gap));
    Await.until(
        TIMEOUT,
        () -> "east is told",
        () ->
            east.send("GET", "namespaces/till/region/superseded", "")
                .json()
                .path("superseded")
                .asBoolean());
    east.send("PUT", "namespaces/till/configs/a.json", "2").expect(409);
    east.bridge(0, "till", "resume-writes");
    east.publish("till", "a.json", "2");
    Await.until(
        TIMEOUT,
        () -> "the difference",
        () -> west.send("GET", "namespaces/till/bridges/other", "").text().contains("a.json"));
    assertTrue(west.bridge(3, "till", "status other").contains("a.json: Changed there"));
  }

  private static double lagMetricSeconds() throws IOException {
    return HTTP.get(west.node.uri(), "/q/metrics", "Authorization", west.authorization())
        .expect(200)
        .text()
        .lines()
        .filter(line -> line.startsWith("muster_bridge_lag_seconds "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(" "))))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void reportsWhatThePermissionsHideAndDeletesNothing() throws IOException {
    String credential = "'credential':'" + east.createNamespace("bank") + "',";
    west.createNamespace("bank");
    east.publish("bank", "web/a.json", "1");
    east.publish("bank", "web/key.json?secret=true", "1");
    east.publish("bank", "db/a.json", "1");
    west.follow("bank", east, credential + "'config':{'rollout':{'steps':'10'}}").expect(400);
    String spec =
        "{'type':'muster','url':'%s',%s'config':{}}".formatted(east.node.uri(), credential);
    Response preview = west.send("POST", "namespaces/bank/bridges/other/preview", spec).expect(200);
    assertEquals(3, preview.json().path("changes").size());
    west.follow("bank", east, credential + "'config':{}").expect(201);
    west.awaitState("bank", "synced");

    east.grant("bank", "'read'", "/configs/web");
    String error = west.awaitState("bank", "failed").at("/config/error").asText();
    assertTrue(error.contains("permissions"), error);
    west.follow("bank", east, "'config':{'prefixes':['web/a','web/k']}").expect(200);
    JsonNode status = west.awaitState("bank", "incomplete");
    assertEquals("web/key.json", status.at("/config/problems/0/item").asText());
    assertFalse(status.has("lagMillis"));
    assertEquals("1", west.item("bank", "db/a.json"));
    assertEquals("1", west.item("bank", "web/key.json"));

    east.grant("bank", "'read','reveal'", "");
    west.follow("bank", east, credential + "'config':{'rollout':{'steps':'10:1h,100'}}")
        .expect(200);
    east.publish("bank", "web/a.json", "2");
    west.awaitState("bank", "rolling-out");
    west.bridge(3, "bank", "cut-over other");
    west.bridge(0, "bank", "cut-over other --anyway");
  }
}
