package dev.muster.coordination.sync;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;

/**
 * What a session wants of a synchronizer.
 *
 * @param permits how many, from 1 on; of a lock {@link #SHARED} or {@link #ALL}
 * @param note what for, for people
 * @param data what all shall see of it once it holds them; of elections. Empty for nothing, or for
 *     what was said before
 * @param request that asks, by a number of its own: what has not been told by its end is not wanted
 *     any more; {@link #NO_REQUEST} if it is, whatever becomes of who asked
 */
public record Claim(int permits, String note, Bytes data, long request) {
  public static final long NO_REQUEST = 0;

  /** What a reader takes of a lock. */
  public static final int SHARED = 1;

  /** What a writer takes of a lock. */
  public static final int ALL = Integer.MAX_VALUE;

  /**
   * @throws MusterException if the permits are fewer than one, or the note is not plain
   * @throws dev.muster.store.core.LimitExceededException if the note or the data are too long
   */
  public Claim {
    if (permits < 1) {
      throw new MusterException(
          ErrorCode.INVALID_PERMITS,
          "A claim must request at least one permit, not " + permits + ".");
    }
    String text = note;
    PlainText.firstFault(note)
        .ifPresent(
            fault -> {
              throw new MusterException(
                  ErrorCode.INVALID_FIELD,
                  "Invalid note: " + PlainText.describe(text, fault) + ".");
            });
    Limits.atMost(
        "claim.note", Bytes.utf8(note).length(), CoordinationLimits.NOTE_BYTES_MAX, "bytes");
    Limits.atMost("claim.data", data.length(), CoordinationLimits.PROCLAMATION_BYTES_MAX, "bytes");
  }

  public Claim(int permits, String note, Bytes data) {
    this(permits, note, data, NO_REQUEST);
  }

  /** For so many permits, without more to say. */
  public static Claim of(int permits) {
    return new Claim(permits, "", Bytes.EMPTY);
  }

  /** The same, for as long as somebody waits for the answer. */
  public Claim by(long newRequest) {
    return new Claim(permits, note, data, newRequest);
  }

  public static Claim exclusive() {
    return of(ALL);
  }

  public static Claim shared() {
    return of(SHARED);
  }
}
