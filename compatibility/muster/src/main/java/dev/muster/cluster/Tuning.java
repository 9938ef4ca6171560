package dev.muster.cluster;

import java.time.Duration;

/**
 * Client settings that only make a test faster, or tolerant of a busy machine. They can hide a
 * fault, so {@code .ci/release} repeats the tests without them: {@code -Dmuster.defaults=true}.
 */
final class Tuning {
  private static final boolean USES_DEFAULTS = Boolean.getBoolean("muster.defaults");

  /** How long to wait for a client. By default, some poll only every 30 seconds. */
  static final Duration TIMEOUT = Duration.ofMinutes(USES_DEFAULTS ? 3 : 1);

  private Tuning() {}

  /** Returns the settings, or none in a run with the clients' defaults. */
  static String[] of(String... settings) {
    return USES_DEFAULTS ? new String[0] : settings;
  }

  /** Sets system properties, given as {@code name=value}, unless the clients use their defaults. */
  static void setSystemProperties(String... settings) {
    for (String setting : of(settings)) {
      String[] parts = setting.split("=", 2);
      System.setProperty(parts[0], parts[1]);
    }
  }
}
