package dev.muster.bridge.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;

/**
 * Translates {@code retainSeconds} between a bridge's settings and their stored JSON.
 *
 * <p>A flag says whether the retention is unlimited, and overrides the seconds beside it. Without
 * the flag, a permanent bridge's 300 seconds may not have been chosen. They count as unlimited,
 * because keeping a copy by mistake does less harm than removing it.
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
