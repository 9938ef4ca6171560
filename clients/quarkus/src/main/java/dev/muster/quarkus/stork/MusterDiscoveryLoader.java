package dev.muster.quarkus.stork;

import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.config.ConfigWithType;
import io.smallrye.stork.api.config.ServiceConfig;
import io.smallrye.stork.spi.StorkInfrastructure;
import io.smallrye.stork.spi.internal.ServiceDiscoveryLoader;

/** Creates Stork service discoveries of type {@code muster}. */
public final class MusterDiscoveryLoader implements ServiceDiscoveryLoader {
  /** For the service loader. */
  public MusterDiscoveryLoader() {}

  @Override
  public ServiceDiscovery createServiceDiscovery(
      ConfigWithType config,
      String serviceName,
      ServiceConfig serviceConfig,
      StorkInfrastructure infrastructure) {
    Attributes attributes =
        new Attributes("the service discovery of '" + serviceName + "'", config);
    return new MusterDiscovery(
        attributes.connection().client(),
        attributes.get(Attributes.SERVICE).orElse(serviceName),
        attributes.selection(),
        attributes
            .get(Attributes.PORT)
            .or(() -> attributes.get(Attributes.PREFERRED_PORT))
            .orElse(""),
        attributes.get(Attributes.SECURE).map(Boolean::parseBoolean).orElse(null));
  }

  @Override
  public String type() {
    return Attributes.TYPE;
  }
}
