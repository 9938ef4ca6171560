package dev.muster.quarkus.stork;

import dev.muster.quarkus.Classpath;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Resolves the hosts of gRPC clients with {@code name-resolver=stork} through Muster. */
@Singleton
final class GrpcDiscovery {
  /** Runs before the application's observers, which may already call a service. */
  void onStartup(@Observes @Priority(0) StartupEvent event) {
    if (Classpath.HAS_STORK && Classpath.HAS_GRPC) {
      GrpcBalancerGuard.install();
    }
    Config config = ConfigProvider.getConfig();
    for (String name : config.getPropertyNames()) {
      if (Classpath.HAS_STORK
          && name.startsWith("quarkus.grpc.clients.")
          && name.endsWith(".name-resolver")
          && "stork".equalsIgnoreCase(config.getConfigValue(name).getValue())) {
        config
            .getOptionalValue(name.replaceFirst("name-resolver$", "host"), String.class)
            .ifPresent(DefaultServices::forGrpc);
      }
    }
  }
}
