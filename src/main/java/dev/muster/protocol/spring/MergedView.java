package dev.muster.protocol.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.config.effective.merge.SpringEnvironment;
import dev.muster.format.Property;
import dev.muster.format.edit.PropertyText;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Encodes an environment's merged properties as a file.
 *
 * @param resolves whether placeholders are resolved
 */
record MergedView(String extension, boolean resolves) {
  byte[] encode(SpringEnvironment environment) {
    Map<String, Property> merged = environment.merged();
    if (extension.equals("properties")) {
      // Config Server escapes nothing.
      String text =
          merged.entrySet().stream()
              .map(entry -> entry.getKey() + ": " + entry.getValue().value())
              .collect(Collectors.joining("\n"));
      return (resolves ? environment.resolve(text) : text).getBytes(UTF_8);
    }
    SortedMap<String, Property> sorted = new TreeMap<>(merged);
    sorted.replaceAll((key, property) -> resolveValue(property, environment));
    return extension.equals("json") ? PropertyText.nestedJson(sorted) : PropertyText.yaml(sorted);
  }

  /** Resolves a value. As in Config Server, the result stays quoted in JSON but not in YAML. */
  private Property resolveValue(Property property, SpringEnvironment environment) {
    if (!resolves || !property.value().contains("${")) {
      return property.kind() == Property.ValueKind.EMPTY_SEQUENCE
          ? property.withText("")
          : property;
    }
    String text = environment.resolve(property.value());
    return extension.equals("json")
        ? property.withText(text)
        : new Property(property.key(), text, Property.ValueKind.ofLiteral(text), 0, 0);
  }
}
