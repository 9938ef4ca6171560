package dev.muster.boot.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.Registrant;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import dev.muster.subscription.ClientIdentity;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.SubscriptionRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

class LibraryMetricsTest {
  private final LocalStore store = new LocalStore(() -> 0, Runnable::run);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final SubscriptionRegistry subscriptions =
      new SubscriptionRegistry(store, "n1", (state, item) -> 0, () -> 0);
  private final LibraryMetrics metrics = new LibraryMetrics(registry, store, subscriptions);

  @AfterEach
  void close() {
    subscriptions.close();
    store.close();
  }

  @Test
  void countsClientsWithBoundedLabels() {
    read("10.0.0.1", "Nacos-Java-Client:v2.5.1");
    read("10.0.0.2", "Nacos-Java-Client:v2.5.1");
    for (int i = 0; i < 2 * LibraryMetrics.LIBRARIES_MAX; i++) {
      read("10.0.0.3", "random/" + i);
    }
    metrics.refresh();
    String name = "muster.clients.active";
    assertEquals(LibraryMetrics.LIBRARIES_MAX + 1, registry.get(name).gauges().size());
    assertEquals(2, gauge(name, "library", "Nacos-Java-Client", "version", "2.5.1"));
    assertEquals(LibraryMetrics.LIBRARIES_MAX + 1, gauge(name, "library", "other"));
  }

  @Test
  void countsInstancesByTheirRegistrant() {
    var eureka = new Registrant("eureka", "10.0.0.1", "Java/17.0.2").writeTo(TreePMap.empty());
    register("unrecorded", TreePMap.empty());
    register("a", eureka);
    metrics.refresh();
    register("b", eureka);
    metrics.refresh();
    String name = "muster.instances.registered";
    assertEquals(2, gauge(name, "protocol", "eureka", "library", "Java", "version", "17.0.2"));
    assertEquals(1, gauge(name, "protocol", "unknown"));
  }

  private void register(String id, PSortedMap<String, String> attributes) {
    Path path = Path.of("/services/shop/cart/" + id);

    List<Change> changes =
        List.of(
            new Change.Ensure(path.ancestor(1), NodeLifetime.persistent()),
            new Change.Ensure(path.ancestor(2), NodeLifetime.persistent()),
            new Change.Ensure(path.parent(), NodeLifetime.persistent()),
            new Change.Put(path, Bytes.EMPTY, attributes));
    store.submit(new Command.Transact(List.of(), changes)).join();
  }

  private void read(String address, String agent) {
    var client = new ClientIdentity(null, address, agent, "nacos");
    subscriptions.recordRead(client, TargetType.SERVICE, "/services/shop/cart", 1);
  }

  private double gauge(String name, String... tags) {
    return registry.get(name).tags(tags).gauge().value();
  }
}
