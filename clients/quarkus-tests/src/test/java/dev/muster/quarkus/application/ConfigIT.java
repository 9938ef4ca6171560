package dev.muster.quarkus.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.Await;
import dev.muster.client.CountedSources;
import dev.muster.client.CountingContract;
import dev.muster.client.Operator;
import dev.muster.client.SourceCounter;
import dev.muster.quarkus.Connection;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests validation, reports and change events in a Quarkus application with the default client
 * name.
 */
@QuarkusTest
@QuarkusTestResource(value = RealNode.class, restrictToAnnotatedClass = true)
class ConfigIT {
  private static final String ITEM = "checkout/application-test.yaml";

  @Inject Shop shop;
  @Inject Warehouse warehouse;
  @Inject Warehouse.Archive archive;
  @Inject Endpoints endpoints;

  @TestHTTPResource("/ok")
  URI ok;

  private Operator operator;

  @BeforeEach
  void reset() throws Exception {
    operator = new Operator(ConfigProvider.getConfig().getValue("muster.url", URI.class), "shop");
    publish("{}");
    warehouse.events.clear();
  }

  private void publish(String yaml) throws InterruptedException {
    operator.put(ITEM, yaml).awaitReport(ITEM, "applied");
  }

  private void expectHalt(String item, String expected) throws InterruptedException {
    String reason = operator.awaitHalt(item);
    assertTrue(reason.contains(expected), reason);
    assertFalse(reason.contains("banana"), reason);
  }

  @Test
  void countsItsRequestsWithoutARegistration() throws Exception {
    publish("shop.retries: 8"); // Earlier changes are over, during which nothing is counted.
    var connection = Connection.from(ConfigProvider.getConfig()).orElseThrow();
    var counts = new CountingContract(connection.client(), ok.toString());
    counts.assertIgnored("ok", "kube-probe/1.33");
    counts.assertIgnored("q/health/live", "curl");
    counts.assertIgnored("ready", "curl");
    counts.assertCounted("missing", 404);
    counts.assertCounted("throw", 500);
    counts.assertCounted("reroute", 500);
    counts.assertHiddenFailure("hidden");
    counts.assertOnlyTheWaitForAResponseIsSlow(() -> endpoints.released.complete("last"));
  }

  @Test
  void countsItsLoggedErrors() throws Exception {
    publish("quarkus.log.category.kafka.level: 'OFF'");
    SourceCounter counter =
        Connection.from(ConfigProvider.getConfig())
            .orElseThrow()
            .client()
            .requestCounter()
            .sources();
    CountedSources.await(counter, "off:kafka=1");
    System.getLogger("shop.Job").log(System.Logger.Level.ERROR, "expected");
    CountedSources.await(counter, "log:shop.Job=1");
  }

  @Test
  void startedOnStableValuesDuringABadCanary() throws Exception {
    assertEquals(4, warehouse.pool.size());
    assertEquals(List.of(1, 2), warehouse.pool.ports().orElseThrow());
    assertEquals(2, warehouse.floors);
    expectHalt(
        "application.yaml",
        "pool.size is invalid for its config mapping; stock.floors is not a valid int");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop.retries: banana                 | shop.retries is not a valid Integer
          {shop.retries: "${x}", x: banana}    | shop.retries is not a valid Integer
          shop.greeting: ${banana}             | shop.greeting is missing
          stock.timeout: banana                | stock.timeout is not a valid Duration
          stock.shelves: [1, banana]           | stock.shelves is not a valid Optional<Set<Integer>>
          stock.limits: {eu: banana}           | stock.limits is not a valid Map<String, Integer>
          stock.label-width: banana            | stock.label-width is not a valid int
          pool.size: ${banana}                 | pool.size is invalid
          pool.sise: banana                    | pool.sise is unknown
          pool.replicas.a.host: banana         | pool.replicas.a.port is required
          mail.port: banana                    | mail.port is invalid
          relay.port: banana                   | relay.port is invalid
          quarkus.http.idle-timeout: banana    | quarkus.http.idle-timeout is invalid
          """)
  void aBadCanaryIsHaltedAndNeverApplied(String yaml, String reason) throws Exception {
    operator.canary(ITEM, yaml);
    expectHalt(ITEM, reason);
    assertEquals(3, shop.retries());
    assertEquals(List.of(), warehouse.events);
  }

  @Test
  void aKeyThatAProviderReadsCannotBeRemoved() throws Exception {
    operator.canary("application.properties", "other=1");
    expectHalt("application.properties", "stock.timeout is missing");
    assertEquals(Duration.ofSeconds(5), warehouse.timeout.get());
  }

  @Test
  void aGoodCanaryIsAppliedUntilItIsAborted() throws Exception {
    assertEquals("hello", shop.greeting());
    operator.canary(ITEM, "shop: {retries: 5, greeting: bye}");
    Await.until("the event", () -> warehouse.events.size() == 1);
    assertEquals(
        Set.of("shop.retries", "shop.greeting", "shop.banner"),
        warehouse.events.get(0).changedKeys());
    assertEquals(5, shop.retries());
    assertEquals("hello", shop.greeting(), "a plain field is injected once");

    operator.abort(ITEM);
    Await.until("the second event", () -> warehouse.events.size() == 2);
    assertEquals(3, shop.retries());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pool.size: 200                              | needs-restart
          pool.ports: [3]                             | needs-restart
          pool.replicas.a: {host: h, port: 1}         | needs-restart
          pool.tags.a.b: c                            | needs-restart
          relay.port: 26                              | needs-restart
          stock.floors: 3                             | needs-restart
          stock.shelves: [1, 2]                       | needs-restart
          quarkus.log.category."io.acme".level: DEBUG | applied
          quarkus.http.root-path: /shop               | needs-restart
          quarkus.application.name: other             | needs-restart
          quarkus.http.root-path: /                   | applied
          pool.size: 4                                | applied
          shop.retries: 9                             | applied
          order.limit: 9                              | applied
          """)
  void aValueIsReportedAsAppliedOnlyIfItIsInUse(String yaml, String result) throws Exception {
    operator.put(ITEM, yaml).awaitReport(ITEM, result);
    assertEquals(4, warehouse.pool.size());
    publish("{}");
  }

  @Test
  void aBuildTimeSettingIsNotAppliedEvenAtStartup() throws Exception {
    operator.awaitReport("checkout.properties", "needs-restart");
  }

  @Test
  void aPlainFieldNeedsARestartOnceItsBeanExists() throws Exception {
    publish("archive.days: 2");
    assertEquals(2, archive.days());
    operator.put(ITEM, "archive.days: 3").awaitReport(ITEM, "needs-restart");
    // The other tests start from an empty item.
    operator.put("checkout.yaml", "archive.days: 2");
    publish("{}");
  }

  @Test
  void listsAndMapsAreLive() throws Exception {
    publish("stock: {hosts: [a, 'b,c', d], limits: {'[us.east]': 1, '[asia]': 2}}");
    assertEquals(List.of("a", "b,c", "d"), warehouse.hosts.get());
    assertEquals(List.of("a", "b,c", "d"), List.of(warehouse.hostArray.get()));
    assertEquals(Map.of("us.east", 1, "asia", 2, "eu", 9), warehouse.limits.get());

    publish("stock.hosts: [e]");
    assertEquals(List.of("e"), warehouse.hosts.get());
    assertEquals(Map.of("eu", 9), warehouse.limits.get());
  }

  @Test
  void reportsDoNotDiscloseIncludedSecrets() throws Exception {
    operator.put("db.properties?secret=true", "db.password=banana\npool.banana");
    operator.canary(ITEM, "{muster.include: db.properties, pool.size: '${db.password}'}");
    expectHalt(ITEM, "A key in a secret item is unknown");
  }
}
