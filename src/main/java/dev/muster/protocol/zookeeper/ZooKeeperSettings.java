package dev.muster.protocol.zookeeper;

import dev.muster.store.core.Limits;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The settings of the ZooKeeper adapter.
 *
 * @param address the bind address
 * @param port 0 for any free port
 * @param tickMillis the unit of the default session timeout bounds
 * @param sessionMillisMin the minimum session timeout; 0 for 2 ticks
 * @param sessionMillisMax the maximum session timeout; 0 for 20 ticks
 * @param frameBytesMax a larger request closes the connection, like {@code jute.maxbuffer}
 * @param connectionsPerAddressMax 0 for no limit
 * @param superUser {@code name:hash} of a user who bypasses ACLs, like {@code superDigest}
 * @param enforcesQuotas whether to reject writes that exceed a hard quota
 * @param readOnlyMode whether clients that opt in may read without a quorum
 * @param words the allowed four-letter commands; {@code *} for all
 */
public record ZooKeeperSettings(
    String address,
    int port,
    int tickMillis,
    int sessionMillisMin,
    int sessionMillisMax,
    int frameBytesMax,
    int connectionsPerAddressMax,
    Optional<String> superUser,
    boolean enforcesQuotas,
    boolean readOnlyMode,
    Set<String> words) {

  /** A SHA-1 has 20 bytes, which are 28 characters of Base64. */
  private static final Pattern SUPER_USER = Pattern.compile("[^:]+:[A-Za-z0-9+/]{27}=");

  /**
   * Validates and converts the configured values.
   *
   * @throws IllegalArgumentException naming the invalid setting
   */
  public static ZooKeeperSettings of(
      String address,
      int port,
      Duration tick,
      Optional<Duration> sessionMin,
      Optional<Duration> sessionMax,
      int frameBytesMax,
      int connectionsPerAddressMax,
      Optional<String> superUser,
      boolean enforcesQuotas,
      boolean readOnlyMode,
      Set<String> words) {
    checkRange("port", port, 0, 65_535);
    long tickMillis = tick.toMillis();
    if (tickMillis < ZooKeeperLimits.TICK_MILLIS_MIN
        || tickMillis > ZooKeeperLimits.TICK_MILLIS_MAX) {
      throw new IllegalArgumentException(
          "muster.zookeeper.tick is %d ms, but must be %d to %d ms, for example 2000ms."
                  .formatted(
                      tickMillis, ZooKeeperLimits.TICK_MILLIS_MIN, ZooKeeperLimits.TICK_MILLIS_MAX)
              + " A value without a unit is in seconds.");
    }
    checkRange(
        "request-bytes",
        frameBytesMax,
        ZooKeeperLimits.FRAME_BYTES_MIN,
        ZooKeeperLimits.FRAME_BYTES_MAX);
    checkRange("connections-per-address", connectionsPerAddressMax, 0, Integer.MAX_VALUE);
    for (String word : words) {
      if (!FourLetterWords.isKnown(word)) {
        throw new IllegalArgumentException(
            "muster.zookeeper.words contains the unknown command '"
                + word
                + "'. Use * to allow all commands.");
      }
    }
    if (superUser.isPresent() && !SUPER_USER.matcher(superUser.get()).matches()) {
      throw new IllegalArgumentException(
          "muster.zookeeper.super-user must be name:hash, where hash is the Base64 SHA-1 of"
              + " name:password.");
    }
    return new ZooKeeperSettings(
        address,
        port,
        (int) tickMillis,
        millis("min-session-timeout", sessionMin),
        millis("max-session-timeout", sessionMax),
        frameBytesMax,
        connectionsPerAddressMax,
        superUser,
        enforcesQuotas,
        readOnlyMode,
        words);
  }

  private static int millis(String name, Optional<Duration> timeout) {
    if (timeout.isEmpty()) {
      return 0;
    }
    long millis = timeout.get().toMillis();
    if (millis < Limits.SESSION_TTL_MILLIS_MIN || millis > Limits.SESSION_TTL_MILLIS_MAX) {
      throw new IllegalArgumentException(
          "muster.zookeeper.%s is %d ms, but must be %d to %d ms."
              .formatted(
                  name, millis, Limits.SESSION_TTL_MILLIS_MIN, Limits.SESSION_TTL_MILLIS_MAX));
    }
    return (int) millis;
  }

  private static void checkRange(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "muster.zookeeper.%s is %d, but must be %d to %d.".formatted(name, value, min, max));
    }
  }

  /** Clamps the requested session timeout to the allowed range. */
  int negotiateTimeout(int requestedMillis) {
    long shortest =
        sessionMillisMin > 0
            ? sessionMillisMin
            : (long) tickMillis * ZooKeeperLimits.SESSION_TICKS_MIN;
    long longest =
        sessionMillisMax > 0
            ? sessionMillisMax
            : (long) tickMillis * ZooKeeperLimits.SESSION_TICKS_MAX;
    long lowerBound = Math.max(shortest, Limits.SESSION_TTL_MILLIS_MIN);
    long upperBound = Math.max(longest, lowerBound);
    return (int) Math.min(Math.max(requestedMillis, lowerBound), upperBound);
  }
}
