package dev.muster.cli.wait;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.lessThan;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cli.CliFixture;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.config.secret.TestMasterKeys;
import io.restassured.RestAssured;
import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bake times, as the command line and the clients of a running server see them. */
@Tag("extended")
class BakeCommandsIT extends CliFixture {
  private static final String ITEM = "web.yaml";

  @TempDir private static Path home;
  private static MusterProcess node;

  private String changed;

  @BeforeAll
  static void start() {
    node = new MusterProcess("n1", home.resolve("data"), home);
    node.set("muster.outbound.allow", "127.0.0.1/32")
        .set("muster.secrets.keys", TestMasterKeys.text("test"))
        .start()
        .awaitReady();
    RestAssured.port = node.httpPort();
  }

  @AfterAll
  static void stop() {
    RestAssured.port = RestAssured.UNDEFINED_PORT;
    node.close();
  }

  @BeforeEach
  void publish() throws IOException {
    ok("config", "put", ITEM, file("first.yaml", "pool: small\n"));
    file("files/web.yaml", "pool: large\n");
    changed = directory.resolve("files/web.yaml").toString();
    put("", Map.of("rollout", Map.of("bake", "10m")));
  }

  private void put(String path, Map<String, ?> body) {
    given()
        .contentType("application/json")
        .body(body)
        .put(api(path))
        .then()
        .statusCode(lessThan(300));
  }

  private ValidatableResponse timeline() {
    return given().get(api("/changes")).then();
  }

  private String newestRevision() {
    return timeline().extract().jsonPath().getString("changes[0].revision");
  }

  private String read(String client, String path) {
    return given().header("Muster-Client", client).get(api(path)).asString();
  }

  private void startProcess() {
    read("web@1", "/effective/web");
    Await.that("the process is recorded")
        .untilAsserted(
            () -> given().get(api("/applications/web")).then().body("counts.total", equalTo(1)));
  }

  private void report(Map<String, String> result) {
    given()
        .header("Muster-Client", "web@1")
        .queryParam("revision", newestRevision())
        .queryParams(result)
        .put(api("/reports/" + ITEM))
        .then()
        .statusCode(lessThan(300));
  }

  @Test
  void everyKindOfWriteCanDeclineTheBakeTime() {
    String files = directory.resolve("files").toString();
    ok("config", "put", ITEM, changed, "--bake", "0s", "--wait-bake");
    ok("config", "delete", ITEM, "--bake", "0s");
    ok("apply", files, "--bake", "0s", "--wait-bake", "--timeout", "60");
    ok(
        "rollout",
        "start",
        ITEM,
        changed,
        "--steps",
        "10:1h,100",
        "--bake",
        "0s",
        "--retest",
        "false");
    given().get(api("/rollouts/" + ITEM)).then().body("rollout.retest", equalTo(false));
    ok("rollout", "promote", ITEM);
    ok("config", "delete", ITEM, "--review", "--bake", "0s");
    ok("request", "publish", "1", "--wait-bake", "--timeout", "60");
    timeline().body("changes.size()", equalTo(6)).body("changes.find { it.bake }", nullValue());

    assertContains("bake", exits(1, "config", "put", ITEM, changed, "--bake", "5m").err());
    assertContains("baking", exits(3, "apply", files, "--wait-bake", "--timeout", "1").err());
  }

  @Test
  void theWaitEndsWhenTheBakeTimeHasPassed() {
    assertContains("passed", bakeWithReport(0, Map.of()).err());
  }

  /** Waits through a short bake time, in which one process reports a result. */
  private Run bakeWithReport(int exit, Map<String, String> result) {
    // A bake time that ends during a pause of the machine is rightly "unverified".
    put("", Map.of("rollout", Map.of("bake", "12s")));
    startProcess();
    var waiting =
        CompletableFuture.supplyAsync(
            () -> exits(exit, "config", "put", ITEM, changed, "--wait-bake"),
            task -> new Thread(task).start());
    Await.until("the change is published", () -> read("web@1", "/effective/web").contains("large"));
    report(result);
    return waiting.orTimeout(60, TimeUnit.SECONDS).join();
  }

  @Test
  void theWaitExitsWith3IfNoProcessHasRestarted() {
    String notes = bakeWithReport(3, Map.of("restart", "true")).err();
    assertContains("Revision " + newestRevision() + " is published. Bake time: ended.", notes);
    assertContains("No process of web has used the change", notes);
  }

  @Test
  void theWaitExitsWith3AfterARollback() {
    startProcess();
    var waiting =
        CompletableFuture.supplyAsync(
            () -> exits(3, "config", "put", ITEM, changed, "--wait-bake"),
            task -> new Thread(task).start());
    Await.until("the change is published", () -> read("web@1", "/effective/web").contains("large"));
    report(Map.of("failed", "too large"));

    assertContains("web@1 rejected it", waiting.orTimeout(60, TimeUnit.SECONDS).join().err());
    assertContains("web@1 rejected it", ok("changes").err());
  }

  @Test
  void oneProcessGetsThePreviousValueUntilAnOperatorEndsTheBakeTime() throws IOException {
    HttpServer prometheus =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    // Each answer is much worse than the last, so it does not matter whether the leader is in time
    // to measure a baseline.
    var errors = new AtomicLong(1);
    prometheus.createContext(
        "/",
        exchange -> {
          var headers = exchange.getRequestHeaders();
          boolean isAllowed =
              "Bearer s3cret".equals(headers.getFirst("Authorization"))
                  && "shop".equals(headers.getFirst("X-Scope-OrgID"));
          byte[] body =
              "{\"data\":{\"resultType\":\"scalar\",\"result\":[1,\"%d\"]}}"
                  .formatted(errors.updateAndGet(last -> 10 * last))
                  .getBytes(UTF_8);
          exchange.sendResponseHeaders(isAllowed ? 200 : 401, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    prometheus.start();
    try {
      String url = "http://127.0.0.1:" + prometheus.getAddress().getPort();
      put("/prometheus", Map.of("url", url, "credential", "s3cret", "tenant", "shop"));
      given()
          .get(api("/prometheus"))
          .then()
          .body("hasCredential", equalTo(true))
          .body(not(containsString("s3cret")));
      put(
          "",
          Map.of(
              "rollout",
              Map.of("bake", "16s", "metric", Map.of("url", url, "query", "errors", "max", 0))));
      startProcess();
      ok("config", "put", ITEM, changed);
      report(Map.of());
      Await.that("the change is taken away")
          .until(() -> read("web@1", "/effective/web").contains("small"));
    } finally {
      prometheus.stop(0);
    }
    assertContains("small", read("web@1", "/configs/" + ITEM));
    assertContains("large", read("web@2", "/effective/web"));

    ok("rollout", "end-bake", newestRevision());
    assertContains("large", read("web@1", "/effective/web"));
    timeline().body("changes[0].bake.state", equalTo("ended"));
    assertContains("not in a bake time", exits(1, "rollout", "end-bake", newestRevision()).err());
    given().delete(api("/prometheus")).then().statusCode(200);
    given().get(api("/prometheus")).then().statusCode(404);
  }
}
