package dev.muster.spring.discovery;

import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstances;
import dev.muster.client.ServiceWatch;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Returns the instances that should get traffic. It watches each service from its first lookup on,
 * and then answers from memory, also during an outage.
 */
final class MusterDiscoveryClient
    implements DiscoveryClient, ApplicationListener<ContextClosedEvent> {
  /** The metadata key whose value {@code true} marks an instance that serves HTTPS. */
  static final String SECURE = "secure";

  /** The metadata key of an instance that only mass-failure protection keeps listed. */
  static final String KEPT = "muster.kept";

  private static final Log LOG = LogFactory.getLog(MusterDiscoveryClient.class);

  private final Muster client;
  private final ApplicationEventPublisher events;
  private final Map<String, ServiceWatch> watches = new ConcurrentHashMap<>();
  private final Set<String> available = ConcurrentHashMap.newKeySet();
  private final AtomicLong heartbeats = new AtomicLong();
  private final AtomicBoolean isWatchingNames = new AtomicBoolean();
  private volatile @Nullable List<String> names;
  private volatile boolean isClosed;

  MusterDiscoveryClient(Muster client, ApplicationEventPublisher events) {
    this.client = client;
    this.events = events;
  }

  @Override
  public String description() {
    return "Muster";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return find(service, name -> inMemory(name).or(() -> Optional.of(client.instances(name))))
        .orElseThrow();
  }

  /** Returns the instances without blocking, or empty until the watch has loaded them. */
  Optional<List<ServiceInstance>> watched(String service) {
    return find(service, this::inMemory);
  }

  /** Falls back to the name in lower case, because callers of Eureka write {@code lb://STOCK}. */
  private static Optional<List<ServiceInstance>> find(
      String service, Function<String, Optional<ServiceInstances>> lookup) {
    String lowerCase = service.toLowerCase(Locale.ROOT);
    return lookup
        .apply(service)
        .flatMap(list ->
            list.instances().isEmpty() && !lowerCase.equals(service)
                ? lookup.apply(lowerCase)
                : Optional.of(list))
        .map(MusterDiscoveryClient::convert);
  }

  private Optional<ServiceInstances> inMemory(String service) {
    ServiceInstances list =
        watches.computeIfAbsent(service, name -> client.watch(name, this::onChange)).instances();
    return list.isStale() && list.revision() == 0 ? Optional.empty() : Optional.of(list);
  }

  private void onChange(ServiceInstances list) {
    if (convert(list).isEmpty()
        ? available.remove(list.service())
        : available.add(list.service())) {
      heartbeat();
    }
  }

  /** Returns no names during an outage if none are cached, so that a gateway can still start. */
  @Override
  public List<String> getServices() {
    if (!isWatchingNames.getAndSet(true)) {
      var unused =
          client.watchServices(latest -> {
            names = latest;
            heartbeat();
          });
    }
    List<String> known = names;
    try {
      return known == null ? client.services() : known;
    } catch (MusterException e) {
      if (!e.code().equals(MusterException.UNAVAILABLE)) {
        throw e;
      }
      LOG.warn("Cannot list the services yet: " + e.getMessage());
      return List.of();
    }
  }

  /** Announces that a service came or went. A gateway then builds its routes again. */
  private void heartbeat() {
    if (!isClosed) {
      events.publishEvent(new HeartbeatEvent(this, heartbeats.incrementAndGet()));
    }
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext() == events) {
      isClosed = true;
    }
  }

  /** Succeeds during an outage, which would otherwise make every application unhealthy. */
  @Override
  public void probe() {}

  private static List<ServiceInstance> convert(ServiceInstances list) {
    return list.instances().stream()
        .filter(instance -> instance.weight() > 0)
        .map(instance -> convert(list.service(), instance))
        .toList();
  }

  /** Spring Cloud has only metadata, in which its load balancer looks for weights and zones. */
  private static ServiceInstance convert(String service, Instance instance) {
    Map<String, String> metadata = new HashMap<>(instance.metadata());
    // Spring's users put the weight in the metadata, and leave the field at its default.
    if (instance.weight() != 1 || !metadata.containsKey("weight")) {
      metadata.put("weight", Integer.toString(instance.weight()));
    }
    if (!instance.zone().isEmpty()) {
      metadata.put("zone", instance.zone());
    }
    Map.of(
            "region", instance.region(),
            "version", instance.version(),
            "tags", String.join(",", new TreeSet<>(instance.tags())))
        .forEach((key, value) -> {
          if (!value.isEmpty()) {
            metadata.putIfAbsent(key, value);
          }
        });
    if (instance.standing().isKept()) {
      metadata.put(KEPT, "true");
    }
    // Spring Boot Admin and the gRPC starter's discovery resolver read these keys.
    instance
        .port("management")
        .ifPresent(port -> metadata.putIfAbsent("management.port", Integer.toString(port)));
    instance
        .port("grpc")
        .ifPresent(port -> metadata.putIfAbsent("gRPC_port", Integer.toString(port)));
    String address = instance.address();
    String host = address.contains(":") && !address.startsWith("[") ? "[" + address + "]" : address;
    return new DefaultServiceInstance(
        instance.id(),
        service,
        host,
        instance.port(),
        Boolean.parseBoolean(metadata.get(SECURE)),
        metadata);
  }
}
