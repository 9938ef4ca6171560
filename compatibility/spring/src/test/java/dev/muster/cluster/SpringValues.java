package dev.muster.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.boot.context.config.InvalidConfigDataPropertyException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/** Converts a Config Server's responses to comparable forms, without dropping any key. */
final class SpringValues {
  private SpringValues() {}

  /** Lists every source in order, with its file and its typed values. */
  static List<String> of(JsonNode environment) {
    List<String> all = new ArrayList<>();
    for (JsonNode source : environment.get("propertySources")) {
      String file =
          source
              .get("name")
              .asText()
              .replaceFirst(".*?(?:file \\[.*?/repository|muster:[^/]+)/([\\w./-]+).*", "$1")
              .replaceFirst(".*/repository/+", "");
      Map<String, String> values = new TreeMap<>();
      for (var property : source.get("source").properties()) {
        JsonNode value = property.getValue();
        values.put(property.getKey(), (value.isObject() ? value.get("value") : value).toString());
      }
      all.add(Path.of(file).normalize() + " " + values + "\n");
    }
    return all;
  }

  /** Returns the value that a running application sees for each key that it has received. */
  static Map<String, String> seenBy(Supplier<ConfigurableApplicationContext> start) {
    try (var application = start.get()) {
      return values(application.getEnvironment());
    } catch (InvalidConfigDataPropertyException rejected) {
      // The client rejects spring.profiles.* keys in its second response, from any server.
      return Map.of("rejected", rejected.getProperty().getName().toString());
    }
  }

  private static Map<String, String> values(ConfigurableEnvironment environment) {
    Map<String, String> values = new TreeMap<>();
    for (var source : environment.getPropertySources()) {
      if (source.getName().startsWith("configserver:")) {
        for (String key : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
          values.put(key, environment.resolvePlaceholders("${" + key + "}"));
        }
      }
    }
    return values;
  }
}
