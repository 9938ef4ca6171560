package dev.muster.config.application.process;

import dev.muster.config.application.ObservedRead;
import dev.muster.store.core.PlainText;
import java.util.concurrent.TimeUnit;

/** The limits on the records of processes and reads, and the times after which they end. */
public final class ProcessLimits {
  /** All process records together may use the data capacity divided by this number. */
  public static final int PROCESS_BUDGET_DIVISOR = 16;

  /** The items and effective configurations that are recorded for one process. */
  public static final int READINGS_MAX = 256;

  /** The size of one process's record. */
  public static final int RECORD_BYTES_MAX = 64 << 10;

  /** The reads that a node queues for writing. A client that watches repeats a dropped one. */
  public static final int PENDING_MAX = 50_000;

  /** The queued reads that one transaction writes. */
  static final int BATCH_MAX = 500;

  /** All observed reads together may use the data capacity divided by this number. */
  public static final int READ_BUDGET_DIVISOR = 32;

  public static final int READS_PER_APPLICATION_MAX = ObservedRead.PER_APPLICATION_MAX;

  /**
   * The applications of a namespace that have reads. It leaves room in the index for the others.
   */
  public static final int READING_APPLICATIONS_MAX = 10_000;

  /** How long a read is remembered after the last process that makes it has ended. */
  public static final long READ_RETENTION_MILLIS = TimeUnit.DAYS.toMillis(7);

  static final long READ_RENEWAL_MILLIS = TimeUnit.DAYS.toMillis(1);

  /** How long one of Muster's own clients may be silent. They retry within 16 seconds. */
  public static final long OWN_SILENCE_MILLIS = 30_000;

  /** How long any other client may be silent, and any client while a node does not respond. */
  public static final long SILENCE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /** How long a client that reads only at its start is assumed to run, if nothing else shows it. */
  public static final long UNOBSERVED_MILLIS = TimeUnit.DAYS.toMillis(1);

  /** How long an ended process is remembered. It exceeds the longest pause of a crash loop. */
  public static final long ENDED_RETENTION_MILLIS = TimeUnit.MINUTES.toMillis(15);

  /** The processes that one response lists, and likewise the rejected items. */
  public static final int LISTED_MAX = 1_000;

  private static final int APPLICATION_CHARS_MAX = 255;

  private ProcessLimits() {}

  /** Returns whether a name that a client reports can be stored as its application's. */
  public static boolean isApplicationName(String name) {
    return name.length() <= APPLICATION_CHARS_MAX
        && !name.startsWith(".")
        && PlainText.firstInvalidIndex(name).isEmpty();
  }
}
