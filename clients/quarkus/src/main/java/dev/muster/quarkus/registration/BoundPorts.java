package dev.muster.quarkus.registration;

import dev.muster.client.Port;
import io.quarkus.value.registry.ValueRegistry;
import io.quarkus.value.registry.ValueRegistry.RuntimeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.eclipse.microprofile.config.Config;

/** Finds the ports that a started application has opened besides its HTTP port. */
final class BoundPorts {
  /** The settings that give the management interface a key. It also uses the default key store. */
  private static final Pattern MANAGEMENT_KEY =
      Pattern.compile(
          "quarkus.(management.tls-configuration-name"
              + "|management.ssl.certificate.(key-files|key-store-file)"
              + "|tls.key-store.(pem.+key|p12.path|jks.path))");

  private BoundPorts() {}

  /** Reads the registry, because the configuration also has ports of servers that never started. */
  static List<Port> of(ValueRegistry bound, Config config) {
    List<Port> ports = new ArrayList<>();
    int management = bound.getOrDefault(RuntimeKey.intKey("quarkus.management.port"), -1);
    if (management > 0) {
      ports.add(new Port("management", management, hasManagementKey(config) ? "https" : "http"));
    }
    int grpc = bound.getOrDefault(RuntimeKey.intKey("quarkus.grpc.server.port"), -1);
    if (grpc > 0) {
      ports.add(new Port("grpc", grpc, "grpc"));
    }
    return ports;
  }

  private static boolean hasManagementKey(Config config) {
    return StreamSupport.stream(config.getPropertyNames().spliterator(), false)
        .filter(MANAGEMENT_KEY.asMatchPredicate())
        .anyMatch(name -> config.getOptionalValue(name, String.class).isPresent());
  }
}
