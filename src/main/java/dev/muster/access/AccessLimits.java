package dev.muster.access;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;

/** The limits on tokens, users, roles, sign-ins and request rates. */
public final class AccessLimits {
  public static final int TOKENS_MAX = 10_000;
  public static final int USERS_MAX = 10_000;
  public static final int ROLES_MAX = 1_000;

  /** The number of roles of one token or user. */
  public static final int ROLES_PER_IDENTITY_MAX = 16;

  public static final int GRANTS_PER_ROLE_MAX = 100;

  public static final int PRINCIPALS_PER_ROLE_MAX = 100;

  /**
   * The size of one principal. A role's principals also share {@link
   * Limits#NODE_ATTRIBUTES_BYTES_MAX}.
   */
  public static final int PRINCIPAL_BYTES_MAX = 512;

  public static final int ADDRESS_BYTES_MAX = 1_100;

  public static final int DESCRIPTION_BYTES_MAX = 1_024;
  public static final long TOKEN_SECONDS_MIN = 60;
  public static final long TOKEN_SECONDS_MAX = 10L * 366 * 24 * 60 * 60;

  /**
   * How long an expired token stays listed. Creating a token deletes those that expired earlier.
   */
  public static final long EXPIRED_RETENTION_MILLIS = 30L * 24 * 60 * 60 * 1_000;

  /** The precision of the recorded time of a token's last use. */
  public static final long LAST_USED_PRECISION_MILLIS = 60L * 60 * 1_000;

  /** The delay before a failed write of the last use is retried. */
  public static final long LAST_USED_RETRY_MILLIS = 60_000;

  public static final long REQUESTS_PER_SECOND_MAX = 10_000_000;

  /** An idle client may send a burst of this many seconds of its rate limit. */
  public static final int BURST_SECONDS = 10;

  /** The number of rate limit buckets on a node. */
  public static final int RATE_BUCKETS_MAX = 50_000;

  /** The minimum interval between log messages about the same rate-limited client. */
  public static final long RATE_LOG_INTERVAL_MILLIS = 60_000;

  // NIST SP 800-63B recommends long passwords without composition rules.

  public static final int PASSWORD_CHARACTERS_MIN = 12;
  public static final int PASSWORD_CHARACTERS_MAX = 128;

  /** Concurrent password hashes per node. Each takes a processor core and 19 MiB. */
  public static final int CONCURRENT_HASHES_MAX = 2;

  /** The length of the queue for password hashing. */
  public static final int QUEUED_HASHES_MAX = 64;

  /** Sessions per user. A new session evicts the least recently used one. */
  public static final int SESSIONS_PER_USER_MAX = 10;

  public static final long SIGN_IN_IDLE_MILLIS = 12L * 60 * 60 * 1_000;

  public static final long SIGN_IN_MILLIS_MAX = 7L * 24 * 60 * 60 * 1_000;

  /** Known devices per user. A new device evicts the oldest one. */
  public static final int DEVICES_PER_USER_MAX = 5;

  /** The lifetime of the cookie that identifies a known device. */
  public static final long DEVICE_COOKIE_SECONDS = 365L * 24 * 60 * 60;

  /** Failed sign-ins per user before throttling starts. */
  public static final int UNTHROTTLED_FAILURES_PER_USER = 5;

  /** Failed sign-ins per IP address before throttling starts. Many users may share an address. */
  public static final int UNTHROTTLED_FAILURES_PER_ADDRESS = 50;

  /** The first throttling delay. Each further failure doubles it. */
  public static final long FAILURE_WAIT_MILLIS = 1_000;

  public static final long FAILURE_WAIT_MILLIS_MAX = 5L * 60 * 1_000;

  /** A failure count is reset after this long without a new failure. */
  public static final long FAILURE_RETENTION_MILLIS = 60L * 60 * 1_000;

  /** The number of users, addresses or devices that a throttle tracks. The oldest is evicted. */
  public static final int THROTTLE_ENTRIES_MAX = 20_000;

  private AccessLimits() {}

  /** Fails if the number of existing tokens, users or roles has reached the limit. */
  public static void checkCount(String kind, int count, int max) {
    if (count >= max) {
      throw new MusterException(
          ErrorCode.TOO_MANY_TOKENS, "The limit of " + max + " " + kind + " has been reached.");
    }
  }

  public static void checkDescription(String description) {
    Limits.requireAtMost(
        "access.description", Bytes.utf8(description).length(), DESCRIPTION_BYTES_MAX, "bytes");
  }
}
