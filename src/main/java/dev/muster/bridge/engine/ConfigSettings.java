package dev.muster.bridge.engine;

import dev.muster.service.config.review.RequestedItem.PlannedRollout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys of the other server that a bridge follows.
 *
 * @param prefixes the prefixes of the keys, or an empty list for all keys
 * @param intervalSeconds how often the leader asks the server for changes
 * @param rollout the canary that delivers each change of another region, or null for none
 */
public record ConfigSettings(
    List<String> prefixes, int intervalSeconds, @Nullable PlannedRollout rollout) {
  public static final int PREFIXES_MAX = 16;
  public static final int PREFIX_CHARS_MAX = 512;
  public static final int INTERVAL_SECONDS_DEFAULT = 2;
  public static final int INTERVAL_SECONDS_MAX = 3_600;

  public ConfigSettings {
    prefixes = List.copyOf(prefixes);
  }
}
