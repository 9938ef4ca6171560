package dev.muster.discovery.history;

import java.util.concurrent.TimeUnit;

/** The limits and times of the services' histories. */
public final class HistoryLimits {
  public static final long RETENTION_MILLIS = TimeUnit.DAYS.toMillis(7);

  /** How long an expired instance still counts as expected. */
  public static final long MISSING_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** A smaller service is either down or not. */
  public static final int DEGRADED_SIZE_MIN = 3;

  /** How long too few instances must serve before it is more than a restart or a shutdown. */
  public static final long DEGRADED_AFTER_MILLIS = 20_000;

  /** The usual upper bound of the time from an event to the write of its record. */
  public static final long RECORDING_MILLIS = 1_500;

  /** Equal events within this time become one entry. */
  public static final long AT_ONCE_MILLIS = 10_000;

  public static final int ENTRIES_MAX = 100;
  public static final int SAMPLES_MAX = 100;

  /** The changes of settings that a full history keeps. */
  public static final int SETTINGS_ENTRIES_MIN = 10;

  /** The old and new values in one change of settings. A larger one is recorded without them. */
  public static final int EDIT_CHARS_MAX = 4_096;

  /** The ids and addresses that one entry lists. It only counts further instances. */
  public static final int LISTED_CHARS_MAX = 2_048;

  /** The size of one service's history. All services get an equal share of the total. */
  public static final int SERVICE_BYTES_MAX = 24 << 10;

  /** The share never falls below this. Instead, the histories that changed longest ago go. */
  public static final int SERVICE_BYTES_MIN = 1 << 10;

  public static final long TOTAL_BYTES_MAX = 64 << 20;

  /** The histories also take at most the data limit divided by this. */
  public static final int CAPACITY_DIVISOR = 20;

  private HistoryLimits() {}
}
