package dev.muster.spring.discovery;

import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.ServiceInstances;
import dev.muster.client.ServiceWatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Returns the instances that should get traffic. It watches each service from its first lookup on,
 * and then answers from memory, also during an outage.
 */
final class MusterDiscoveryClient implements DiscoveryClient {
  /** The metadata key whose value {@code true} marks an instance that serves HTTPS. */
  static final String SECURE = "secure";

  private final Muster client;
  private final Map<String, ServiceWatch> watches = new ConcurrentHashMap<>();

  MusterDiscoveryClient(Muster client) {
    this.client = client;
  }

  @Override
  public String description() {
    return "Muster";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return watched(service).orElseGet(() -> convert(client.instances(service)));
  }

  /** Returns the instances without blocking, or empty until the watch has loaded them. */
  Optional<List<ServiceInstance>> watched(String service) {
    ServiceInstances list = watches.computeIfAbsent(service, client::watch).instances();
    return list.isStale() && list.revision() == 0 ? Optional.empty() : Optional.of(convert(list));
  }

  @Override
  public List<String> getServices() {
    return client.services();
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

  /** Adds the metadata that Spring Cloud LoadBalancer reads for weights and zones. */
  private static ServiceInstance convert(String service, Instance instance) {
    Map<String, String> metadata = new HashMap<>(instance.metadata());
    metadata.put("weight", Integer.toString(instance.weight()));
    if (!instance.zone().isEmpty()) {
      metadata.put("zone", instance.zone());
    }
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
