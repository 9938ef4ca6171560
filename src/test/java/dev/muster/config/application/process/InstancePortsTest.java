package dev.muster.config.application.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.Port;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class InstancePortsTest extends ProcessFixture {
  @Test
  void aMetricCheckKnowsEveryPortThatPrometheusMayScrape() {
    assertEquals(List.of(80), ports(List.of(), Map.of()));
    assertEquals(List.of(80, 90), ports(List.of(new Port("management", 90, null)), Map.of()));
    assertEquals(List.of(80, 92), ports(List.of(), Map.of("management.port", "92")));
  }

  private List<Integer> ports(List<Port> named, Map<String, String> metadata) {

    var instance =
        new Instance(
            "10.0.0.1", 80, named, 1, null, null, null, new TreeSet<>(), new TreeMap<>(metadata));
    register(new InstanceKey("n", "cart", "a"), instance, Health.PASSING, "a");
    return processes().instances("cart").get(0).ports();
  }
}
