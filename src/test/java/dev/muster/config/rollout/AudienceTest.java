package dev.muster.config.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.format.selector.AddressRange;
import dev.muster.format.selector.Selector;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class AudienceTest {
  private static final int CLIENTS = 2_000;

  private static Audience percentage(int percent) {
    return new Audience(percent, Selector.all(), new TreeSet<>(), List.of());
  }

  private static Set<String> targetedClients(int percent, long seed) {
    return IntStream.range(0, CLIENTS)
        .mapToObj(i -> "web-" + i)
        .filter(client ->
            percentage(percent).evaluate(new Recipient(client, "", Map.of()), seed).isTargeted())
        .collect(Collectors.toSet());
  }

  @Test
  void raisingThePercentageOnlyAddsClients() {
    Set<String> before = Set.of();
    for (int percent : new int[] {0, 1, 5, 25, 50, 100}) {
      Set<String> now = targetedClients(percent, 7);
      assertTrue(now.containsAll(before));
      assertEquals(percent / 100.0, (double) now.size() / CLIENTS, 0.03, percent + " %");
      before = now;
    }
    assertNotEquals(
        targetedClients(5, 7), targetedClients(5, 8), "another rollout targets other clients");
  }

  @Test
  void targetsByNameAddressOrLabels() {
    Audience audience =
        new Audience(
            100,
            Selector.parse("zone in (a, b)"),
            new TreeSet<>(Set.of("canary")),
            List.of(AddressRange.parse("10.1.0.0/16")));
    assertTrue(audience.evaluate(new Recipient("canary", "", Map.of()), 1).isTargeted());
    assertTrue(audience.evaluate(new Recipient(null, "10.1.2.3", Map.of()), 1).isTargeted());
    assertTrue(
        audience.evaluate(new Recipient(null, "10.2.2.3", Map.of("zone", "a")), 1).isTargeted());
    assertFalse(
        audience.evaluate(new Recipient("x", "10.2.2.3", Map.of("zone", "c")), 1).isTargeted());
    assertFalse(audience.evaluate(new Recipient("x", "localhost", Map.of()), 1).isTargeted());
    assertEquals(audience, Audience.of(audience.addTo(TreePMap.empty())));
  }

  @Test
  void percentageExcludesUnnamedClients() {
    Audience.Targeting targeting =
        percentage(99).evaluate(new Recipient(null, "10.0.0.1", Map.of()), 1);
    assertEquals(
        "The client sent no name, so a percentage rollout cannot include it.", targeting.reason());
  }
}
