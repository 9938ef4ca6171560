package dev.muster.boot.observe;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.Library;
import dev.muster.subscription.SubscriptionRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Counts this node's clients and the cluster's instances by protocol and library. */
@Singleton
class LibraryMetrics {
  /** Clients choose their user agent, so any further library versions are counted as "other". */
  static final int LIBRARIES_MAX = 100;

  private static final long REFRESH_MILLIS = 15_000;
  private static final Library OTHER = new Library("other", "");
  private static final Library UNKNOWN = new Library("unknown", "");

  private final ReplicatedStore store;
  private final SubscriptionRegistry subscriptions;
  private final MultiGauge clients;
  private final MultiGauge instances;
  private final Set<Library> libraries = new HashSet<>();
  private long countedRevision = -1;

  private record Software(String protocol, String agent) {}

  LibraryMetrics(
      MeterRegistry registry, ReplicatedStore store, SubscriptionRegistry subscriptions) {
    this.store = store;
    this.subscriptions = subscriptions;
    this.clients =
        MultiGauge.builder("muster.clients.active")
            .description("Clients that watch this node or have recently read from it")
            .register(registry);
    this.instances =
        MultiGauge.builder("muster.instances.registered")
            .description("Instances in the cluster, by the client that registered them")
            .register(registry);
  }

  void start(@Observes StartupEvent event, Vertx vertx) {
    vertx.setPeriodic(
        REFRESH_MILLIS, timer -> vertx.executeBlocking(Executors.callable(this::refresh), false));
  }

  synchronized void refresh() {
    Map<Software, Integer> counts = new HashMap<>();
    subscriptions
        .clients()
        .forEach(client ->
            counts.merge(new Software(client.protocol(), client.agent()), 1, Integer::sum));
    publish(clients, counts);
    State state = store.local();
    long revision = state.tree().subtreeRevision(InstanceKey.SERVICES);
    if (revision != countedRevision) {
      countedRevision = revision;
      publish(instances, countInstances(state));
    }
  }

  private static Map<Software, Integer> countInstances(State state) {
    Map<Software, Integer> counts = new HashMap<>();
    InstanceKey.allServices(state)
        .forEach((path, service) -> {
          if (!path.name().equals(AgentOptions.NODES_SERVICE)) {
            InstanceKey.instances(service)
                .forEach((id, instance) -> counts.merge(softwareOf(instance), 1, Integer::sum));
          }
        });
    return counts;
  }

  private static Software softwareOf(Node instance) {
    if (Copies.bridgeOf(instance) != null) {
      return new Software("bridge", "");
    }
    Registrant registrant = Registrant.of(instance);
    return registrant == null
        ? new Software("unknown", "")
        : new Software(registrant.protocol(), Objects.requireNonNullElse(registrant.library(), ""));
  }

  private void publish(MultiGauge gauge, Map<Software, Integer> counts) {
    Map<Tags, Integer> rows = new HashMap<>();
    // The most common libraries are the first to get labels of their own.
    counts.entrySet().stream()
        .sorted(Map.Entry.<Software, Integer>comparingByValue().reversed())
        .forEach(count -> rows.merge(tags(count.getKey()), count.getValue(), Integer::sum));
    gauge.register(
        rows.entrySet().stream()
            .<MultiGauge.Row<?>>map(row -> MultiGauge.Row.of(row.getKey(), row.getValue()))
            .toList(),
        true);
  }

  private Tags tags(Software software) {
    Library library = bounded(Library.of(software.agent));
    return Tags.of(
        "protocol", software.protocol, "library", library.name(), "version", library.version());
  }

  private Library bounded(@Nullable Library library) {
    if (library == null) {
      return UNKNOWN;
    }
    if (libraries.size() < LIBRARIES_MAX) {
      libraries.add(library);
    }
    return libraries.contains(library) ? library : OTHER;
  }
}
