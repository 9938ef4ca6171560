package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An application's configuration as merged by the server. References such as {@code ${db.host}} are
 * not resolved, so that the application can resolve them against all of its sources.
 *
 * @param layers the merged items, lowest precedence first
 * @param isStale whether it was read from the disk cache
 */
public record EffectiveConfig(
    List<Layer> layers, Map<String, Property> properties, boolean isStale) {
  /** How servers without the {@code withheld} field mark a withheld secret. */
  private static final String LEGACY_WITHHELD_REASON = "it is secret, and you may not reveal it";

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

  public EffectiveConfig {
    layers = List.copyOf(layers);
    properties = Map.copyOf(properties);
  }

  /** Decodes a response body. Fails if it is malformed or the server withheld a secret layer. */
  static EffectiveConfig decode(byte[] json, boolean isStale) {
    JsonBody body = JsonBody.of(json);
    for (JsonBody ignored : body.objects("ignored")) {
      if (isSet(ignored, "withheld") || ignored.text("reason").equals(LEGACY_WITHHELD_REASON)) {
        String detail =
            "The secret item " + ignored.text("item") + " requires the reveal permission";
        throw new MusterException("not-allowed", 403, detail, Outcome.NOT_DONE, -1, 0, null);
      }
    }
    List<Layer> layers =
        body.objects("layers").stream().map(EffectiveConfig::layer).distinct().toList();
    Map<String, Layer> byItem = new HashMap<>();
    layers.forEach(layer -> byItem.put(layer.item(), layer));
    Map<String, Property> properties = new HashMap<>();
    for (JsonBody property : body.objects("properties")) {
      Layer layer = byItem.get(property.text("item"));
      if (layer == null) {
        throw new MusterException(
            MusterException.INVALID_ANSWER,
            "The response lacks the layer " + property.text("item"));
      }
      properties.put(property.text("key"), new Property(property.text("value"), layer));
    }
    return new EffectiveConfig(layers, properties, isStale);
  }

  private static Layer layer(JsonBody json) {
    return new Layer(
        json.text("item"), json.number("revision"), isSet(json, "rollout"), isSet(json, "secret"));
  }

  private static boolean isSet(JsonBody json, String flag) {
    return json.has(flag) && json.flag(flag);
  }
}
