package dev.muster.bridge.engine;

import static dev.muster.discovery.instance.Health.CRITICAL;
import static dev.muster.discovery.instance.Health.PASSING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.boot.observe.AddOnScan;
import dev.muster.bridge.engine.BridgeSettings.Direction;
import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.config.namespace.Namespaces;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.discovery.registration.Requester;
import dev.muster.store.core.Change;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeSyncTest extends BridgeFixture {
  /** A new leader records the start and the end of its first pass. */
  private static final int FIRST_RUN_WRITES = 2;

  private void bridgeOneInstanceEachWay() {
    remote.register("cart", "old", A, PASSING);
    register(key("new"), B);
    put(DEFAULTS);
  }

  private List<String> problemIds() {
    return bridge().status().problems().stream().map(Problem::id).toList();
  }

  @Test
  void copiesInstancesHealthAndMetadataBothWays() {
    bridgeOneInstanceEachWay();
    assertEquals("eureka", OriginMark.of(StoredInstance.of(node(key("old"))).instance()).origin());
    assertEquals("muster", OriginMark.of(remote.instances.get("cart/new").instance()).origin());
    assertEquals(
        List.of(1, 1), List.of(bridge().status().imported(), bridge().status().exported()));

    remote.register("cart", "old", A.withMetadata("a", "1"), CRITICAL);
    register(key("new"), B.withMetadata("b", "2"));
    changeStatus(key("new"), status -> status.withDraining(1L));
    pass();
    assertEquals(CRITICAL, InstanceStatus.health(node(key("old"))));
    assertEquals("1", StoredInstance.of(node(key("old"))).instance().metadata().get("a"));
    assertEquals(CRITICAL, remote.instances.get("cart/new").health());
    assertEquals("2", remote.instances.get("cart/new").instance().metadata().get("b"));
  }

  @Test
  void idleBridgeOnlyRenewsAlsoAfterFailover() {
    remote.renewMillis = 30_000;
    bridgeOneInstanceEachWay();
    elect();
    long applied = store.local().applied() + FIRST_RUN_WRITES;
    passes(90);
    assertEquals(applied, store.local().applied());
    assertEquals(List.of(1, 3), List.of(remote.writes, remote.renewals));
  }

  @Test
  void retainsCopiesAcrossFailoverWithoutWritingPerPoll() {
    bridgeOneInstanceEachWay();
    long lastSuccess = clock();
    remote.down = true;
    passes(100);
    assertEquals(Phase.FAILING, phase());
    assertEquals(lastSuccess, bridge().status().failure().lastSuccessMillis());
    elect();
    long applied = store.local().applied() + FIRST_RUN_WRITES;
    passes(200);
    assertEquals(List.of("cart/old"), copyNames());
    assertEquals(4, store.local().applied() - applied, "the error's text, once a minute");
    pass();
    assertEquals(List.of(), copyNames());

    remote.down = false;
    pass();
    assertEquals(Phase.SYNCED, phase());
    assertEquals(List.of("cart/old"), copyNames());
  }

  @Test
  void keepsImportingFromARegistryThatRejectsWrites() {
    remote.readOnly = true;
    bridgeOneInstanceEachWay();
    passes(400);
    assertEquals("Permission denied", bridge().status().failure().error());
    assertEquals(List.of("cart/old"), copyNames());
  }

  @Test
  void refillsARegistryThatRestartsEmpty() {
    bridgeOneInstanceEachWay();
    remote.instances.clear();
    pass();
    assertEquals(List.of("cart/new"), remote.copyNames());
  }

  @Test
  void deposedLeaderWritesToNeitherSide() {
    put(DEFAULTS);
    JobRunner deposed = leader;
    register(key("first"), Instance.of("10.0.0.9", 1));
    pass();
    elect();
    remote.register("cart", "old", A, PASSING);
    register(key("new"), B);
    deposed.tick(elapsedMillis + BridgeJobs.INTERVAL_MILLIS);
    assertEquals(List.of(), copyNames());
    assertEquals(List.of("cart/first"), remote.copyNames());
  }

  @Test
  void deadOriginalDoesNotHideItsSuccessorOnEitherSide() {
    remote.register("cart", "x", A, CRITICAL);
    register(key("x"), A);
    register(key("y"), B);
    changeStatus(key("y"), BridgeFixture::expireLease);
    remote.register("cart", "y", B, PASSING);
    put(DEFAULTS);
    assertEquals(List.of("cart/x@10.0.0.1:8080"), remote.copyNames());
    assertEquals(List.of("cart/y@10.0.0.2:8080"), copyNames());
  }

  @Test
  void exportsAMovedInstanceBeforeTheRegistrysCacheShowsTheMove() {
    remote.staleMillis = 30_000;
    remote.register("cart", "x", A, PASSING);
    remote.refreshCache();
    put(DEFAULTS);
    register(key("x"), A);
    passes(2);
    assertEquals(0, remote.writes);
    remote.deregister("cart", "x");
    passes(20);
    assertEquals(List.of("cart/x"), remote.copyNames());
    assertEquals(1, remote.writes);
  }

  private void exportToACachingRegistry() {
    remote.staleMillis = 30_000;
    register(key("x"), A);
    put(DEFAULTS);
    remote.refreshCache();
    passes(40);
  }

  @Test
  void exportsARestartedInstanceWhileTheCacheStillListsItsRemovedCopy() {
    exportToACachingRegistry();
    registry.deregister(key("x"), Requester.ANYONE).join();
    passes(2);
    assertEquals(List.of(), remote.copyNames());
    register(key("x"), A);
    pass();
    assertEquals(List.of("cart/x"), remote.copyNames());
    passes(60);
    assertEquals(3, remote.writes);
  }

  @Test
  void newLeaderDoesNotTrustACachedCopy() {
    exportToACachingRegistry();
    registry.deregister(key("x"), Requester.ANYONE).join();
    passes(2);
    register(key("x"), A);
    elect();
    pass();
    assertEquals(List.of("cart/x"), remote.copyNames());
    passes(60);
    assertEquals(3, remote.writes);
  }

  @Test
  void newSettingsPutEachCachedCopyOnce() {
    exportToACachingRegistry();
    changeStatus(key("x"), BridgeFixture::expireLease);
    passes(2);
    changeStatus(key("x"), status -> InstanceStatus.none());
    remote.staleMillis = 3_000;
    put(settings(URL, Direction.EXPORT, "*"));
    assertEquals(List.of(PASSING), remote.copies().map(RemoteInstance::health).toList());
    passes(60);
    assertEquals(3, remote.writes);
  }

  @Test
  void exportsARecoveryWhileTheCacheStillListsTheCopyAsHealthy() {
    exportToACachingRegistry();
    changeStatus(key("x"), BridgeFixture::expireLease);
    passes(2);
    assertEquals(List.of(CRITICAL), remote.copies().map(RemoteInstance::health).toList());
    changeStatus(key("x"), status -> InstanceStatus.none());
    pass();
    assertEquals(List.of(PASSING), remote.copies().map(RemoteInstance::health).toList());
  }

  @Test
  void reportsBadInstancesAndCopiesTheRest() {
    remote.rejects = copy -> copy.instance().metadata().containsKey("bad");
    bridgeOneInstanceEachWay();
    remote.register("cart", "old", A.withMetadata("big", "x".repeat(70_000)), PASSING);
    remote.register("cart", "fine", Instance.of("10.0.0.3", 1), PASSING);
    register(key("new"), B.withMetadata("bad", ""));
    register(key("good"), Instance.of("10.0.0.4", 1));
    passes(2);
    assertEquals(List.of("new", "old"), problemIds());
    assertEquals(Phase.INCOMPLETE, phase());
    assertEquals(List.of("cart/fine"), copyNames());
    assertEquals(List.of("cart/good"), remote.copyNames());
    long revision = store.local().revision();
    passes(100);
    assertEquals(revision, store.local().revision());
  }

  @Test
  void stopsAtTheQuotaAndLetsACopyBeReplacedThere() {
    write(
        new Change.SetAttributes(
            NamespaceNodes.path(NS), Change.attributes(Map.of(NamespaceNodes.INSTANCES_MAX, "1"))));
    remote.register("cart", "a", A, PASSING);
    remote.register("cart", "b", B, PASSING);
    put(DEFAULTS);
    assertEquals(List.of("b"), problemIds());
    register(key("moved"), A);
    assertEquals(Set.of("cart/moved"), instances(NS).keySet());
  }

  @Test
  void splitsALargeServiceIntoTransactions() {
    for (int i = 1; i <= 2_000; i++) {
      remote.register("cart", "i" + i, Instance.of("10.0.0.1", i), PASSING);
    }
    put(DEFAULTS);
    passes(3);
    assertEquals(2_000, copyNames().size());
    assertEquals(2_000, bridge().status().imported());
  }

  @Test
  void bridgesOfTwoNamespacesDoNotCopyEachOthersCopies() {
    new Namespaces(store).put("other", "", new Precondition.None()).join();
    bridges.put(new BridgeKey("other", BRIDGE.name()), DEFAULTS, null).join();
    bridges.put(new BridgeKey(NS, "twin"), DEFAULTS, null).join();
    register(new InstanceKey("other", "cart", "theirs"), Instance.of("10.0.0.3", 1));
    bridgeOneInstanceEachWay();
    passes(3);
    assertEquals(Set.of("cart/new", "cart/old"), instances(NS).keySet());
    assertEquals(Set.of("cart/old", "cart/theirs"), instances("other").keySet());
    assertEquals(List.of("cart/new", "cart/theirs"), remote.copyNames());
    assertEquals(2, remote.writes);
  }

  @Test
  void instanceThatReusesACopysMetadataIsAnOriginal() {
    bridgeOneInstanceEachWay();
    var exported = remote.instances.get("cart/new").instance().metadata();
    remote.register("cart", "clone", Instance.of("10.0.0.3", 1).withMetadata(exported), PASSING);
    register(key("old"), StoredInstance.of(node(key("old"))).instance());
    remote.deregister("cart", "old");
    pass();
    assertEquals(List.of("cart/clone"), copyNames());
    assertEquals(List.of("cart/new", "cart/old"), remote.copyNames());
  }

  @Test
  void drainOfACopySurvivesUpdatesAndStaysInMuster() {
    bridgeOneInstanceEachWay();
    changeStatus(key("old"), status -> status.withDraining(1L));
    remote.register("cart", "old", A.withMetadata("a", "1"), PASSING);
    pass();
    assertTrue(Nodes.isDrained(node(key("old"))));
    assertEquals(PASSING, remote.instances.get("cart/old").health());
  }

  @Test
  void narrowingRemovesCopiesOnBothSidesAlsoDuringAnOutage() {
    bridgeOneInstanceEachWay();
    remote.down = true;
    put(settings(URL, Direction.BOTH, "pay*"));
    assertNull(node(key("old")));
    assertFalse(remote.copyNames().isEmpty());
    remote.down = false;
    pass();
    assertEquals(Set.of("cart/old"), remote.instances.keySet());
  }

  @ParameterizedTest
  @CsvSource({
    "*,cart,true",
    "CART,cart,true",
    "car,cart,false",
    "c*t,cart,true",
    "a*a,a,false",
    "*a*t,cart,true",
    "*t*a*,cart,false",
    "*,consul:nodes,false"
  })
  void selectsServices(String glob, String service, boolean expected) {
    assertEquals(expected, settings(URL, Direction.BOTH, glob).selects(service));
  }

  @Test
  void anInstanceThatCannotBeCopiedIsListedApartFromAnOutage() {
    bridgeOneInstanceEachWay();
    remote.register("cart", "big", A.withMetadata("big", "x".repeat(70_000)), PASSING);
    passes(2);
    assertEquals(List.of("BRIDGE_INCOMPLETE legacy"), AddOnScan.alerting(store));
    remote.deregister("cart", "big");
    passes(2);
    assertEquals(List.of(), AddOnScan.alerting(store));
    remote.down = true;
    passes(2);
    assertEquals(List.of("BRIDGE_FAILING legacy"), AddOnScan.alerting(store));
  }
}
