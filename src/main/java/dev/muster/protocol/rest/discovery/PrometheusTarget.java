package dev.muster.protocol.rest.discovery;

import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.Port;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** One instance as a Prometheus {@code http_sd} target group. */
@Schema
public record PrometheusTarget(List<String> targets, Map<String, String> labels) {
  /** Prometheus drops the whole list if a label name has one of these characters. */
  private static final Pattern INVALID_LABEL_CHARACTER = Pattern.compile("[^A-Za-z0-9_]");

  /** Describes the instance for Prometheus. Returns null if it has no port. */
  static @Nullable PrometheusTarget of(
      ServiceView service, InstanceView view, @Nullable String portName) {
    Instance instance = view.instance();
    Port port = scrapedPort(instance, portName);
    if (port == null && instance.port() == 0) {
      return null;
    }
    String host =
        instance.address().contains(":") ? "[" + instance.address() + "]" : instance.address();
    var target =
        new PrometheusTarget(
            List.of(host + ":" + (port == null ? instance.port() : port.number())),
            new TreeMap<>());
    if (port == null ? isSecure(instance) : "https".equals(port.protocol())) {
      target.labels.put("__scheme__", "https");
    }
    target.label("namespace", service.namespace());
    target.label("service", service.name());
    target.label("id", view.id());
    target.label("health", view.health().text());
    target.label("traffic", !view.traffic().isOut());
    target.label("address", instance.address());
    target.label("port", instance.port());
    target.label("weight", instance.weight());
    target.label("zone", instance.zone());
    target.label("region", instance.region());
    target.label("version", instance.version());
    instance.ports().forEach(named -> target.label("port_" + named.name(), named.number()));
    if (!instance.tags().isEmpty()) {
      // The outer commas let a regular expression match a whole tag: .*,v2,.*
      target.label("tags", "," + String.join(",", instance.tags()) + ",");
    }
    instance.tags().forEach(tag -> target.label("tag_" + tag, true));
    instance.metadata().forEach((key, value) -> target.label("metadata_" + key, value));
    return target;
  }

  /** Returns the requested port, else that for metrics or management, or null for the main one. */
  private static @Nullable Port scrapedPort(Instance instance, @Nullable String requested) {
    for (String name : requested == null ? List.of("metrics", "management") : List.of(requested)) {
      for (Port port : instance.ports()) {
        if (port.name().equals(name)) {
          return port;
        }
      }
    }
    return instance
        .managementPortInMetadata()
        .map(number -> new Port("management", number, isSecure(instance) ? "https" : null))
        .orElse(null);
  }

  private static boolean isSecure(Instance instance) {
    return Boolean.parseBoolean(instance.metadata().get("secure"));
  }

  private void label(String name, @Nullable Object value) {
    if (value != null) {
      labels.put(
          "__meta_muster_"
              + INVALID_LABEL_CHARACTER
                  .matcher(name)
                  .replaceAll(match -> "_".repeat(match.group().length())),
          value.toString());
    }
  }
}
