package dev.muster.bridge.engine;

import static dev.muster.discovery.instance.Health.PASSING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.bridge.engine.BridgeSettings.Direction;
import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.config.WriteResult;
import dev.muster.config.namespace.Namespaces;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.ErrorCode;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests deleting a bridge, pointing it elsewhere, and restoring it from a backup. */
class BridgeLifecycleTest extends BridgeFixture {
  private static final String NEW_URL = "http://new";
  private static final BridgeSettings MOVED = settings(NEW_URL, Direction.BOTH, "*");

  @BeforeEach
  void bridgeOneInstanceEachWay() {
    remote.register("cart", "old", A, PASSING);
    register(key("new"), B);
    put(DEFAULTS);
  }

  private void assertNoTrace() {
    assertEquals(Set.of("cart/old"), remote.instances.keySet());
    assertEquals(List.of(), copyNames());
    assertNull(store.local().tree().find(NamespaceNodes.bridges(NS)));
  }

  @Test
  void deletionOutlastsAnOutageAndAFailover() {
    remote.down = true;
    bridges.delete(BRIDGE, false).join();
    passes(3);
    assertEquals(List.of(), copyNames());
    assertEquals(Phase.DELETING, phase());
    assertFalse(bridge().retired().get(0).error().isEmpty());
    WriteResult result = new Namespaces(store).delete(NS, true, new Precondition.None()).join();
    assertEquals(ErrorCode.NAMESPACE_HAS_BRIDGES, ((WriteResult.Rejected) result).code());
    elect();
    remote.down = false;
    passes(2);
    assertNoTrace();
  }

  @Test
  void deletionWaitsForACopyThatTheRegistryDoesNotListYet() {
    remote.staleMillis = 30_000;
    remote.refreshCache();
    register(new InstanceKey(NS, "pay", "late"), B);
    pass();
    bridges.delete(BRIDGE, false).join();
    passes(28);
    assertNotNull(bridge());
    remote.refreshCache();
    passes(3);
    assertNoTrace();
  }

  @Test
  void forcedDeletionLeavesTheOtherRegistryAlone() {
    assertEquals(List.of(URL), bridges.delete(BRIDGE, true).join().abandoned());
    pass();
    assertNull(bridge());
    assertEquals(List.of(), copyNames());
    assertEquals(List.of("cart/new"), remote.copyNames());
  }

  @Test
  void abandonsARegistryThatStaysDown() {
    remote.down = true;
    bridges.delete(BRIDGE, false).join();
    elapsedMillis += 2 * BridgeCleanup.ABANDON_MILLIS;
    passes(2);
    assertNull(bridge());
  }

  @Test
  void bridgeThatIsStoredAgainWhileDeletingKeepsItsCopies() {
    remote.down = true;
    bridges.delete(BRIDGE, false).join();
    pass();
    remote.down = false;
    put(DEFAULTS);
    pass();
    assertEquals(List.of("cart/new"), remote.copyNames());
    assertEquals(List.of("cart/old"), copyNames());
    assertEquals(List.of(), bridge().retired());
  }

  @Test
  void newUrlMovesTheCopiesAndEachRegistryGetsItsOwnCredential() {
    MemoryRegistry next = new MemoryRegistry();
    registries.put(NEW_URL, next);
    bridges.put(BRIDGE, DEFAULTS, "first").join();
    assertEquals(ErrorCode.INVALID_FIELD, errorCode(bridges.put(BRIDGE, MOVED, null)));
    remote.down = true;
    connections.clear();
    bridges.put(BRIDGE, MOVED, "second").join();
    pass();
    assertEquals(List.of("cart/new"), next.copyNames());
    assertEquals(List.of(), copyNames());
    remote.down = false;
    pass();
    assertEquals(List.of(), remote.copyNames());
    assertEquals(List.of(), bridge().retired());
    assertEquals(Set.of(URL + " first", NEW_URL + " second"), Set.copyOf(connections));
  }

  @Test
  void secondUrlOfTheSameRegistryTakesTheCopiesOver() {
    registries.put(NEW_URL, remote);
    long created = node(key("old")).stat().createdRevision();
    put(MOVED);
    passes(2);
    assertEquals(List.of("cart/new"), remote.copyNames());
    assertEquals(2, remote.writes, "two puts and no removal");
    assertEquals(created, node(key("old")).stat().createdRevision());
  }

  @Test
  void identicalPutWritesNothing() {
    long revision = store.local().revision();
    put(DEFAULTS);
    assertEquals(revision, store.local().revision());
  }

  @Test
  void restoredBridgeImportsButExportsOnlyWhenStoredAgain() {
    restore();
    remote.register("pay", "p", A, PASSING);
    passes(2);
    assertEquals(Phase.PAUSED, phase());
    assertEquals(List.of("cart/old", "pay/p"), copyNames());
    assertEquals(List.of("cart/new"), remote.copyNames(), "its original ended with its session");
    put(DEFAULTS);
    assertEquals(Phase.SYNCED, phase());
    assertEquals(List.of(), remote.copyNames());
  }

  @Test
  void deletingARestoredBridgeLeavesTheOriginalClustersCopies() {
    restore();
    assertEquals(List.of(URL), bridges.delete(BRIDGE, false).join().abandoned());
    passes(2);
    assertNull(bridge());
    assertEquals(List.of("cart/new"), remote.copyNames());
  }

  private void restore() {
    store.restoreFromBackup();
    elect();
  }
}
