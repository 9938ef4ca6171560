package dev.muster.service.config.effective;

import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.SpringEnvironment;
import dev.muster.format.Property;
import dev.muster.service.config.effective.Configuration.EffectiveLayer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An application's configuration as Spring's property sources. They are not merged, because Spring
 * treats {@code max-size} and {@code maxSize} as the same key.
 */
public record SpringConfiguration(List<EffectiveLayer> layers, List<SpringSource> sources) {
  public record SpringSource(@Nullable String item, Map<String, Object> values) {}

  public static SpringConfiguration of(Layers layers, Map<String, String> overrides) {
    List<SpringSource> sources = new ArrayList<>();
    for (Layer layer : new SpringEnvironment(layers.layers(), overrides).layers()) {
      boolean isItem = !layer.reason().equals(SpringEnvironment.OVERRIDES);
      Map<String, Object> values = SpringEnvironment.values(layer, SpringConfiguration::value);
      if (!values.isEmpty()) {
        sources.add(new SpringSource(isItem ? layer.item() : null, values));
      }
    }
    return new SpringConfiguration(
        layers.layers().stream().map(layer -> EffectiveLayer.of(layer, Long.MAX_VALUE)).toList(),
        sources);
  }

  /** Returns an integer beyond 64 bits as text, because clients would round it. */
  private static Object value(Property property) {
    Object value = SpringEnvironment.typedValue(property);
    return value instanceof BigInteger number && number.bitLength() >= Long.SIZE
        ? number.toString()
        : value;
  }
}
