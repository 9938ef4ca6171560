package dev.muster.compat.consul.agent;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.muster.compat.consul.GoFields;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Port;
import dev.muster.error.MusterException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An entry of a service's {@code Ports}. */
public record ServicePort(
    @Nullable String name, int port, @JsonProperty("Default") boolean isDefault) {

  /**
   * Validates the list, and returns the port for clients that know only one.
   *
   * @param single the service's {@code Port}, or 0
   */
  static int main(List<ServicePort> ports, int single) {
    if (ports.isEmpty()) {
      return single;
    }
    Set<String> names = new HashSet<>();
    for (ServicePort each : ports) {
      if (!GoFields.isSet(each.name)
          || !names.add(each.name)
          || each.port < 1
          || each.port > DiscoveryLimits.PORT_MAX) {
        throw MusterException.invalidField(
            "Ports", "must each have a unique Name, and a Port from 1 to 65535");
      }
    }
    List<ServicePort> defaults = ports.stream().filter(ServicePort::isDefault).toList();
    if (defaults.size() != 1) {
      throw MusterException.invalidField("Ports", "must have exactly one Default");
    }
    if (single != 0 && single != defaults.get(0).port) {
      throw MusterException.invalidField("Port", "must be omitted, or be the default of Ports");
    }
    return defaults.get(0).port;
  }

  /** Returns the ports that other protocols can show, whose rules for names are stricter. */
  static List<Port> named(List<ServicePort> ports) {
    return ports.stream()
        .filter(each -> each.name != null && each.name.matches(Port.NAME_PATTERN))
        .limit(DiscoveryLimits.PORTS_MAX)
        .map(each -> new Port(Objects.requireNonNull(each.name), each.port, null))
        .toList();
  }
}
