package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An application's configuration as merged by the server. References such as {@code ${db.host}} are
 * not resolved, so that the application can resolve them against all of its sources.
 *
 * @param layers the merged items, lowest precedence first
 * @param isStale whether it was read from the disk cache
 * @param sources the unmerged values, lowest precedence first; empty unless the query is {@link
 *     EffectiveQuery#ofSpringApp}
 */
public record EffectiveConfig(
    List<Layer> layers, Map<String, Property> properties, boolean isStale, List<Source> sources) {
  /**
   * One revision of an item.
   *
   * @param isCanary whether the content comes from a rollout in progress
   */
  public record Layer(String item, long revision, boolean isCanary, boolean isSecret) {
    @Override
    public String toString() {
      return item + "@" + revision;
    }
  }

  /** A value and the layer that defines it. */
  public record Property(String value, Layer layer) {
    /** Omits the value, which may be a secret. */
    @Override
    public String toString() {
      return "value from " + layer;
    }
  }

  /**
   * The strings, numbers and booleans of one document, in its order.
   *
   * @param layer null for the servers' overrides, which {@link #properties} does not include
   */
  public record Source(@Nullable Layer layer, Map<String, Object> values) {
    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
      return "values from " + layer;
    }
  }

  public EffectiveConfig {
    layers = List.copyOf(layers);
    properties = Map.copyOf(properties);
    sources = List.copyOf(sources);
  }

  /** Creates a configuration without sources. */
  public EffectiveConfig(List<Layer> layers, Map<String, Property> properties, boolean isStale) {
    this(layers, properties, isStale, List.of());
  }

  /** Like {@link #equals}, but ignores {@link #isStale}. */
  boolean hasValuesOf(@Nullable EffectiveConfig other) {
    return other != null
        && layers.equals(other.layers)
        && properties.equals(other.properties)
        && sources.equals(other.sources);
  }

  /** Decodes a response body. Fails if it is malformed or the server withheld a secret layer. */
  static EffectiveConfig decode(byte[] json, boolean isStale) {
    JsonBody body = JsonBody.of(json);
    List<Layer> layers =
        body.objects("layers").stream().map(EffectiveConfig::layer).distinct().toList();
    Map<String, Layer> byItem = new HashMap<>();
    layers.forEach(layer -> byItem.put(layer.item(), layer));
    if (body.has("sources")) {
      return ofSources(
          layers,
          body.objects("sources").stream().map(source -> source(source, byItem)).toList(),
          isStale);
    }
    for (JsonBody ignored : body.objects("ignored")) {
      if (ignored.isSet("withheld")) {
        String detail =
            "The secret item " + ignored.text("item") + " requires the reveal permission";
        throw new MusterException("not-allowed", 403, detail, Outcome.NOT_DONE, -1, 0, null);
      }
    }
    Map<String, Property> properties = new HashMap<>();
    for (JsonBody property : body.objects("properties")) {
      properties.put(
          property.text("key"), new Property(property.text("value"), layerOf(property, byItem)));
    }
    return new EffectiveConfig(layers, properties, isStale);
  }

  private static EffectiveConfig ofSources(
      List<Layer> layers, List<Source> sources, boolean isStale) {
    Map<String, Property> properties = new HashMap<>();
    for (Source source : sources) {
      Layer layer = source.layer();
      if (layer != null) {
        source
            .values()
            .forEach((key, value) -> properties.put(key, new Property(value.toString(), layer)));
      }
    }
    return new EffectiveConfig(layers, properties, isStale, sources);
  }

  private static Source source(JsonBody json, Map<String, Layer> byItem) {
    Map<String, Object> values = new LinkedHashMap<>();
    json.object("values")
        .members()
        .forEach((key, value) -> values.put(key, value == null ? "" : value));
    return new Source(
        json.has("item") ? layerOf(json, byItem) : null, Collections.unmodifiableMap(values));
  }

  private static Layer layerOf(JsonBody json, Map<String, Layer> byItem) {
    Layer layer = byItem.get(json.text("item"));
    if (layer == null) {
      throw new MusterException(
          MusterException.INVALID_ANSWER, "The response lacks the layer " + json.text("item"));
    }
    return layer;
  }

  private static Layer layer(JsonBody json) {
    return new Layer(
        json.text("item"), json.number("revision"), json.isSet("rollout"), json.isSet("secret"));
  }
}
