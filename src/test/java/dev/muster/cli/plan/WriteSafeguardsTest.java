package dev.muster.cli.plan;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cli.CliFixture;
import dev.muster.cli.output.Terminal;
import dev.muster.cluster.Await;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import jakarta.inject.Inject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lost keys, required canaries, and what is left of an aborted change. */
@QuarkusTest
class WriteSafeguardsTest extends CliFixture {
  private static final String TILL = "url: /pay\npool: 2\nhosts: [a, b]\n";
  private static final String LOSE = "Running processes of 'till' with profile prod lose ";

  @Inject ReplicatedStore store;
  private String emptyRevision;

  @BeforeEach
  void startTheApplication() {
    attached = new Terminal.Attached(false, false);
    emptyRevision = Long.toString(store.local().revision());
    put("application.yml", "pool: 1");
    put("till.yml", TILL);
    put("till-dev.yml", "debug: true");
    start("till@1", "/effective/till?profile=prod");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "till.yml | {ulr: /pay, hosts: [a]} | the key url.",
        "till.yml | '' | the keys hosts[0], url.",
        "till.yml | {url: /other, hosts: [b]} |",
        "application.yml | '' |",
        "till-dev.yml | '' |"
      })
  void aPlanAndAWriteNameOnlyWhatARunningProfileLoses(String item, String text, String lost) {
    List<String> expected = lost == null ? List.of() : List.of(LOSE + lost);
    assertEquals(
        expected,
        warnings(propose("?dryRun=true&allow=empty", Map.of("item", item, "content", text))));
    assertEquals(expected, warnings(put(item + "?allow=empty", text)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "till.yml | url: &Tr0ub4;hosts: [a] | get an empty value for the key url.",
        "till.yml | url: #1 | lose the key hosts[0], and get an empty value for the key url.",
        "till.yml | url: /pay;hosts: | lose the key hosts[0].",
        "application.yml | pool: 1;password: &Tr0ub4 | get an empty value for the key password.",
        "till-prod.yml | url: &Tr0ub4 | get an empty value for the key url.",
        "till-prod.yml | prefix: \"\" |",
        "application.yml | pool: &overridden |",
        "till-dev.yml | debug: &Tr0ub4 |",
        "till.yml | hosts: [a];---;spring.config.activate.on-profile: prd;url: /pay"
            + " | lose the key url. In till.yml, url now requires profile prd.",
        "till.yml | hosts: [a];\"%prd.url\": /pay"
            + " | lose the key url. In till.yml, url now requires profile prd."
      })
  void aPlanAndAWriteNameEmptyValuesAndMisspeltProfiles(String item, String lines, String effect) {
    String text = lines.replace(';', '\n');
    List<String> expected =
        effect == null
            ? List.of()
            : List.of("Running processes of 'till' with profile prod " + effect);
    assertEquals(
        expected, warnings(propose("?dryRun=true", Map.of("item", item, "content", text))));
    assertEquals(expected, warnings(put(item, text)));
  }

  @Test
  void aPlanLeavesOutTheInstancesThatRunOtherProfiles() throws IOException {
    start("till@2", "/effective/till?profile=dev");
    for (int i = 1; i <= 3; i++) {
      given()
          .contentType("application/json")
          .body(
              Map.of(
                  "address",
                  "127.0.0.1",
                  "port",
                  i,
                  "metadata",
                  Map.of("muster.client", "till@" + i)))
          .put(api("/services/till/instances/t" + i))
          .then()
          .statusCode(201);
    }
    file("till-dev.yml", "debug: false");
    assertContains(
        "2 instances: t2 (127.0.0.1), t3 (127.0.0.1)",
        ok("apply", directory.toString(), "--dry-run").out());
  }

  @Test
  void aParentProfileCountsUnlessAProcessRunsWithoutIt() {
    put(
        "till.properties",
        "%edge.quarkus.config.profile.parent=dev\n%prod.quarkus.config.profile.parent=dev");
    assertContains("debug=true", ok("app", "config", "till", "--profile", "edge").out());
    Await.until(
        "the read is indexed",
        () -> !ok("app", "config", "till", "--profile", "prod").out().contains("debug"));
  }

  @Test
  void aFirstImportFitsAScreenButShowsTheValuesThatItOverrides() throws IOException {
    String keys =
        IntStream.range(0, 25).mapToObj("key%d=1\n"::formatted).collect(Collectors.joining());
    for (int i = 0; i < 7; i++) {
      file("app" + i + ".properties", keys + "%dev.a=1\n%test.a=2\n%prod.a=3\n");
    }
    file("till-prod.yml", "url: /other");
    for (Run run :
        List.of(
            ok("apply", directory.toString(), "--dry-run"), ok("apply", directory.toString()))) {
      assertTrue(run.out().lines().count() <= 24, run::out);
      assertContains(
          "Affects app6 (profiles default, dev, prod, test): 25 to 26 keys\n", run.out());
      assertContains("url: \"/pay\" -> \"/other\"", run.out());
    }
  }

  @Test
  void aCanaryAndADeletionNameTheKeys() throws IOException {
    assertContains(
        LOSE,
        ok("rollout", "start", "till.yml", file("a", "b: 1"), "--percent", "5", "--json").err());
    ok("rollout", "abort", "till.yml");
    assertEquals(List.of(), warnings(given().delete(api("/configs/application.yml"))));
    assertEquals(
        List.of(LOSE + "the keys hosts[0], pool, url."),
        warnings(given().delete(api("/configs/till.yml?allow=drop"))));
  }

  @Test
  void theReadersOfSingleItemsLoseKeysOrEverything() {
    put("rules.json", "{\"a\": 1}");
    put("site.txt", "hello");
    start("one", "/configs/rules.json");
    start("two", "/configs/site.txt");
    assertEquals(
        List.of("Running processes lose the key a."), warnings(put("rules.json", "{\"b\": 1}")));
    assertEquals(List.of(), warnings(put("site.txt", "bye")));
    assertEquals(
        List.of("Running processes lose all of site.txt."),
        warnings(put("site.txt?allow=empty", "")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config put till.yml DIR/till.yml",
        "apply DIR",
        "rollback --app till --to EMPTY",
        "rollout start till.yml DIR/till.yml --percent 5"
      })
  void aTerminalNamesTheKeysInTimeToCancel(String line) throws Exception {
    attached = new Terminal.Attached(false, true);
    file("till.yml", "other: 1");
    var err = new ByteArrayOutputStream();
    var command =
        new Thread(() ->
            run(
                new ByteArrayOutputStream(),
                err,
                line.replace("EMPTY", emptyRevision)
                    .replace("DIR", directory.toString())
                    .split(" ")));
    command.start();
    Await.until("the pause", () -> err.toString(UTF_8).contains("Ctrl+C"));
    command.interrupt();
    command.join();
    assertContains(LOSE, err.toString(UTF_8));
    assertEquals(TILL, published());
  }

  @Test
  void aRollbackThatOnlyRemovesKeysDoesNotPause() {
    attached = new Terminal.Attached(false, true);
    String good = Long.toString(store.local().revision());
    put("till.yml", TILL + "ulr: 1");
    String notes = ok("rollback", "--app", "till", "--to", good).err();
    assertContains(LOSE + "the key ulr.", notes);
    assertFalse(notes.contains("Ctrl+C"), notes);
  }

  @Test
  void aRollbackThatWentTooFarSaysHowToUndoIt() {
    Run rollback = ok("rollback", "--app", "till", "--to", emptyRevision);
    assertContains("3 deleted", rollback.out());
    String point = rollback.err().replaceFirst("(?s).*again with --to (\\d+).*", "$1");
    assertContains("3 created", ok("rollback", "--app", "till", "--to", point).out());
    assertEquals(TILL, published());
  }

  @Test
  void aSecondRolloutSaysThatItReplacesTheFirst() throws IOException {
    String[] start = {"rollout", "start", "till.yml", file("a", TILL + "b: 1"), "--percent", "5"};
    assertEquals(usedNamespace(), ok(start).err());
    assertContains("replaces an unfinished rollout", ok(start).err());
  }

  @Test
  void aRequiredCanaryRefusesDirectWritesAndTheCliTakesIt() throws IOException {
    requireCanary();
    for (Response refused :
        List.of(
            put("till.yml", "a: 1"),
            put("till-prod.yml", "a: 1"),
            given().delete(api("/configs/till.yml")),
            given().delete(api("/properties/till.yml?key=url")),
            given()
                .contentType("application/json")
                .body("[{\"key\": \"till.yml\", \"value\": \"YTogMQ==\"}]")
                .post(api("/import?review=never")))) {
      assertEquals("canary-needed", refused.path("code"), refused::asString);
    }
    assertEquals(
        409, given().body("a: 1").put("/ns/" + namespace + "/v1/kv/till.yml").statusCode());
    assertContains(
        "is rolling out", ok("config", "put", "till.yml", file("a", TILL + "b: 1")).out());
    assertContains("10:5m,100", ok("rollout", "status", "till.yml").out());
    assertEquals(TILL, published());
  }

  @ParameterizedTest
  @ValueSource(strings = {"--steps=none", "--bake=0s"})
  void aKillSwitchAndItsRollbackGoAtOnce(String option) throws IOException {
    requireCanary();
    ok("config", "put", "till.yml", file("a", TILL + "b: 1"), option);
    assertEquals(TILL + "b: 1", published());
    assertContains(
        "\"steps\":\"none\"",
        given()
            .get("/api/v1/audit?subject=namespaces/" + namespace + "/configs/till.yml")
            .asString());
    ok("config", "rollback", "till.yml", "1");
    assertEquals(TILL, published());
  }

  @Test
  void aFixWithoutStepsEndsTheRolloutOfABadValue() throws IOException {
    requireCanary();
    ok("config", "put", "till.yml", file("a", TILL + "b: 0"));
    String fix = file("a", TILL + "b: 1");
    assertContains("--steps none", exits(1, "config", "put", "till.yml", fix).err());

    assertContains(
        "aborts the rollout", ok("config", "put", "till.yml", fix, "--steps", "none").err());
    assertEquals(TILL + "b: 1", published());
    assertEquals(404, given().get(api("/rollouts/till.yml")).statusCode());
  }

  @Test
  void whatNoProcessGetsNeedsNoCanary() {
    requireCanary();
    assertEquals(201, put("gate.yml", "a: 1").statusCode());
    assertEquals(200, put("till.yml", TILL).statusCode());
    assertEquals(200, put("till.yml?owner=ann", TILL).statusCode());
  }

  @Test
  void theSettingNeedsStepsAndStaysUntilItIsTurnedOff() {
    exits(1, "namespace", "set", namespace, "--require-canary");
    requireCanary();
    exits(1, "namespace", "set", namespace, "--steps", "none");
    ok("namespace", "set", namespace, "--bake", "1m");
    assertEquals(409, put("till.yml", "a: 1").statusCode());
    ok("namespace", "set", namespace, "--no-require-canary");
    assertEquals(200, put("till.yml", "a: 1").statusCode());
  }

  @Test
  void reviewersSeeThatARequestHasNoBakeTime() {
    var rollout = Map.of("steps", "10:5m,100", "bake", "1h");
    propose("?bake=0s", Map.of("item", "till.yml", "content", "a: 1", "rollout", rollout));
    Response request = given().get(api("/change-requests/1"));
    assertEquals("0s", request.path("request.bake"));
    assertEquals("0s", request.path("changes[0].rollout.bake"));
  }

  @Test
  void aHaltIsNamedAndAnAbortKeepsItsDiffUntilAPurge() throws IOException {
    ok("rollout", "start", "till.yml", file("a", TILL + "tried: 1\n"), "--percent", "5");
    given().post(api("/rollouts/till.yml?state=halted&message=slow")).then().statusCode(200);
    assertContains("status: halted", exits(3, "app", "status", "till").out());
    assertEquals("rolling-out", given().get(api("/applications/till")).path("status"));
    ok("rollout", "abort", "till.yml");
    assertContains("aborted. slow", exits(3, "app", "status", "till").out());
    assertContains("+tried: 1", ok("changes", "--diff", "--limit", "1").out());

    given().delete(api("/history/till.yml")).then().statusCode(200);
    assertContains("no longer retained", ok("changes", "--diff", "--limit", "1").out());
  }

  @Test
  void aLargeAbortedChangeSaysWhyItHasNoDiff() throws IOException {
    ok("rollout", "start", "till.yml", file("a", "a: " + "x".repeat(10_000)), "--percent", "5");
    ok("rollout", "abort", "till.yml");
    assertContains("too large", ok("changes", "--diff", "--limit", "1").out());
  }

  @Test
  void theStatusHasTheFiguresOfEachProcess() {
    given()
        .header("Muster-Client", "till@1")
        .header(
            "Muster-Requests", namespace + " a1 1000,9,0,0,0,0,0,0,0,0 6000,53,41,2,0,0,0,0,0,0")
        .header("Muster-Sources", "log:a.Advice=1,70 call:stock=0/9,7/20")
        .get(api("/effective/till?profile=prod"))
        .then()
        .statusCode(200);
    Await.that("the counts are shown")
        .untilAsserted(() ->
            assertContains(
                "till@1 5 s 44 41 2",
                exits(3, "app", "status", "till").out().replaceAll(" +", " ")));
    String status = exits(3, "app", "status", "till").out().replaceAll(" +", " ");
    assertContains("till@1 a.Advice 69 logged", status);
    assertContains("till@1 stock 7 of 11 calls", status);
  }

  private void start(String client, String target) {
    given().header("Muster-Client", client).get(api(target)).then().statusCode(200);
    Await.until(
        "the process is recorded",
        () -> ProcessRecord.nodesOf(store.local(), namespace, client).findAny().isPresent());
  }

  private void requireCanary() {
    ok("namespace", "set", namespace, "--steps", "10:5m,100", "--require-canary");
  }

  private String published() {
    return ok("config", "get", "till.yml").out();
  }

  private Response put(String target, String text) {
    return given()
        .contentType("application/octet-stream")
        .body(text.getBytes(UTF_8))
        .put(api("/configs/" + target));
  }

  private Response propose(String query, Map<String, Object> change) {
    return given()
        .contentType("application/json")
        .body(Map.of("changes", List.of(change)))
        .post(api("/change-requests" + query));
  }

  private static List<String> warnings(Response response) {
    assertTrue(List.of(200, 201).contains(response.statusCode()), response::asString);
    return Objects.requireNonNullElse(response.path("warnings"), List.of());
  }
}
