package dev.muster.cli.run;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.cli.CliFixture;
import dev.muster.cli.RunProxy;
import dev.muster.cli.api.ApiClient;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.DnsAndChecks;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the files that {@code muster run} keeps for its program. The profile only moves these slow
 * tests to the extended tier.
 */
@QuarkusTest
@TestProfile(DnsAndChecks.class)
class RunFilesTest extends CliFixture {
  /** Copies its files at the start and on SIGHUP. */
  private static final String PROGRAM =
      """
      cd "$(dirname "$0")"
      load() { cat files/items/live.json files/application.json >next 2>/dev/null; mv next loaded; }
      trap load HUP
      load
      cp files/services/pay.json peers 2>/dev/null
      echo "${POOL:-none}" >up
      while [ -e running ]; do sleep 0.05 & wait $!; done
      rm up
      """;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private CompletableFuture<Run> wrapper = CompletableFuture.completedFuture(null);
  private RunProxy proxy;

  @BeforeEach
  void prepare() throws IOException {
    proxy = new RunProxy(URI.create(url()));
    proxy.isHealthy = () -> Files.exists(directory.resolve("up"));
    put("web.properties", "pool=1");
    put("live.json", "1");
  }

  @AfterEach
  void close() throws IOException {
    stop();
    proxy.close();
  }

  private void put(String item, String content) throws IOException {
    ok("config", "put", item, file("upload", content), "--bake=0s");
  }

  private void register(String id, int weight) {
    given()
        .contentType("application/json")
        .body(
            "{\"address\": \"10.0.0.1\", \"port\": 80, \"ttlSeconds\": 600, \"weight\": "
                + weight
                + "}")
        .put(api("/services/pay/instances/" + id))
        .then()
        .statusCode(201);
  }

  private String[] arguments(String... options) throws IOException {
    String address = "http://127.0.0.1:" + proxy.port();
    return Stream.of(
            Stream.of("run", "--app=web", "--url=" + address, "--health=" + address + "/healthz"),
            Stream.of("--cache-dir=" + directory.resolve("cache")),
            Stream.of("--files=" + directory.resolve("files")),
            Stream.of(options),
            Stream.of("sh", file("program", PROGRAM)))
        .flatMap(words -> words)
        .toArray(String[]::new);
  }

  private void start(String... options) throws IOException {
    file("running", "");
    String[] command = arguments(options);
    wrapper =
        CompletableFuture.supplyAsync(
            () -> run(out, log, command), task -> new Thread(task).start());
    await(true, () -> read("up").endsWith("\n"));
  }

  private void stop() throws IOException {
    Files.deleteIfExists(directory.resolve("running"));
    wrapper.join();
  }

  private String read(String name) throws IOException {
    Path file = directory.resolve(name);
    return Files.exists(file) ? Files.readString(file) : "";
  }

  private List<String> ids(String name) throws IOException {
    return ApiClient.JSON
        .readTree(read(name))
        .valueStream()
        .map(each -> each.path("id").asText())
        .toList();
  }

  private String check() throws IOException {
    return "--check=sh " + file("check", "! grep -q 13 $1") + " {}";
  }

  private void await(Object expected, Callable<?> actual) {
    Await.that("the wrapper")
        .untilAsserted(() -> assertEquals(expected, actual.call(), () -> log.toString(UTF_8)));
  }

  private void awaitResult(String item, String expected) {
    await(List.of(expected), () -> given().get(api("/reports/" + item)).path("reports.result"));
  }

  @Test
  void aSignalledProgramAppliesItemsAndLayersWithoutARestart() throws IOException {
    start("--item=live.json", "--as=flat", "--signal=HUP");
    assertEquals("none\n", read("up"), "The layers are in the file, and give no variables.");
    awaitResult("live.json", "applied");

    put("live.json", "2");
    put("web.properties", "pool=3");

    await("2{\"pool\":\"3\"}", () -> read("loaded").replaceAll("\\s", ""));
    awaitResult("live.json", "applied");
    awaitResult("web.properties", "applied");
    assertEquals("", out.toString(UTF_8), "Standard output is the program's.");
  }

  @Test
  void aFileThatWasOnlyWrittenNeedsARestart() throws IOException {
    start("--item=live.json");
    awaitResult("live.json", "applied");
    put("live.json", "2");
    awaitResult("live.json", "needs-restart");
    assertEquals("2", read("files/items/live.json"));

    stop();
    put("live.json", "3");
    start("--item=live.json");
    assertEquals("3", read("loaded"));
    await(true, () -> given().get(api("/reports/live.json")).asString().contains(":\"applied\""));
  }

  @Test
  void aRejectedCanaryHaltsAndHoldsUpNoDrain() throws IOException {
    register("a", 1);
    register("b", 1);
    register("standby", 0);
    start("--item=live.json", "--service=pay", check());
    assertEquals(List.of("a", "b"), ids("peers"));
    awaitResult("live.json", "applied");
    String client = given().get(api("/reports/live.json")).path("reports[0].client");

    ok("rollout", "start", "live.json", file("bad", "13"), "--clients=" + client);
    await(3, () -> run(new ByteArrayOutputStream(), "rollout", "status", "live.json").exit());
    assertContains("The check of live.json", exits(3, "rollout", "status", "live.json").out());
    assertEquals("1", read("files/items/live.json"));

    ok("drain", "pay", "a");
    assertEquals(List.of("b"), ids("files/services/pay.json"));
    stop();
    ok("drain", "pay", "b", "--wait=0");
  }

  @Test
  void aStartDuringAnOutageHasTheLastFilesAndCatchesUp() throws IOException {
    register("a", 1);
    start("--item=live.json", "--service=pay", check());
    awaitResult("live.json", "applied");
    stop();
    Files.delete(directory.resolve("peers"));
    put("live.json", "2");
    register("b", 1);

    proxy.isDown = true;
    start("--item=live.json", "--service=pay", check());
    assertEquals("1", read("loaded"));
    assertEquals(List.of("a"), ids("peers"));

    proxy.isDown = false;
    await("2", () -> read("files/items/live.json"));
    await(List.of("a", "b"), () -> ids("files/services/pay.json"));
  }

  @Test
  void anUnknownServiceKeepsItsLastInstances() throws IOException {
    ok(arguments("--service=pay"));
    assertEquals("[]", read("peers"));

    file("files/services/pay.json", "[{\"id\": \"a\"}]");
    assertContains("pay is not registered", ok(arguments("--service=pay")).err());
    assertEquals(List.of("a"), ids("peers"));
  }

  @Test
  void theProgramDoesNotStartWithoutItsFiles() throws IOException {
    assertContains("'typo.json' does not exist", exits(1, arguments("--item=typo.json")).err());
    put("live.json", "13");
    assertContains("rejected", exits(1, arguments("--item=live.json", check())).err());
    assertContains("goes together", exits(1, arguments()).err());
    assertContains("--signal", exits(1, arguments("--service=pay", "--signal=KILL")).err());
    assertContains("--check or", exits(1, arguments("--item=live.json", "--restart")).err());
    assertFalse(Files.exists(directory.resolve("loaded")));
  }
}
