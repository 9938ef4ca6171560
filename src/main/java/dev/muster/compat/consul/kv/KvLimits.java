package dev.muster.compat.consul.kv;

/** The limits of the key-value store, in addition to those of configuration items. */
public final class KvLimits {
  public static final int OPERATIONS_MAX = 128;

  /** Keys that one transaction reads or writes, including those of whole trees. */
  static final int TRANSACTION_KEYS_MAX = 4_000;

  static final int LISTED_KEYS_MAX = 100_000;

  /** The total size of the values in one response. */
  static final int RESPONSE_BYTES_MAX = 16 << 20;

  /** Sessions in one namespace. */
  static final int SESSIONS_MAX = 10_000;

  static final int SESSION_NAME_BYTES_MAX = 512;
  static final int SESSION_CHECKS_MAX = 16;
  static final long SESSION_TTL_MILLIS_MIN = 1_000;
  static final long LOCK_DELAY_MILLIS_MAX = 60_000;

  /** The events that a namespace retains. */
  static final int EVENTS_MAX = 256;

  /** The total size of an event's name, filters and payload. */
  public static final int EVENT_BYTES_MAX = 1_024;

  private KvLimits() {}
}
