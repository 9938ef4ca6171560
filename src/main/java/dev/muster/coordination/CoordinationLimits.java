package dev.muster.coordination;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.regex.Pattern;

/** Every limit of coordination, in one place. */
public final class CoordinationLimits {
  /** Of locks, elections, semaphores and all else that is named here. */
  public static final int NAME_LENGTH_MAX = 128;

  public static final String NAME_PATTERN = "^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$";

  /** What a contender says of itself, for people. */
  public static final int NOTE_BYTES_MAX = 256;

  /** Holders of one lock, election or semaphore; and as many may wait for it. */
  public static final int CONTENDERS_MAX = 10_000;

  /** Locks that can be acquired together. */
  public static final int LOCKS_TOGETHER_MAX = 16;

  /** Fences that one write can carry. */
  public static final int FENCES_MAX = 16;

  public static final int PERMITS_MAX = 1_000_000;

  /** For how long what a dead one held can be kept back. */
  public static final long LOCK_DELAY_MILLIS_MAX = 10 * 60_000;

  /** What a candidate tells of itself: its address and data, as JSON. */
  public static final int PROCLAMATION_BYTES_MAX = 32 << 10;

  /** Content of one item of a queue. */
  public static final int QUEUE_ITEM_BYTES_MAX = 64 << 10;

  /** Items of one queue, held or free. */
  public static final int QUEUE_ITEMS_MAX = 10_000;

  public static final int GROUP_MEMBERS_MAX = 10_000;

  /** What a member of a group says of itself, as JSON. */
  public static final int MEMBER_DATA_BYTES_MAX = 32 << 10;

  /** Those who enter one double barrier together. */
  public static final int BARRIER_MEMBERS_MAX = 1_000;

  private static final Pattern NAME = Pattern.compile(NAME_PATTERN);

  private CoordinationLimits() {}

  /**
   * A name, if it is one.
   *
   * @param what it names, such as {@code lock}
   * @throws MusterException if it is none
   */
  public static String checkName(String what, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new MusterException(
          ErrorCode.INVALID_NAME,
          "The "
              + what
              + " name must be 1 to "
              + NAME_LENGTH_MAX
              + " characters from A-Z a-z 0-9 . _ - and start with a letter or digit.");
    }
    return name;
  }
}
