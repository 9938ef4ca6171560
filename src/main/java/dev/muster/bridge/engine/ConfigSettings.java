package dev.muster.bridge.engine;

import dev.muster.service.config.rollout.plan.PlannedRollout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys of the other server that a bridge follows.
 *
 * @param prefixes the prefixes of the keys, or an empty list for all keys
 * @param intervalSeconds how often the leader asks the server for changes
 * @param rollout the canary that delivers each change of another region, or null for none
 * @param labels whether another region's Spring labels are followed; null means no
 * @param access whether its roles, tokens and credentials are followed; null means no
 * @param overtaking whether one of its changes may be published before an earlier one; null means
 *     no
 */
public record ConfigSettings(
    List<String> prefixes,
    int intervalSeconds,
    @Nullable PlannedRollout rollout,
    @Nullable Boolean labels,
    @Nullable Boolean access,
    @Nullable Boolean overtaking) {
  public static final int PREFIXES_MAX = 16;
  public static final int PREFIX_CHARS_MAX = 512;
  public static final int INTERVAL_SECONDS_DEFAULT = 2;
  public static final int INTERVAL_SECONDS_MAX = 3_600;

  public ConfigSettings {
    prefixes = List.copyOf(prefixes);
  }

  public ConfigSettings(
      List<String> prefixes, int intervalSeconds, @Nullable PlannedRollout rollout) {
    this(prefixes, intervalSeconds, rollout, null, null, null);
  }

  public boolean selects(String key) {
    return prefixes.isEmpty() || prefixes.stream().anyMatch(key::startsWith);
  }

  public boolean allowsOvertaking() {
    return Boolean.TRUE.equals(overtaking);
  }

  /** Fills in an omitted {@link #overtaking}, which a new standby allows and a stored one keeps. */
  ConfigSettings replacing(@Nullable ConfigSettings stored) {
    Boolean kept = stored == null ? Boolean.TRUE : stored.overtaking;
    return overtaking != null
        ? this
        : new ConfigSettings(prefixes, intervalSeconds, rollout, labels, access, kept);
  }

  public boolean followsLabels() {
    return Boolean.TRUE.equals(labels);
  }

  public boolean followsAccess() {
    return Boolean.TRUE.equals(access);
  }

  /** Returns whether these prefixes select every key that the other ones do. */
  boolean covers(ConfigSettings other) {
    return other.prefixes.isEmpty()
        ? coversPrefix("")
        : other.prefixes.stream().allMatch(this::coversPrefix);
  }

  /** Consul's prefixes are part of a URL's path, in which a server may resolve {@code ..}. */
  private boolean coversPrefix(String prefix) {
    return !prefix.contains("..")
        && (prefixes.isEmpty() || prefixes.stream().anyMatch(prefix::startsWith));
  }
}
