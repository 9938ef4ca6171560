package dev.muster.protocol.spring;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.effective.ConfigServerSettings;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The application, profiles and label in a request's path. The first two are comma-separated. */
record ConfigRequest(String name, String profiles, @Nullable String label) {
  private static final int APPS_MAX = 8;

  private static final String ESCAPED_SLASH = "(_)";

  ConfigRequest {
    name = name.replace(ESCAPED_SLASH, "/");
    label = label == null ? null : label.replace(ESCAPED_SLASH, "/");
  }

  static ConfigRequest of(Exchange exchange, @Nullable String label) {
    return new ConfigRequest(exchange.path("name"), exchange.path("profiles"), label);
  }

  /** Parses a file name of the form {@code name-profiles}. Only the name may contain hyphens. */
  static ConfigRequest ofFileName(Exchange exchange, @Nullable String label) {
    String view = exchange.path("view");
    int hyphen = view.lastIndexOf('-');
    if (hyphen < 0) {
      throw new MusterException(
          ErrorCode.NOT_FOUND, "The file name must include a profile, as in cart-default.yml.");
    }
    return new ConfigRequest(view.substring(0, hyphen), view.substring(hyphen + 1), label);
  }

  /** Validates the request and returns the configuration that it selects. */
  ClientSpec select(Exchange exchange, ConfigServerSettings settings, Labels namespaces) {
    List<String> apps = split("application", name, APPS_MAX);
    List<String> requested = split("profile", profiles, EffectiveLimits.PROFILES_MAX);
    if (!requested.stream().allMatch(ClientSpec::isProfile)) {
      throw MusterException.invalidParameter(
          "profile", "must be names of " + ClientSpec.PROFILE_RULE);
    }
    if (name.contains("*")) {
      throw MusterException.invalidParameter("application", "must not contain '*'");
    }
    String namespace = namespaces.namespace(exchange.namespace(), label);
    apps.forEach(app -> new ItemKey(namespace, app).path()); // Validates the names.
    int last = apps.size() - 1;
    return new ClientSpec(
        namespace,
        apps.get(last),
        requested,
        labels(exchange),
        List.of(),
        ClientSpec.EXTENSIONS,
        apps.subList(0, last),
        settings.rules(apps, requested, label));
  }

  /** Like Config Server, assumes that the client runs on the server's cloud platform. */
  private static SortedMap<String, String> labels(Exchange exchange) {
    SortedMap<String, String> labels = new TreeMap<>(exchange.call().caller().labels());
    if (System.getenv("VCAP_APPLICATION") != null) {
      labels.putIfAbsent("cloud-platform", "cloud_foundry");
    } else if (System.getenv("KUBERNETES_SERVICE_HOST") != null) {
      labels.putIfAbsent("cloud-platform", "kubernetes");
    }
    return labels;
  }

  private static List<String> split(String parameter, String text, int max) {
    List<String> names =
        Stream.of(text.split(",", -1))
            .map(String::strip)
            .filter(part -> !part.isEmpty())
            .distinct()
            .toList();
    if (names.isEmpty() || names.size() > max) {
      throw MusterException.invalidParameter(parameter, "must have 1 to " + max + " names");
    }
    return names;
  }
}
