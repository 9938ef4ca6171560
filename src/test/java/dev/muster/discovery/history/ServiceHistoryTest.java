package dev.muster.discovery.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.namespace.Namespaces;
import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.ServiceSettings.WeightRule;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ServiceHistoryTest extends HistoryFixture {
  private static final String GOLDEN = "src/test/resources/discovery/service-record.txt";

  @Test
  void saysWhenWhyAndByWhomAnInstanceLeftAndWent() {
    start(1, 2);
    report(1, 1, Health.CRITICAL, "no database");
    advance(1_000);
    report(1, 1, Health.PASSING, "");
    long drainedMillis = world.nowMillis;
    drains.begin(key(1), ANN).join();
    advance(5_000);
    deregister(1);
    crash(2, 2);
    advance(REMOVAL_MILLIS);

    assertEquals(
        List.of(
            "cart-1,cart-2 Registered",
            "cart-1 Stopped serving: critical (no database)",
            "cart-1 Began to serve",
            "cart-1 Stopped serving: drained by ann",
            "cart-1 Removed: deregistered by ann",
            "cart-2 Stopped serving: no heartbeats",
            "cart-2 Removed: its lease or session expired"),
        history());
    assertEquals(drainedMillis, record().entries().get(3).atMillis());
    assertEquals("10.0.0.3:80", record().entries().get(6).instances().get("cart-2"));
    assertNull(store.local().tree().find(CART));
  }

  @Test
  void namesMaintenanceWeightRulesTakeoversAndBridges() {
    start(1, 2);
    new HostMaintenance(store, statusWriter, Runnable::run).by("ann").begin("10.0.0.2", "new disk");
    var rules = List.of(new WeightRule(Selector.parse("id=cart-2"), 0));
    new ServiceSettingsStore(Actor.attributing(store, "ci"))
        .update("shop", "cart", null, old -> old.withWeights(rules))
        .join();
    registry.register(key(1), registration(7), Requester.at("10.0.0.8")).join();
    var copy = Registration.of("10.1.0.1", 80);
    var marked = Copies.writeTo(TreePMap.empty(), "k8s", copy.instance());
    world.commit(List.of(new Change.Put(key(9).path(), copy.encode(), marked)));
    world.commit(List.of(new Change.Delete(key(9).path())));
    advance(1_000);

    assertEquals(
        List.of(
            "cart-1,cart-2 Registered",
            "cart-1 Stopped serving: in maintenance (new disk) by ann",
            "Weights changed by ci",
            "cart-2 Stopped serving: weight 0 by ci",
            "cart-1 Removed: another process took over its ID (10.0.0.8:80)",
            "cart-1 Registered",
            "cart-9 Registered by the bridge k8s",
            "cart-9 Removed: deregistered by the bridge k8s"),
        history());
  }

  @Test
  void tellsACrashedSessionFromOneThatWasClosed() {
    long silent = bind(1, "zookeeper");
    long closed = bind(2, "zookeeper");
    long dropped = bind(3, "nacos");
    advance(2_000);
    running.values().removeAll(List.of(silent, closed, dropped));
    sessions.end(closed).join();
    sessions.end(dropped).join();
    advance(REMOVAL_MILLIS);

    assertEquals(
        List.of(
            "cart-2 Removed: deregistered",
            "cart-3 Removed: its connection closed without a deregistration",
            "cart-1 Removed: its lease or session expired"),
        history().subList(1, 4));
    assertEquals(2, expected());
  }

  private long bind(int number, String protocol) {
    var session = sessions.open(10_000, protocol).join();
    start(
        key(number),
        registration(number)
            .with(new Presence.Bound(session.id(), session.secret()))
            .by(new Registrant(protocol, null, null)));
    return session.id();
  }

  @Test
  void aNewLeaderRecordsWhatItsPredecessorHadNotWrittenAndRepeatsNothing() {
    start(1, 3);
    drains.begin(key(1), ANN).join();
    advance(1_000);
    deregister(1);
    report(2, 2, Health.WARNING, "slow");
    electLeader();
    advance(2_000);
    electLeader();
    advance(2_000);

    assertEquals(
        List.of(
            "cart-1,cart-2,cart-3 Registered",
            "cart-1 Stopped serving: drained by ann",
            "cart-1 Removed: deregistered by ann",
            "cart-2 Stopped serving: warning (slow)"),
        history());
  }

  @Test
  void aNewClusterRecordsWhatPrecedesItsFirstBatchEvenIfThatLeaderIsLost() {
    world.commit(
        List.of(new Change.DeleteSubtree(ServiceRecord.ALL), new Change.Delete(Actor.PATH)));
    start(key(1), registration(1));
    start(key(2), registration(2));
    deregister(1);
    electLeader();
    advance(2_000);

    assertEquals(List.of("cart-1,cart-2 Registered", "cart-1 Removed: deregistered"), history());
    assertEquals(1, expected());
  }

  @Test
  void aNewLeaderRecordsTheChangedRegistrationsThatAffectTraffic() {
    start(1, 2);
    for (int weight = 0; weight < 2; weight++) {
      for (int i = 1; i <= 2; i++) {
        var instance = registration(i).instance().withWeight(i == 1 ? weight : 5 + weight);
        start(key(i), new Registration(instance, Presence.Lease.DEFAULT));
      }
      electLeader();
      advance(2_000);
    }

    assertEquals(
        List.of(
            "cart-1,cart-2 Registered",
            "cart-1 Stopped serving: weight 0",
            "cart-1 Began to serve"),
        history());
  }

  @Test
  void aBatchThatTimesOutIsStoredExactlyOnce() {
    start(1, 1);
    advance(15_000);
    for (var outcome : UnavailableException.Outcome.values()) {
      int before = history().size();
      start(key(2), registration(2));
      deregister(2);
      store.stall();
      advance(1_000);
      store.failStalled(outcome);
      threads.settle();
      store.resume();
      start(key(2), registration(2));
      deregister(2);
      advance(15_000);
      assertEquals(
          4,
          record().entries().stream().skip(before).mapToInt(HistoryEntry::count).sum(),
          outcome::name);
    }
  }

  @Test
  void anIdleServiceCausesNoWrites() {
    start(1, 4);
    crash(1, 1);
    advance(REMOVAL_MILLIS);
    long revision = store.local().revision();
    advance(300_000);
    assertEquals(revision, store.local().revision());
  }

  @Test
  void aFleetsRestartIsAFewEntries() {
    start(1, 1_000);
    for (int i = 1; i <= 1_000; i++) {
      deregister(i);
      start(key(1_000 + i), registration(1_000 + i));
    }
    advance(2_000);

    assertTrue(history().size() <= 4, history()::toString);
    assertEquals(3_000, record().entries().stream().mapToInt(HistoryEntry::count).sum());
    assertTrue(record().entries().stream().noneMatch(HistoryEntry::isComplete));
  }

  @Test
  void aCrashLoopPushesOutNeitherAnEarlierEventNorItsDip() {
    start(1, 5);
    crash(3, 4);
    advance(REMOVAL_MILLIS);
    start(3, 4);
    advance(3_600_000);
    for (int i = 100; i < 400; i++) {
      start(i, i);
      crash(i, i);
      advance(REMOVAL_MILLIS);
    }

    assertTrue(
        history().contains("cart-3,cart-4 Removed: its lease or session expired"),
        history()::toString);
    assertEquals(
        3,
        record().samples().stream()
            .mapToInt(ServiceRecord.ServiceSample::serving)
            .min()
            .orElseThrow());
    assertEquals(
        302,
        record().entries().stream()
            .filter(entry -> entry.cause().equals("expired"))
            .mapToInt(HistoryEntry::count)
            .sum());
    assertTrue(
        ServiceRecord.findNode(store.local(), CART).data().length()
            <= HistoryLimits.SERVICE_BYTES_MAX);
  }

  @Test
  void manyServicesStayWithinTheirPartOfTheStore() {
    long budget = 4 << 20;
    store.submitFromOtherNode(new Command.SetDataBudget(budget));
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 20 * round; i++) {
        var key = new InstanceKey("shop", "job-" + i, "run-" + round);
        registry.register(key, registration(i)).join();
        registry.deregister(key, ANN).join();
      }
      advance(15_000);
      long bytes = store.local().tree().find(ServiceRecord.ALL).subtreeBytes();
      assertTrue(bytes <= budget / HistoryLimits.CAPACITY_DIVISOR, "round " + round + ": " + bytes);
    }
    assertTrue(store.local().tree().find(ServiceRecord.ALL).subtreeNodes() > 100);
  }

  @Test
  void outlivesTheLastInstanceByAWeek() {
    start(1, 1);
    deregister(1);
    advance(2_000);
    world.nowMillis += TimeUnit.DAYS.toMillis(7) - 200_000;
    advance(100_000);
    assertEquals(2, history().size());
    advance(200_000);
    assertEquals(List.of(), history());
  }

  @Test
  void aNewNamespaceDoesNotShowTheHistoryOfADeletedOne() {
    start(1, 1);
    world.commit(
        List.of(
            new Change.DeleteSubtree(NamespaceNodes.services("shop")),
            new Change.DeleteSubtree(NamespaceNodes.configs("shop")),
            new Change.Delete(NamespaceNodes.path("shop"))));
    new Namespaces(store).put("shop", "", new Precondition.None()).join();
    assertEquals(List.of(), history());
    advance(2 * HistoryRecorder.SWEEP_INTERVAL_MILLIS);
    assertEquals(List.of(), history());
    assertNull(store.local().tree().find(ServiceRecord.pathOf(CART)));
  }

  /** Never change the golden file. A later format must still read it. */
  @Test
  void storesAndReadsTheGoldenRecord() throws IOException {
    start(1, 4);
    drains.begin(key(1), ANN).join();
    report(2, 2, Health.CRITICAL, "no \"db\" ü");
    crash(1, 4);
    advance(REMOVAL_MILLIS + HistoryLimits.DEGRADED_AFTER_MILLIS);
    Node stored = ServiceRecord.findNode(store.local(), CART);
    ServiceRecord record = record();
    // The revisions depend on the number of features, and the golden entries are older than theirs.
    String json = stored.data().utf8().replaceAll(",\"revision\":\\d+", "");
    String text = stored.attributes() + "\n" + json.replaceFirst("\\d+", "0") + "\n";

    // The golden record dates the outage from the instances' removal, and not from their crash.
    String golden = Files.readString(Paths.get(GOLDEN));
    assertEquals(golden.replace("lost=1800000034500", "lost=1800000004000"), text);
    assertEquals(
        stored.data(),
        record
            .store(CART, ServiceRecord.Condition.WELL, ServiceRecord.Condition.WELL)
            .get(1)
            .data());
  }
}
