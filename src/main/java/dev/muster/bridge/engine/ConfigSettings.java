package dev.muster.bridge.engine;

import java.util.List;

/**
 * Which of the other server's configuration a bridge follows.
 *
 * @param prefixes empty for all keys
 */
public record ConfigSettings(List<String> prefixes, int intervalSeconds) {
  public static final int PREFIXES_MAX = 16;
  public static final int PREFIX_CHARS_MAX = 512;
  public static final int INTERVAL_SECONDS_DEFAULT = 2;
  public static final int INTERVAL_SECONDS_MAX = 3_600;

  public ConfigSettings {
    prefixes = List.copyOf(prefixes);
  }
}
