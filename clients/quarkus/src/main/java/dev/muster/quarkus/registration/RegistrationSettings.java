package dev.muster.quarkus.registration;

import dev.muster.client.Instance;
import dev.muster.client.Limits;
import dev.muster.client.Port;
import dev.muster.client.internal.framework.LocalAddress;
import dev.muster.quarkus.internal.DevServicesSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/** The {@code muster.registration.*} settings, with defaults from the Quarkus configuration. */
final class RegistrationSettings extends InstanceSettings {
  private static final Logger LOG = Logger.getLogger(RegistrationSettings.class);
  private static final String PREFIX = "muster.registration";
  static final String ENABLED = PREFIX + ".enabled";

  private final Config config;

  RegistrationSettings(Config config) {
    super(PREFIX, name -> config.getOptionalValue(PREFIX + "." + name, String.class));
    this.config = config;
  }

  boolean isEnabled() {
    return DevServicesSettings.over(key -> config.getOptionalValue(key, String.class))
        .apply(ENABLED)
        .map(text -> config.getConverter(Boolean.class).orElseThrow().convert(text))
        .orElse(false);
  }

  /** Parses the instance settings early, so that a typo fails startup and not a later retry. */
  void validate() {
    instance("localhost", port());
  }

  String service() {
    return get("service")
        .or(() -> quarkus("application.name"))
        .orElseThrow(() -> invalid("service", "is required without quarkus.application.name"));
  }

  boolean usesReadiness() {
    return config.getOptionalValue(PREFIX + ".readiness", Boolean.class).orElse(true);
  }

  Duration readinessInterval() {
    return seconds("readiness-interval-seconds", 2, 1, 3_600);
  }

  Duration drainTimeout() {
    return seconds("drain-timeout-seconds", 10, 0, Limits.POLL_WAIT_SECONDS_MAX);
  }

  /** Describes this process. Call it after startup, when Quarkus reports the port it has bound. */
  Instance localInstance(List<URI> servers, List<Port> boundPorts) {
    Instance instance =
        instance(address(servers), port())
            .withVersion(get("version").or(() -> quarkus("application.version")).orElse(""));
    for (Port bound : boundPorts) {
      if (instance.port(bound.name()).isEmpty()) {
        instance = instance.withPort(bound.name(), bound.number(), bound.protocol());
      }
    }
    boolean isSecure =
        !servesPlainHttp()
            || quarkus("http.ssl-port").equals(Optional.of(Integer.toString(port())));
    return isSecure && !instance.metadata().containsKey("secure")
        ? instance.withMetadata("secure", "true")
        : instance;
  }

  /** The default is the bind address or, for a wildcard, that of the interface facing Muster. */
  private String address(List<URI> servers) {
    try {
      InetAddress bound = InetAddress.getByName(quarkus("http.host").orElse("0.0.0.0"));
      Optional<String> configured = get("address");
      if (!bound.isAnyLocalAddress()) {
        return configured.orElse(LocalAddress.text(bound));
      }
      String address = configured.isPresent() ? configured.get() : addressFacing(servers);
      LocalAddress.loopbackWarning(address).ifPresent(LOG::warn);
      return address;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot determine this host's address. Set muster.registration.address", e);
    }
  }

  private static String addressFacing(List<URI> servers) throws IOException {
    InetAddress facing =
        LocalAddress.facing(servers).orElseThrow(() -> new IOException("No route to " + servers));
    return LocalAddress.text(LocalAddress.isExternal(facing) ? facing : LocalAddress.ofHost());
  }

  private boolean servesPlainHttp() {
    return quarkus("http.insecure-requests")
        .orElse(requiresClientCertificate() ? "disabled" : "enabled")
        .equalsIgnoreCase("enabled");
  }

  private boolean requiresClientCertificate() {
    return quarkus("http.ssl.client-auth").orElse("").equalsIgnoreCase("required");
  }

  private int port() {

    int port =
        number(
            "port",
            quarkus(servesPlainHttp() ? "http.port" : "http.ssl-port")
                .map(Integer::parseInt)
                .orElse(-1));
    if (port < 0) {
      throw invalid("port", "is required when the application has no HTTP server");
    }
    return port;
  }

  private Duration seconds(String name, int defaultValue, int min, int max) {
    int seconds = number(name, defaultValue);
    if (seconds < min || seconds > max) {
      throw invalid(name, "must be from " + min + " to " + max + ", not " + seconds);
    }
    return Duration.ofSeconds(seconds);
  }

  private Optional<String> quarkus(String name) {
    return config.getOptionalValue("quarkus." + name, String.class);
  }
}
