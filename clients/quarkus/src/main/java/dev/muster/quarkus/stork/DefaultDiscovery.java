package dev.muster.quarkus.stork;

import dev.muster.quarkus.Classpath;
import dev.muster.quarkus.Connection;
import io.smallrye.stork.Stork;
import io.smallrye.stork.api.ServiceDefinition;
import io.smallrye.stork.spi.config.SimpleServiceConfig.SimpleLoadBalancerConfig;
import io.smallrye.stork.spi.config.SimpleServiceConfig.SimpleServiceDiscoveryConfig;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import java.net.URI;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.rest.client.RestClientBuilder;
import org.eclipse.microprofile.rest.client.spi.RestClientListener;

/** Resolves {@code stork://name} through Muster when Stork has no configuration for the name. */
public final class DefaultDiscovery implements RestClientListener, ClientRequestFilter {
  private static final int BEFORE_STORK_FILTER = Priorities.AUTHENTICATION - 1;

  /** For the service loader. */
  public DefaultDiscovery() {}

  @Override
  public void onNewClient(Class<?> serviceInterface, RestClientBuilder builder) {
    if (Connection.from(ConfigProvider.getConfig()).isPresent()) {
      builder.register(this, BEFORE_STORK_FILTER);
    }
  }

  @Override
  public void filter(ClientRequestContext request) {
    URI uri = request.getUri();
    if (Classpath.HAS_STORK
        && ("stork".equals(uri.getScheme()) || "storks".equals(uri.getScheme()))
        && uri.getHost() != null) {
      Services.defineIfAbsent(uri.getHost());
    }
  }

  /** A separate class, so that REST clients load without Stork. */
  private static final class Services {
    // Stork's own defineIfAbsent creates the discovery, and with it a watch, before it checks.
    static synchronized void defineIfAbsent(String name) {
      Stork stork = Stork.getInstance();
      if (stork.getServiceOptional(name).isEmpty()) {
        stork.defineIfAbsent(
            name,
            ServiceDefinition.of(
                new SimpleServiceDiscoveryConfig(Attributes.TYPE, Map.of()),
                new SimpleLoadBalancerConfig(Attributes.TYPE, Map.of())));
      }
    }
  }
}
