package dev.muster.audit;

import java.time.Duration;

/** The limits of the audit log. */
public final class AuditLimits {
  /** The length at which a text field is truncated. */
  public static final int TEXT_CHARS_MAX = 2_048;

  /** The total length of the item names in one record. Further items get further records. */
  public static final int ITEMS_CHARS_MAX = 8_192;

  /** How often a program's reads of the same secret version are recorded. */
  public static final Duration REPEATED_REVEAL_INTERVAL = Duration.ofDays(1);

  /** The newest gaps that a verification lists. */
  static final int LISTED_GAPS_MAX = 100;

  /** The size at which a file is rotated. Retention deletes whole files. */
  static final int FILE_BYTES_MAX = 4 << 20;

  /** The minimum number of rotations per retention period, so that a quiet log also expires. */
  static final int FILES_MIN = 10;

  /** The smallest size limit that can be configured for a node's files. */
  public static final long BYTES_MIN = 4L * FILE_BYTES_MAX;

  public static final Duration RETENTION_MIN = Duration.ofDays(1);
  public static final Duration RETENTION_MAX = Duration.ofDays(3_650);

  /** The entries queued for the writer. Further entries are counted as lost. */
  static final int QUEUED_MAX = 10_000;

  /** The size above which the {@link AuditOutbox} drops events that cannot be written. */
  static final int OUTBOX_EVENTS_MAX = 10_000;

  /** The denied or failed requests recorded per address and window. Further ones are counted. */
  public static final int FAILURES_PER_ADDRESS_MAX = 60;

  /** The denied or failed requests recorded per window for all addresses together. */
  public static final int FAILURES_MAX = 600;

  static final long FAILURE_WINDOW_MILLIS = 60_000;

  /** How much of its log a node scans for one search request. */
  public static final int SEARCH_BYTES_MAX = 32 << 20;

  /** The size of the matching records at which a node ends its response. */
  static final int RESPONSE_CHARS_MAX = 256 << 10;

  /** How often the log is fsynced. */
  static final long FSYNC_INTERVAL_MILLIS = 1_000;

  /** How often the newest record is checkpointed in the replicated tree. */
  public static final long CHECKPOINT_INTERVAL_MILLIS = 600_000;

  private AuditLimits() {}
}
