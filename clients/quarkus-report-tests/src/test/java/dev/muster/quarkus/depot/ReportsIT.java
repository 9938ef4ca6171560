package dev.muster.quarkus.depot;

import static dev.muster.quarkus.depot.DepotProcess.ITEM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Await;
import dev.muster.client.MusterNode;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the reports of a packaged application with what it does. */
class ReportsIT {
  private static MusterNode node;
  private static DepotProcess depot;
  private static Properties initial;

  /** A change, its report, and the behavior that shows whether the application uses it. */
  record Case(String yaml, String result, String aspect, String changed) {
    String key() {
      return yaml.substring(0, yaml.indexOf(':'));
    }
  }

  static List<Case> cases() {
    return """
    inventory.cron: 0 0 0 1 2 ?                          | needs-restart | inventory | FEBRUARY
    dev.muster.quarkus.depot.Libraries/attempt/Retry/maxRetries: 1 | needs-restart | attempts | 2
    quarkus.rest-client.echo.url: ${self}/echo/b         | needs-restart | echo      | b
    sweep.every: 1h                                      | needs-restart | sweeps    | true
    portable/mp-rest/url: ${self}/echo/b                 | needs-restart | portable  | b
    quarkus.rest-client.silent.read-timeout: 20          | needs-restart | timeout   | 20
    quarkus.stork.stock.load-balancer.type: sticky       | needs-restart | selected  | 1
    quarkus.stork.stock.service-discovery.address-list: 127.0.0.1:1,127.0.0.1:2,127.0.0.1:3 | needs-restart | providers | 3
    quarkus.http.cors.origins: http://a.test,http://b.test | needs-restart | cors      | 200
    quarkus.http.header.Depot.value: b                   | needs-restart | header    | b
    quarkus.datasource.username: clerk                   | needs-restart | user      | CLERK
    quarkus.datasource.jdbc.max-size: 7                  | needs-restart | pool      | 7
    quarkus.datasource.jdbc.url: jdbc:h2:mem:b           | needs-restart | database  | B
    quarkus.cache.caffeine.prices.expire-after-write: 0s | needs-restart | cached    | false
    filter.stamp: 2                                      | needs-restart | stamp     | 2
    fleet.trucks: [{name: bus, seats: 5}]                | needs-restart | trucks    | [bus5]
    zone: Europe/Rome                                    | needs-restart | zone      | Europe/Rome
    rates.us: 2                                          | needs-restart | rates     | 2
    lazy: b                                              | needs-restart | lazy      | b
    busy: b                                              | needs-restart | busy      | b
    live: b                                              | applied       | live      | b
    followed: b                                          | applied       | followed  | b
    filter.tags: [b, c]                                  | applied       | tags      | [b, c]
    admins: [ann]                                        | applied       | admins    | [ann]
    quarkus.log.category."com.acme".level: DEBUG         | applied       | debug     | true
    """
        .lines()
        .map(line -> line.split(" +\\| ", -1))
        .map(cells -> new Case(cells[0], cells[1], cells[2], cells[3]))
        .toList();
  }

  @BeforeAll
  static void start(@TempDir Path data, @TempDir Path directory) throws Exception {
    node = new MusterNode(data).start();
    depot = new DepotProcess(node, "shared", directory);
    assertTrue(depot.restart(node.uri()), depot::log);
    initial = depot.behavior();
    assertEquals(initial, depot.behavior());
    assertEquals("applied", depot.report().get("result"));
  }

  @AfterAll
  static void stop() throws Exception {
    depot.close();
    node.close();
  }

  @AfterEach
  void undo() throws Exception {
    depot.publish("{}");
    assertEquals(initial, depot.behavior());
    depot.operator.awaitReport(ITEM, "applied");
  }

  @Test
  void staticInitializationAndListsHaveMustersValues() {
    assertEquals("1", initial.get("stamp"));
    assertEquals("[van2]", initial.get("trucks"));
    assertEquals("[ann, bo, cy]", initial.get("admins"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aReportSaysAppliedOnlyIfTheBehaviorHasChanged(Case change) throws Exception {
    Map<?, ?> report = depot.publish(change.yaml);
    assertEquals(change.result, report.get("result"), report::toString);
    boolean isApplied = change.result.equals("applied");
    assertEquals(isApplied, change.changed.equals(depot.behavior().get(change.aspect)));
    String key = change.key();
    assertEquals(List.of(), keys(report, "buildKeys"));
    assertEquals(List.of(), keys(report, "unreadKeys"));
    assertEquals(!isApplied, report.get("restartKeys").toString().contains(key), report::toString);
    if (!isApplied && !key.startsWith("quarkus.")) {
      // The reads of the request above must not make the old value pass as applied.
      assertEquals(change.result, depot.publish(change.yaml + "\nother: 1").get("result"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"quarkus.http.port: 1", "Retry/maxRetries: 1"})
  void aValueWithoutAnEffectIsNotApplied(String yaml) throws Exception {
    assertEquals("needs-restart", depot.publish(yaml).get("result"));
    assertEquals(initial, depot.behavior());
  }

  @ParameterizedTest
  @CsvSource({
    "beta, true",
    "quarkus.log.category.low.level, TRACE",
    "quarkus.http.enable-compression, true",
    "quarkus.datasource.db-kind, mysql",
    "quarkus.http.root-path, /api",
    "quarkus.arc.remove-unused-beans, none"
  })
  void aBuildTimeKeyIsReportedAsSuch(String key, String value) throws Exception {
    Map<?, ?> report = depot.publish("'%s': %s".formatted(key, value));
    assertEquals("needs-restart", report.get("result"));
    assertEquals(List.of(key), keys(report, "buildKeys"));
    assertEquals(List.of(key), keys(report, "restartKeys"));
    assertEquals(initial, depot.behavior());
  }

  @ParameterizedTest
  @ValueSource(strings = {"quarkus.http.root-path: /", "quarkus.arc.remove-unused-beans: all"})
  void aBuildTimeKeyWithTheValueOfTheBuildIsApplied(String yaml) {
    assertEquals("applied", depot.publish(yaml).get("result"));
  }

  @ParameterizedTest
  @CsvSource({
    "quarkus.datasource.jdbc.maxsize, quarkus.datasource.jdbc.max-size",
    "quarkus.http.cors.origin, quarkus.http.cors.origins",
    "quarkus.rest-client.echo.readTimeout, quarkus.rest-client.echo.read-timeout",
    "quarkus.datasource.dbkind, quarkus.datasource.db-kind",
    "filter.stmp, filter.stamp"
  })
  void aMisspeltKeyIsNamedWithTheKeyThatIsRead(String key, String similar) throws Exception {
    Map<?, ?> report = depot.publish("'%s': 7".formatted(key));
    assertEquals("applied", report.get("result"));
    assertEquals(List.of(Map.of("key", key, "similar", similar)), keys(report, "unreadKeys"));
    assertEquals(initial, depot.behavior());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{city: Rome, zone: 'Europe/${city}'}",
        "'%dev.colour': red",
        "kafka.bootstrap.servers: a"
      })
  void aKeyForTheNextStartOrAnotherProfileIsNotCalledUnread(String yaml) throws Exception {
    assertEquals(List.of(), keys(depot.publish(yaml), "unreadKeys"));
  }

  @Test
  void aKeyIsUnreadOnlyUntilItsFirstLookup() throws Exception {
    assertEquals(1, keys(depot.publish("seldom: a"), "unreadKeys").size());
    assertEquals("a", depot.lookUp("seldom"));
    Await.until("the key counts as read", () -> keys(depot.report(), "unreadKeys").isEmpty());
    assertEquals("a", depot.lookUp("seldom")); // A single lookup might have kept the value.
  }

  private static List<?> keys(Map<?, ?> report, String field) {
    return report.get(field) instanceof List<?> keys ? keys : List.of();
  }

  @Test
  void anEmptyListReplacesThePackagedOne() throws Exception {
    assertEquals("applied", depot.publish("admins: []").get("result"));
    assertEquals("[]", depot.behavior().get("admins"));
  }

  @Test
  void theConsoleLevelIsLive() throws Exception {
    String line = "Configuration changed: quarkus.log.console.level";
    assertEquals("applied", depot.publish("quarkus.log.console.level: ERROR").get("result"));
    assertFalse(depot.log().contains(line));
    depot.publish("{}");
    assertTrue(depot.log().contains(line));
  }

  @Test
  void theRootLogLevelIsLive() throws Exception {
    assertEquals("applied", depot.publish("quarkus.log.level: error").get("result"));
    assertEquals("false", depot.behavior().get("warn"));
  }

  @Test
  void aKeyIsAppliedOnceItsReaderHasReadItAgain() throws Exception {
    assertEquals("needs-restart", depot.publish("logged: b").get("result"));
    assertEquals("b", depot.behavior().get("logged"));
    depot.operator.awaitReport(ITEM, "applied");
  }

  @Test
  void anOverriddenKeyIsNamedAndHoldsNoRollout() throws Exception {
    awaitPublication("region: us");
    assertEquals("overridden", depot.report().get("result"));
    assertEquals("eu", depot.behavior().get("region"));

    Map<?, ?> next = depot.publish("{region: us, live: b}");
    assertEquals("applied", next.get("result"));
    assertEquals(List.of("region"), next.get("overriddenKeys"));
  }

  @Test
  void aCanaryIsJudgedByItsOwnKeys() throws Exception {
    assertEquals("needs-restart", depot.publish("zone: Europe/Rome").get("result"));
    awaitPublication("{zone: Europe/Rome, live: b}");
    assertEquals(List.of("zone"), depot.report().get("restartKeys"));
  }

  private static void awaitPublication(String yaml) throws InterruptedException {
    depot.operator.trial(ITEM, yaml);
    Await.until(
        "the change is published",
        () -> !depot.operator.get("/reports/" + ITEM).containsKey("ofRollout"));
  }

  @Test
  void aCronWithFiveFieldsIsNotPublished() throws Exception {
    depot.operator.trial(ITEM, "inventory.cron: 0 0 1 2 *");
    assertEquals(List.of("inventory.cron"), depot.report().get("restartKeys"));
    Await.until(
        "the rollout asks for a restart",
        () -> String.valueOf(depot.operator.rollout(ITEM).get("why")).startsWith("Restart"));
    depot.operator.abort(ITEM);
    assertEquals("applied", depot.report().get("result"));
  }

  @Test
  void aWithdrawnValueNeedsARestartOnlyIfTheProcessHasUsedIt(@TempDir Path directory)
      throws Exception {
    try (var own = new DepotProcess(node, "withdrawn", directory)) {
      own.operator.canary(
          ITEM,
          """
          zone: Europe/Rome
          sweep.every: 1h
          quarkus.datasource.jdbc: {max-size: 7, minsize: 2}
          quarkus.http.enable-compression: true
          quarkus.arc.remove-unused-beans: none
          """);
      assertTrue(own.restart(node.uri()), own::log);
      Map<?, ?> report = own.report();
      assertEquals(
          List.of("quarkus.arc.remove-unused-beans", "quarkus.http.enable-compression"),
          keys(report, "buildKeys"));
      assertEquals(keys(report, "buildKeys"), keys(report, "restartKeys"));
      var unread =
          List.of(
              Map.of(
                  "key",
                  "quarkus.datasource.jdbc.minsize",
                  "similar",
                  "quarkus.datasource.jdbc.min-size"));
      Await.until(
          "only the misspelt key is unread", () -> keys(own.report(), "unreadKeys").equals(unread));

      own.operator.abort(ITEM);
      report = own.report();
      assertEquals("needs-restart", report.get("result"));
      assertEquals(
          List.of("quarkus.datasource.jdbc.max-size", "sweep.every", "zone"),
          keys(report, "restartKeys"));
      assertEquals(List.of(), keys(report, "buildKeys"));
      assertEquals("7", own.behavior().get("pool"));
    }
  }

  /** The first value fails static initialization, and the second an observer of the start. */
  @ParameterizedTest
  @CsvSource({"filter.stamp, NumberFormatException", "zone, ZoneRulesException"})
  void aFailedStartIsReportedWithoutTheValue(String key, String cause, @TempDir Path directory)
      throws Exception {
    try (var own = new DepotProcess(node, key.replace('.', '-'), directory)) {
      own.operator.put(ITEM, key + ": hunter2");
      assertFalse(own.restart(node.uri()), own::log);
      assertEquals("failed", own.report().get("result"));
      assertEquals("The application failed to start: " + cause, own.report().get("failure"));
    }
  }

  @Test
  void aStartThatFailsWithoutMusterAppNamesTheSetting(@TempDir Path directory) throws Exception {
    try (var own = new DepotProcess(node, "unnamed", directory)) {
      assertFalse(own.restart(node.uri(), "unnamed"), own::log);
      assertTrue(own.log().contains("Set muster.app=muster-quarkus-report-tests"), own::log);
    }
  }

  @Test
  void aRestartAppliesEveryKeyAndFallsBackOnValuesThatHaveStarted(@TempDir Path directory)
      throws Exception {
    URI away = URI.create("http://127.0.0.1:" + MusterNode.freePort());
    String all = cases().stream().map(Case::yaml).collect(Collectors.joining("\n"));
    try (var own = new DepotProcess(node, "restarts", directory)) {
      own.operator.put(ITEM, all);
      assertTrue(own.restart(node.uri()), own::log);
      assertEquals("applied", own.report().get("result"));
      Properties behavior = own.behavior();
      cases().forEach(each -> assertEquals(each.changed, behavior.get(each.aspect), each.yaml));

      for (Case withdrawn : cases()) {
        Map<?, ?> report = own.publish(all.replace(withdrawn.yaml, ""));
        boolean isKept = withdrawn.changed.equals(own.behavior().get(withdrawn.aspect));
        assertEquals(isKept ? "needs-restart" : "applied", report.get("result"), withdrawn.yaml);
      }
      assertEquals("applied", own.publish(all).get("result"));

      String bad = all.replace("Rome", "Pariss").replace("live: b", "live: c");
      assertEquals("needs-restart", own.publish(bad).get("result"));
      assertFalse(own.restart(away), own::log);
      assertTrue(own.restart(away), own::log);
      assertEquals("Europe/Rome", own.behavior().get("zone"));
      Await.until("the newer live value is back", () -> own.behavior().get("live").equals("c"));
    }
  }

  @Test
  void aFilterThatGotARejectedValueIsNamedAtStartup(@TempDir Path directory) throws Exception {
    try (var own = new DepotProcess(node, "late", directory)) {
      own.operator.canary(ITEM, "{filter.stamp: 2, quarkus.http.idle-timeout: banana}");
      assertTrue(own.restart(node.uri()), own::log);
      assertTrue(own.log().contains("filter.stamp. Restart the application"), own::log);
      own.operator.awaitReport("application.yaml", "needs-restart");
    }
  }
}
