package dev.muster.quarkus.stork;

import dev.muster.client.Instance;
import dev.muster.client.InstanceSelector;
import dev.muster.client.Limits;
import dev.muster.client.Muster;
import dev.muster.client.Selection;
import dev.muster.client.ServiceInstances;
import dev.muster.client.ServiceWatch;
import dev.muster.quarkus.internal.Cleanup;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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

  final InstanceSelector<ServiceInstance> selector =
      new InstanceSelector<>(
          instance -> instance.getHost() + ":" + instance.getPort(),
          instance -> instance instanceof ObservedInstance observed && observed.isKept);

  private final String service;
  private final String port;
  private final @Nullable Boolean isSecure;
  private final ServiceWatch watch;
  private final CompletableFuture<Boolean> loaded = new CompletableFuture<>();
  private volatile Map<Instance, ObservedInstance> byInstance = Map.of();
  private volatile List<ServiceInstance> instances = List.of();
  private volatile boolean balancerSelects;

  /**
   * Starts the watch. An empty {@code port} selects the default port instead of a named one. If
   * {@code isSecure} is null, each instance's registration decides.
   */
  MusterDiscovery(
      Muster client, String service, Selection selection, String port, @Nullable Boolean isSecure) {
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
    Cleanup.whenUnreachable(this, watch::close);
  }

  private void changed(ServiceInstances latest) {
    Map<Instance, ObservedInstance> next = new HashMap<>();
    List<ServiceInstance> list = new ArrayList<>();
    for (Instance each : latest.instances()) {
      // A health change must not create a new Stork instance.
      Instance instance = each.withoutStanding();
      if (instance.weight() > 0) {
        ObservedInstance before = byInstance.get(instance);
        ObservedInstance after = before == null ? toStorkInstance(instance) : before;
        after.isKept = each.standing().isKept();
        next.put(instance, after);
        list.add(after);
      }
    }
    byInstance = next;
    instances = List.copyOf(list);
    loaded.complete(true);
  }

  private ObservedInstance toStorkInstance(Instance instance) {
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
    int number = instance.port(port).orElse(instance.port());
    return new ObservedInstance(
        instance.address(),
        number,
        isSecure == null ? servesHttps(instance, number) : isSecure,
        labels,
        selector);
  }

  private static boolean servesHttps(Instance instance, int number) {
    return (number == instance.port()
            && Boolean.parseBoolean(instance.metadata().get(Attributes.SECURE)))
        || instance.ports().stream()
            .anyMatch(named -> named.number() == number && named.protocol().equals("https"));
  }

  /**
   * Leaves the selector to the load balancer, which also serves clients that keep a list, as gRPC's
   * do. Stork's own load balancers get only the usable instances instead.
   */
  InstanceSelector<ServiceInstance> handOverSelector() {
    balancerSelects = true;
    return selector;
  }

  /** Returns the instances for the load balancer. */
  List<ServiceInstance> candidates() {
    return balancerSelects ? instances : selector.usable(instances);
  }

  /** Returns the listed instance that a URI addresses. */
  Optional<ServiceInstance> instanceAt(URI uri) {
    return instances.stream()
        .filter(instance ->
            instance.getPort() == uri.getPort() && uriHost(instance).equals(uri.getHost()))
        .findFirst();
  }

  static String uriHost(ServiceInstance instance) {
    return instance.getHost().contains(":") ? "[" + instance.getHost() + "]" : instance.getHost();
  }

  private static void putIfNotEmpty(Map<String, String> labels, String name, String value) {
    if (!value.isEmpty()) {
      labels.put(name, value);
    }
  }

  @Override
  public Uni<List<ServiceInstance>> getServiceInstances() {
    if (loaded.isDone()) {
      return Uni.createFrom().item(this::candidates);
    }
    // Each subscriber gets its own future, so that cancelling one does not affect the others.
    return Uni.createFrom()
        .completionStage(() -> loaded.thenApply(ignored -> candidates()))
        .emitOn(
            Infrastructure.getDefaultWorkerPool()) // Subscribers may block the client's threads.
        .ifNoItem()
        .after(FIRST_LIST_TIMEOUT)
        .failWith(() ->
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
