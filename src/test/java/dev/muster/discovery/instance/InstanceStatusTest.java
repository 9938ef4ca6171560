package dev.muster.discovery.instance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.InstanceStatus.HealthChange;
import dev.muster.discovery.instance.InstanceStatus.ProtectionScope;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Stat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class InstanceStatusTest {
  private static final String WEB = InstanceStatus.CHECK + "web";

  @Test
  void healthIsWorstOfAllComponents() {
    InstanceStatus status =
        InstanceStatus.none()
            .withComponentHealth(WEB, Health.CRITICAL, "refused", 10)
            .withComponentHealth(InstanceStatus.LEASE, Health.WARNING, "disk", 20)
            .withComponentHealth(WEB, Health.PASSING, "200", 30);
    assertEquals(Health.WARNING, status.health());
    assertEquals(Health.PASSING, status.health(WEB));
    assertEquals(
        List.of(
            new HealthChange(10, Health.CRITICAL, WEB, "refused"),
            new HealthChange(30, Health.WARNING, WEB, "200")),
        status.history());
  }

  @Test
  void sameHealthChangesNothing() {
    InstanceStatus status =
        InstanceStatus.none().withComponentHealth(WEB, Health.CRITICAL, "refused", 10);
    assertSame(status, status.withComponentHealth(WEB, Health.CRITICAL, "still refused", 20));
    assertSame(
        InstanceStatus.none(),
        InstanceStatus.none().withComponentHealth(WEB, Health.PASSING, "fine", 20));
  }

  private static @Nullable String reason(InstanceStatus status) {
    Stat stat = new Stat(1, 0, 1, 0, 1, 0, 1, 0, 0, 0, NodeLifetime.persistent());
    return InstanceStatus.reason(
        Node.assemble(Bytes.EMPTY, status.attributes(), stat, TreePMap.empty()));
  }

  @Test
  void reasonIsOutputOfWorstComponent() {
    InstanceStatus status =
        InstanceStatus.none()
            .withComponentHealth(InstanceStatus.CHECK + "a", Health.WARNING, "429", 10)
            .withComponentHealth(InstanceStatus.CHECK + "b", Health.CRITICAL, "", 10)
            .withComponentHealth(InstanceStatus.HEARTBEAT, Health.CRITICAL, "no \"disk\"", 20);
    assertEquals("no \"disk\"", reason(status));
    status = status.withComponentHealth(InstanceStatus.HEARTBEAT, Health.PASSING, "fine", 30);
    assertNull(reason(status), "the worst component has no output");
    status = status.withComponentHealth(InstanceStatus.CHECK + "b", Health.PASSING, "200", 40);
    assertEquals("429", reason(status));
    assertNull(
        reason(status.withComponentHealth(InstanceStatus.CHECK + "a", Health.PASSING, "200", 50)));
    String longOutput = "x".repeat(150);
    assertEquals(
        "x".repeat(DiscoveryLimits.REASON_BYTES_MAX) + "...",
        reason(InstanceStatus.none().withComponentHealth(WEB, Health.WARNING, longOutput, 10)));
  }

  @Test
  void roundTripsThroughAttributes() {
    InstanceStatus status =
        InstanceStatus.none()
            .withComponentHealth(WEB, Health.CRITICAL, "refused \"quoted\"", 10)
            .withDraining(99L)
            .withMaintenance("new disk")
            .withProtection(ProtectionScope.ZONE);
    var attributes = status.writeTo(InstanceLifetime.ownLease(7).attributes());
    assertEquals("own", attributes.get("lease"));
    assertEquals(status, InstanceStatus.of(attributes));
    InstanceStatus recovered =
        status
            .withComponentHealth(WEB, Health.PASSING, "", 20)
            .withDraining(null)
            .withMaintenance(null);
    assertEquals(Health.PASSING, recovered.health());
    var cleared = recovered.writeTo(attributes);
    assertFalse(cleared.containsKey("health"), cleared.toString());
    assertFalse(cleared.containsKey("kept"), "a passing instance needs no protection: " + cleared);
    assertEquals(recovered, InstanceStatus.of(cleared));
  }

  @Test
  void largestStatusFitsAttributeLimit() {
    InstanceStatus status = InstanceStatus.none().withMaintenance("\"".repeat(100));
    for (int i = 0; i < 200; i++) {
      String component =
          i % 9 == 0 ? InstanceStatus.LEASE : InstanceStatus.CHECK + "c".repeat(62) + i % 9;
      String output = ("\"" + (char) 7 + "\u20ac").repeat(400);
      status =
          status.withComponentHealth(
              component, i / 9 % 2 == 0 ? Health.CRITICAL : Health.PASSING, output, Long.MAX_VALUE);
    }
    assertEquals(DiscoveryLimits.HISTORY_MAX, status.history().size());
    int bytes = 0;
    for (Map.Entry<String, String> attribute : status.attributes().entrySet()) {
      bytes +=
          TextRules.utf8Length(attribute.getKey()) + TextRules.utf8Length(attribute.getValue());
    }
    bytes += 256; // The registrant.
    assertTrue(bytes < Limits.NODE_ATTRIBUTES_BYTES_MAX, bytes + " bytes");
    assertNotNull(InstanceStatus.of(status.attributes()));
  }

  @Test
  void readsEntryThatIsNotAnObjectAsCritical() {
    InstanceStatus status =
        InstanceStatus.of(Map.of("status", "{\"a\":null,\"b\":7}", "history", "[\"x\"]"));
    assertEquals(Health.CRITICAL, status.health("a"));
    assertEquals(Health.CRITICAL, status.health("b"));
    assertEquals(List.of(new HealthChange(0, Health.CRITICAL, "", "")), status.history());
  }
}
