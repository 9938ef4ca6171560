package dev.muster.quarkus.stork;

import dev.muster.client.Instance;
import dev.muster.client.Limits;
import dev.muster.client.Muster;
import dev.muster.client.Selection;
import dev.muster.client.ServiceInstances;
import dev.muster.client.ServiceWatch;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.smallrye.stork.api.Metadata;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import io.smallrye.stork.impl.DefaultServiceInstance;
import io.smallrye.stork.utils.ServiceInstanceIds;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Watches a service and serves Stork from memory. During an outage it serves the last list, or the
 * cached one at startup. Instances with weight 0 are omitted. An unchanged instance keeps its Stork
 * object and id, so Stork keeps its statistics. Thread-safe.
 */
final class MusterDiscovery implements ServiceDiscovery {
  static final String WEIGHT = "muster-weight";

  /** How long a lookup waits for the first list. */
  private static final Duration FIRST_LIST_TIMEOUT =
      Duration.ofMillis(Limits.OPERATION_TIMEOUT_MILLIS_DEFAULT);

  private static final Cleaner CLEANER = Cleaner.create();

  private final String service;
  private final String port;
  private final boolean isSecure;
  private final ServiceWatch watch;
  private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();
  private volatile Map<Instance, ServiceInstance> byInstance = Map.of();
  private volatile List<ServiceInstance> instances = List.of();

  /** Starts the watch. An empty {@code port} selects the default port instead of a named one. */
  MusterDiscovery(
      Muster client, String service, Selection selection, String port, boolean isSecure) {
    this.service = service;
    this.port = port;
    this.isSecure = isSecure;
    // Stork never closes a discovery, and each live reload creates a new one, so the client must
    // not keep it reachable.
    WeakReference<MusterDiscovery> self = new WeakReference<>(this);
    this.watch =
        client.watch(
            service,
            selection,
            latest -> {
              MusterDiscovery discovery = self.get();
              if (discovery != null) {
                discovery.changed(latest);
              }
            });
    CLEANER.register(this, watch::close);
  }

  private void changed(ServiceInstances latest) {
    Map<Instance, ServiceInstance> next = new HashMap<>();
    List<ServiceInstance> list = new ArrayList<>();
    for (Instance each : latest.instances()) {
      // A health change must not create a new Stork instance.
      Instance instance = each.withoutStanding();
      if (instance.weight() > 0) {
        ServiceInstance before = byInstance.get(instance);
        ServiceInstance after = before == null ? toStorkInstance(instance) : before;
        next.put(instance, after);
        list.add(after);
      }
    }
    byInstance = next;
    instances = List.copyOf(list);
    loaded.complete(true);
  }

  private ServiceInstance toStorkInstance(Instance instance) {
    Map<String, String> labels = new HashMap<>(instance.metadata());
    labels.put("muster-id", instance.id());
    labels.put(WEIGHT, Integer.toString(instance.weight()));
    labels.put("muster-tags", String.join(",", instance.tags()));
    putIfNotEmpty(labels, "muster-zone", instance.zone());
    putIfNotEmpty(labels, "muster-region", instance.region());
    putIfNotEmpty(labels, "muster-version", instance.version());
    putIfNotEmpty(
        labels,
        "muster-ports",
        instance.ports().stream().map(Attributes::text).collect(Collectors.joining(",")));
    return new DefaultServiceInstance(
        ServiceInstanceIds.next(),
        instance.address(),
        instance.port(port).orElse(instance.port()),
        isSecure,
        labels,
        Metadata.empty());
  }

  private static void putIfNotEmpty(Map<String, String> labels, String name, String value) {
    if (!value.isEmpty()) {
      labels.put(name, value);
    }
  }

  @Override
  public Uni<List<ServiceInstance>> getServiceInstances() {
    if (loaded.isDone()) {
      return Uni.createFrom().item(() -> instances);
    }
    // Each subscriber gets its own future, so that cancelling one does not affect the others.
    return Uni.createFrom()
        .completionStage(() -> loaded.thenApply(ignored -> instances))
        .emitOn(
            Infrastructure.getDefaultWorkerPool()) // Subscribers may block the client's threads.
        .ifNoItem()
        .after(FIRST_LIST_TIMEOUT)
        .failWith(
            () ->
                new IllegalStateException(
                    "Muster returned no instance list and none is cached for service '"
                        + service
                        + "'"));
  }

  @Override
  public String toString() {
    return service + (watch.instances().isStale() ? " (stale)" : "");
  }
}
