package dev.muster.coordination;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.regex.Pattern;

/** The limits on coordination primitives. */
public final class CoordinationLimits {
  public static final int NAME_LENGTH_MAX = 128;

  public static final String NAME_PATTERN = "^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$";

  /** The size of the human-readable note on a claim. */
  public static final int NOTE_BYTES_MAX = 256;

  /**
   * The number of holders of one lock, election or semaphore, and also the number of its waiters.
   */
  public static final int CONTENDERS_MAX = 10_000;

  /** The number of locks in one atomic claim. */
  public static final int LOCKS_PER_CLAIM_MAX = 16;

  public static final int FENCES_PER_WRITE_MAX = 16;

  public static final int PERMITS_MAX = 1_000_000;

  public static final long LOCK_DELAY_MILLIS_MAX = 10 * 60_000;

  /** The size of an election candidate's address and data as JSON. */
  public static final int PROCLAMATION_BYTES_MAX = 32 << 10;

  public static final int QUEUE_ITEM_BYTES_MAX = 64 << 10;

  /** The number of items in a queue, including those that consumers hold. */
  public static final int QUEUE_ITEMS_MAX = 10_000;

  public static final int GROUP_MEMBERS_MAX = 10_000;

  /** The size of a group member's data as JSON. */
  public static final int MEMBER_DATA_BYTES_MAX = 32 << 10;

  /** The number of members of a double barrier. */
  public static final int BARRIER_MEMBERS_MAX = 1_000;

  private static final Pattern NAME = Pattern.compile(NAME_PATTERN);

  private CoordinationLimits() {}

  /** Returns the name of a primitive, or fails if it is invalid. The error names the kind. */
  public static String checkName(String kind, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new MusterException(
          ErrorCode.INVALID_NAME,
          "The "
              + kind
              + " name must be 1 to "
              + NAME_LENGTH_MAX
              + " characters from A-Z a-z 0-9 . _ - and start with a letter or digit.");
    }
    return name;
  }
}
