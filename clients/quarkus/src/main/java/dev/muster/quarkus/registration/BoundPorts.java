package dev.muster.quarkus.registration;

import dev.muster.client.Port;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.value.registry.ValueRegistry;
import io.quarkus.value.registry.ValueRegistry.RuntimeKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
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

  private static final int PROBE_TIMEOUT_MILLIS = 2_000;

  private BoundPorts() {}

  /** Reads the registry, because the configuration also has ports of servers that never started. */
  static List<Port> of(ValueRegistry bound, Config config) {
    List<Port> ports = new ArrayList<>();
    int management = bound.getOrDefault(RuntimeKey.intKey("quarkus.management.port"), -1);
    if (management <= 0) {
      management = fixedManagementPort(config);
    }
    if (management > 0) {
      ports.add(new Port("management", management, hasManagementKey(config) ? "https" : "http"));
    }
    int grpc = bound.getOrDefault(RuntimeKey.intKey("quarkus.grpc.server.port"), -1);
    if (grpc > 0) {
      ports.add(new Port("grpc", grpc, "grpc"));
    }
    return ports;
  }

  /**
   * Returns the configured management port if it is open, or else -1. Quarkus 3.33 puts only a
   * random port in the registry, and opens none if the interface has no routes.
   */
  private static int fixedManagementPort(Config config) {
    if (!config.getOptionalValue("quarkus.management.enabled", Boolean.class).orElse(false)) {
      return -1;
    }
    String setting = LaunchMode.current() == LaunchMode.TEST ? "test-port" : "port";
    int port = config.getValue("quarkus.management." + setting, Integer.class);
    try (Socket probe = new Socket(Proxy.NO_PROXY)) {
      InetAddress host =
          InetAddress.getByName(
              config.getOptionalValue("quarkus.management.host", String.class).orElse("0.0.0.0"));
      probe.connect(
          new InetSocketAddress(
              host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host, port),
          PROBE_TIMEOUT_MILLIS);
      return port;
    } catch (IOException | IllegalArgumentException notOpen) {
      return -1;
    }
  }

  private static boolean hasManagementKey(Config config) {
    return StreamSupport.stream(config.getPropertyNames().spliterator(), false)
        .filter(MANAGEMENT_KEY.asMatchPredicate())
        .anyMatch(name -> config.getOptionalValue(name, String.class).isPresent());
  }
}
