package dev.muster.config.effective.merge;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layer;
import dev.muster.format.Property;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Merges layers and resolves placeholders as Config Server does. It is not thread-safe. */
public final class SpringEnvironment {
  /** The item name of the layer that holds the server's overrides. */
  public static final String OVERRIDES = "overrides";

  private static final Pattern ESCAPED = Pattern.compile("\\\\{1,2}\\$\\{");

  private final List<Layer> lowestFirst;
  private final ReferenceResolver references;

  public SpringEnvironment(List<Layer> layers, Map<String, String> overrides) {
    Map<String, Property> properties = new LinkedHashMap<>();
    overrides.forEach((key, value) ->
        properties.put(key, new Property(key, value, Property.ValueKind.STRING, 0, 0)));
    lowestFirst = new ArrayList<>(layers);
    lowestFirst.removeIf(layer -> layer.isInactive() || layer.reason().equals(Layer.REMOVED));
    lowestFirst.add(
        new Layer(OVERRIDES, 0, "", 0, "", OVERRIDES, false, false, -1, properties, null));
    references = ReferenceResolver.ofConfigServer(key -> Merge.Definition.find(lowestFirst, key));
  }

  /** Returns the layers, lowest precedence first. The last one holds the overrides. */
  public List<Layer> layers() {
    return Collections.unmodifiableList(lowestFirst);
  }

  /**
   * Merges the layers. A list is replaced as a whole, so all keys with the same text before a
   * bracket come from one layer.
   */
  public Map<String, Property> merged() {
    Map<String, Property> merged = new LinkedHashMap<>();
    Map<String, Map<String, Property>> lists = new LinkedHashMap<>();
    for (Layer layer : lowestFirst) {
      Map<String, Map<String, Property>> own = new LinkedHashMap<>();
      layer
          .properties()
          .forEach((key, property) -> {
            int bracket = key.indexOf('[');
            Map<String, Property> target =
                bracket < 0
                    ? merged
                    : own.computeIfAbsent(key.substring(0, bracket), list -> new LinkedHashMap<>());
            target.put(key, property);
          });
      lists.putAll(own);
    }
    lists.values().forEach(merged::putAll);
    return merged;
  }

  /** Returns a layer's properties as a Spring property source has them, in the item's order. */
  public static Map<String, Object> values(Layer layer, Function<Property, Object> encoding) {
    Map<String, Object> values = new LinkedHashMap<>();
    layer
        .properties()
        .forEach((key, property) -> {
          if (property.kind() != Property.ValueKind.EMPTY_MAPPING) {
            values.put(key, encoding.apply(property));
          }
        });
    return values;
  }

  /** Returns a property's value as a boolean, a number or a string. */
  public static Object typedValue(Property property) {
    String text = property.value();
    try {
      return switch (property.kind()) {
        case BOOLEAN -> Boolean.valueOf(text);
        case INTEGER -> new BigInteger(text);
        case DECIMAL -> Double.valueOf(text);
        default -> text;
      };
    } catch (NumberFormatException notFinite) {
      return text;
    }
  }

  /**
   * Replaces the placeholders in a text. Unknown ones stay as written.
   *
   * @throws EffectiveException if they are cyclic or exceed a limit
   */
  public String resolve(String text) {
    String masked = ESCAPED.matcher(text).replaceAll("\\$_{");
    return references.interpolate(masked).replace("$_{", "${");
  }
}
