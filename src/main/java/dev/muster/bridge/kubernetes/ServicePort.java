package dev.muster.bridge.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.instance.Port;
import java.util.List;
import java.util.Locale;

/**
 * A port of a Service or an EndpointSlice. The two are matched by name.
 *
 * @param name empty if the port is the only one and has no name
 * @param number 0 if it has none
 */
record ServicePort(String name, int number, String protocol) {
  static final int HEAP_BYTES = 256;

  static List<ServicePort> read(JsonNode ports) {
    return ports
        .valueStream()
        .map(port ->
            new ServicePort(
                port.path("name").asText(""), port.path("port").asInt(), protocol(port)))
        .toList();
  }

  private static String protocol(JsonNode port) {
    String application = port.path("appProtocol").asText("").replace("kubernetes.io/", "");
    return application.matches(Port.PROTOCOL_PATTERN)
        ? application
        : port.path("protocol").asText("TCP").toLowerCase(Locale.ROOT);
  }

  /** Returns whether an instance can have this port among its named ones. */
  boolean isValid() {
    return number != 0 && name.matches(Port.NAME_PATTERN);
  }
}
