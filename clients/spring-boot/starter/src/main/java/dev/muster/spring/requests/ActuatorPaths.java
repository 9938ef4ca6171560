package dev.muster.spring.requests;

import dev.muster.client.internal.framework.Probes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Finds Actuator's paths in its settings, which unlike its classes are the same in Boot 3 and 4.
 */
final class ActuatorPaths {
  private static final String WEB = "management.endpoints.web.";
  private static final String ON_MAIN_PORT = "server:";

  private ActuatorPaths() {}

  /** Returns the probes on the main port, relative to the context path. */
  static Probes probes(Environment environment, String dispatcherPath) {
    List<String> paths = new ArrayList<>(List.of("livez", "readyz"));
    String base = Probes.normalize(environment.getProperty(WEB + "base-path", "/actuator"));
    if (base.isEmpty()) {
      for (String endpoint : List.of("health", "info", "metrics", "prometheus")) {
        paths.add(environment.getProperty(WEB + "path-mapping." + endpoint, endpoint));
      }
    } else {
      paths.add(base);
    }
    // Of a health group's settings, only additional-path has such a value.
    Binder.get(environment)
        .bind("management.endpoint.health.group", Bindable.mapOf(String.class, String.class))
        .orElseGet(Map::of)
        .values()
        .stream()
        .filter(value -> value.startsWith(ON_MAIN_PORT))
        .forEach(value -> paths.add(value.substring(ON_MAIN_PORT.length())));
    return new Probes(paths.stream().map(path -> dispatcherPath + "/" + path).toList());
  }
}
