package dev.muster.quarkus.stork;

import dev.muster.quarkus.Connection;
import io.smallrye.stork.Stork;
import io.smallrye.stork.api.ServiceDefinition;
import io.smallrye.stork.spi.config.SimpleServiceConfig.SimpleLoadBalancerConfig;
import io.smallrye.stork.spi.config.SimpleServiceConfig.SimpleServiceDiscoveryConfig;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.ConfigProvider;

/** Defines the Stork services that have no configuration. Loaded only if Stork is present. */
final class DefaultServices {
  private static final Set<String> GRPC_NAMES = ConcurrentHashMap.newKeySet();

  private DefaultServices() {}

  /** Defines a service on its instances' gRPC ports. */
  static void forGrpc(String service) {
    if (defineIfAbsent(service, Map.of(Attributes.PREFERRED_PORT, "grpc"))) {
      GRPC_NAMES.add(service);
    }
  }

  /**
   * Defines a service on its main ports, and returns its name in Stork. A Stork service has only
   * one port, so the name differs if a gRPC client calls the service too.
   */
  static String forRest(String service) {
    String name = GRPC_NAMES.contains(service) ? service + ".muster-http" : service;
    defineIfAbsent(name, Map.of(Attributes.SERVICE, service));
    return name;
  }

  // Stork's own defineIfAbsent creates the discovery, and with it a watch, before it checks.
  private static synchronized boolean defineIfAbsent(String name, Map<String, String> attributes) {
    Stork stork = Stork.getInstance();
    if (stork == null
        || stork.getServiceOptional(name).isPresent()
        || Connection.from(ConfigProvider.getConfig()).isEmpty()) {
      return false;
    }
    stork.defineIfAbsent(
        name,
        ServiceDefinition.of(
            new SimpleServiceDiscoveryConfig(Attributes.TYPE, attributes),
            new SimpleLoadBalancerConfig(Attributes.TYPE, Map.of())));
    return true;
  }
}
