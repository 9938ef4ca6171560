package dev.muster.protocol.rest.discovery;

import dev.muster.discovery.instance.Instance;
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

  /**
   * Uses the requested port, else the one named {@code metrics}, else the main port. Returns null
   * if that is 0.
   */
  static @Nullable PrometheusTarget of(
      ServiceView service, InstanceView view, @Nullable String portName) {
    Instance instance = view.instance();
    Integer port = instance.port(portName == null ? "metrics" : portName);
    if (port == null && instance.port() == 0) {
      return null;
    }
    String host =
        instance.address().contains(":") ? "[" + instance.address() + "]" : instance.address();
    var target =
        new PrometheusTarget(
            List.of(host + ":" + (port == null ? instance.port() : port)), new TreeMap<>());
    target.label("namespace", service.namespace());
    target.label("service", service.name());
    target.label("id", view.id());
    target.label("health", view.health().text());
    target.label("traffic", view.acceptsTraffic());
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
