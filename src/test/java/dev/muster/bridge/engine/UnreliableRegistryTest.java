package dev.muster.bridge.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests registries that hide instances, override copies, or hold a deleted bridge's copies. */
class UnreliableRegistryTest extends BridgeFixture {
  private List<String> problems() {
    return bridge().status().problems().stream()
        .map(each -> each.service() + "/" + each.id())
        .toList();
  }

  @Test
  void keepsTheCopiesOfAServiceThatCannotBeRead() {
    remote.register("cart", "a", A, Health.PASSING);
    remote.register("pay", "b", B, Health.PASSING);
    put(DEFAULTS);
    remote.instances.clear();
    remote.problems = List.of(new Problem("cart", Problem.UNKNOWN_IDS, "Hidden"));
    passes(2);
    assertEquals(List.of("cart/a"), copyNames());
    assertEquals(List.of("cart/*"), problems());
    assertEquals(1, bridge().status().imported());

    remote.problems = List.of();
    pass();
    assertEquals(List.of(), copyNames());
  }

  @Test
  void removesACopyThatAnEditKeepsInTraffic() {
    register(key("a"), A);
    remote.editedHealth = Health.PASSING;
    put(DEFAULTS);
    changeStatus(key("a"), status -> status.withDraining(1L));
    passes(2);
    int writes = remote.writes;
    passes(100);
    assertEquals(List.of(), remote.copyNames());
    assertEquals(writes, remote.writes);
    assertEquals(List.of("cart/a"), problems());

    changeStatus(key("a"), status -> status.withDraining(null));
    pass();
    assertEquals(List.of("cart/a"), remote.copyNames());
    assertEquals(List.of(), problems());
  }

  @Test
  void reportsACopyThatAnEditKeepsOutOfTraffic() {
    register(key("a"), A);
    remote.editedHealth = Health.CRITICAL;
    put(DEFAULTS);
    passes(2);
    assertEquals(List.of("cart/a"), problems());

    remote.editedHealth = null;
    passes(32);
    assertEquals(List.of(), problems());
  }

  @Test
  void takesOverTheCopiesOfADeletedBridgeButNotThoseOfAnotherCluster() {
    Instance foreign =
        new OriginMark("muster", NS, BRIDGE.name(), "f0", 1, "d1").addTo(Instance.of("h", 1));
    remote.register("cart", "foreign", foreign, Health.PASSING);
    register(key("a"), A);
    register(key("b"), B);
    put(DEFAULTS);
    bridges.delete(BRIDGE, true).join();
    passes(2);
    assertNull(bridge());

    write(new Change.Delete(key("b").path()));
    put(DEFAULTS);
    assertEquals(List.of("cart/a@10.0.0.1:8080", "cart/foreign"), remote.copyNames());
    write(new Change.Delete(key("a").path()));
    pass();
    assertEquals(List.of("cart/foreign"), remote.copyNames());
  }

  @Test
  void anotherPeerIsTheSameRegistryButNeedsTheCredentialAgain() {
    BridgeSettings both = BridgeSettings.of(DEFAULTS.type(), URL + ",http://peer");
    bridges.put(BRIDGE, DEFAULTS, "secret").join();
    assertEquals(ErrorCode.INVALID_FIELD, errorCode(bridges.put(BRIDGE, both, null)));
    bridges.put(BRIDGE, both, "secret").join();
    bridges.put(BRIDGE, DEFAULTS, null).join();
    assertEquals(1, bridge().definition().target().generation());
  }
}
