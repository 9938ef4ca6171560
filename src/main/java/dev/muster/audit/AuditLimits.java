package dev.muster.audit;

import java.time.Duration;

/** The limits of the audit log. */
public final class AuditLimits {
  /** The length at which a text field is truncated. */
  public static final int TEXT_CHARS_MAX = 2_048;

  /** The size at which a file is rotated. Retention deletes whole files. */
  static final int FILE_BYTES_MAX = 4 << 20;

  /** The minimum number of rotations per retention period, so that a quiet log also expires. */
  static final int FILES_MIN = 10;

  /** The smallest size limit that can be configured for a node's files. */
  public static final long BYTES_MIN = 4L * FILE_BYTES_MAX;

  public static final Duration KEPT_MIN = Duration.ofDays(1);
  public static final Duration KEPT_MAX = Duration.ofDays(3_650);

  /** The entries queued for the writer. Further entries are counted as lost. */
  static final int WAITING_MAX = 10_000;

  /** The size above which the {@link Outbox} drops events that cannot be written. */
  static final int OUTBOX_ACTS_MAX = 10_000;

  /** The denied or failed requests recorded per address and window. Further ones are counted. */
  public static final int UNDONE_PER_ADDRESS_MAX = 60;

  /** The same limit for all addresses together. */
  public static final int UNDONE_MAX = 600;

  static final long UNDONE_MILLIS = 60_000;

  /** How much of its log a node scans for one search request. */
  public static final int SEARCH_BYTES_MAX = 32 << 20;

  /** The size of the matching records at which a node ends its response. */
  static final int ANSWER_CHARS_MAX = 256 << 10;

  /** How often the log is fsynced. */
  static final long FORCE_MILLIS = 1_000;

  /** How often the newest record is checkpointed in the replicated tree. */
  public static final long REMEMBER_MILLIS = 600_000;

  private AuditLimits() {}
}
