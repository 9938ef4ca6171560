package dev.muster.bridge.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetentionTest extends BridgeFixture {
  private static final BridgeSettings KUBERNETES =
      BridgeSettings.of(BridgeSettings.Type.KUBERNETES, URL);

  @Test
  void podsStayInTrafficThroughAnyOutageByDefault() {
    remote.register("cart", "pod", A, Health.PASSING);
    put(KUBERNETES);
    remote.down = true;
    passes(400);
    elect();
    elapsedMillis += Duration.ofDays(7).toMillis();
    passes(2);
    Node pod = node(key("pod"));
    assertTrue(Copies.isUnreachable(pod));
    assertTrue(Nodes.getsTraffic(pod));
    assertTrue(Stream.of(Failover.values()).allMatch(regions -> regions.includes(pod)));

    remote.down = false;
    passes(2);
    assertFalse(Copies.isUnreachable(node(key("pod"))));
  }

  @Test
  void anExplicitRetentionEnds() {
    remote.register("cart", "pod", A, Health.PASSING);
    put(retaining(KUBERNETES, 300));
    remote.down = true;
    passes(300);
    assertEquals(List.of("cart/pod"), copyNames());
    pass();
    assertEquals(List.of(), copyNames());
  }

  @ParameterizedTest
  @CsvSource({
    "kubernetes, 300, 0",
    "muster, 300, 0",
    "muster, 60, 60",
    "consul, 300, 300",
    "consul, '300, \"retainUnlimited\": true', 0",
    "muster, '300, \"retainUnlimited\": false', 300"
  })
  void readsEveryStoredForm(String type, String stored, int expected) {
    put(DEFAULTS);

    write(
        new Change.SetData(
            BRIDGE.path(),
            Bytes.utf8(
                """
                {"id": "1", "deleted": false, "target": {"credential": "", "generation": 1, "settings": {
                  "type": "%s", "url": "http://old", "direction": "import", "services": ["*"],
                  "retainSeconds": %s, "datacenter": "", "remoteNamespace": "shop", "group": "",
                  "kubernetes": {"labelSelector": "", "configMaps": false, "secrets": false}}}}
                """
                    .formatted(type, stored))));
    assertEquals(expected, bridge().settings().retainSeconds());
    assertEquals(KubernetesSettings.NONE, bridge().settings().kubernetes());
  }

  @Test
  void storesAnUnlimitedRetention() {
    put(retaining(DEFAULTS, BridgeSettings.RETAIN_UNLIMITED));
    assertEquals(BridgeSettings.RETAIN_UNLIMITED, bridge().settings().retainSeconds());
  }
}
