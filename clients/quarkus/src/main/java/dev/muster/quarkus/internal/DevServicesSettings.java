package dev.muster.quarkus.internal;

import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Applies the settings that Dev Services provide, but only while the application uses their server.
 * A test can set another URL after the build, and that server must not get Dev Services' defaults.
 */
public final class DevServicesSettings {
  /** Dev Services provide a setting under its name with this prefix. */
  public static final String PREFIX = "devservices.";

  private static final String URL = "muster.url";

  /** Configured values of these settings belong to another cluster, so they are ignored. */
  private static final Set<String> REPLACED =
      Set.of(
          "muster.cache-directory",
          "muster.cache-key-file",
          "muster.token",
          "muster.token-file",
          "muster.tls.ca",
          "muster.tls.certificate",
          "muster.tls.key");

  private DevServicesSettings() {}

  /** Returns a lookup that combines the configured settings with those of Dev Services. */
  public static Function<String, Optional<String>> over(
      Function<String, Optional<String>> configured) {
    Optional<String> url = configured.apply(PREFIX + URL);
    if (url.isEmpty() || !configured.apply(URL).orElse(url.get()).equals(url.get())) {
      return configured;
    }
    return key ->
        configured
            .apply(key)
            .filter(value -> !REPLACED.contains(key))
            .or(() -> configured.apply(PREFIX + key));
  }
}
