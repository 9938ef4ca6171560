package dev.muster.bridge.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;

/**
 * Translates {@code retainSeconds} between a bridge's settings and their stored JSON.
 *
 * <p>Version 0.3.0 has no unlimited retention, and would remove the copies at once if it read 0. So
 * a flag stands for it, beside that version's default. A definition without the flag comes from
 * 0.3.0, which did not record whether its default was chosen. It gets today's default, because
 * keeping a copy by mistake does less harm than removing it.
 */
final class StoredRetention {
  private static final String SETTINGS = "/target/settings";
  private static final String SECONDS = "retainSeconds";
  private static final String UNLIMITED = "retainUnlimited";

  private StoredRetention() {}

  /** Changes a definition or a retired target to the form in which it is stored. */
  static JsonNode encode(JsonNode json) {
    if (json.at(SETTINGS) instanceof ObjectNode settings) {
      boolean isUnlimited = settings.path(SECONDS).asInt() == BridgeSettings.RETAIN_UNLIMITED;
      settings.put(UNLIMITED, isUnlimited);
      if (isUnlimited) {
        settings.put(SECONDS, BridgeSettings.RETAIN_SECONDS_DEFAULT);
      }
    }
    return json;
  }

  /** Reverses {@link #encode}. */
  static JsonNode decode(JsonNode json) {
    if (json.at(SETTINGS) instanceof ObjectNode settings) {
      var type =
          BridgeSettings.Type.valueOf(settings.path("type").asText().toUpperCase(Locale.ROOT));
      boolean hasOldDefault =
          type.isPermanent()
              && settings.path(SECONDS).asInt() == BridgeSettings.RETAIN_SECONDS_DEFAULT;
      if (settings.path(UNLIMITED).asBoolean(hasOldDefault)) {
        settings.put(SECONDS, BridgeSettings.RETAIN_UNLIMITED);
      }
    }
    return json;
  }
}
