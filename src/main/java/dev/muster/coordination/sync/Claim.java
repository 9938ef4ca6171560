package dev.muster.coordination.sync;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.util.OptionalInt;

/**
 * A session's request for permits of a synchronizer.
 *
 * @param permits at least 1; for a lock, {@link #SHARED} or {@link #ALL}
 * @param note a human-readable purpose
 * @param data the value that an elected leader proclaims; empty keeps the previous value
 * @param request the id of the API request, whose timeout or disconnection cancels the claim;
 *     {@link #NO_REQUEST} if the claim outlives the request
 */
public record Claim(int permits, String note, Bytes data, long request) {
  public static final long NO_REQUEST = 0;

  /** The permits of a read lock. */
  public static final int SHARED = 1;

  /** The permits of a write lock. */
  public static final int ALL = Integer.MAX_VALUE;

  public Claim {
    if (permits < 1) {
      throw new MusterException(
          ErrorCode.INVALID_PERMITS,
          "A claim must request at least one permit, not " + permits + ".");
    }
    OptionalInt fault = PlainText.firstInvalidIndex(note);
    if (fault.isPresent()) {
      throw new MusterException(
          ErrorCode.INVALID_FIELD,
          "Invalid note: " + PlainText.describe(note, fault.getAsInt()) + ".");
    }
    Limits.requireAtMost(
        "claim.note", Bytes.utf8(note).length(), CoordinationLimits.NOTE_BYTES_MAX, "bytes");
    Limits.requireAtMost(
        "claim.data", data.length(), CoordinationLimits.PROCLAMATION_BYTES_MAX, "bytes");
  }

  public Claim(int permits, String note, Bytes data) {
    this(permits, note, data, NO_REQUEST);
  }

  public static Claim of(int permits) {
    return new Claim(permits, "", Bytes.EMPTY);
  }

  /** Returns a copy that belongs to another request. */
  public Claim withRequest(long newRequest) {
    return new Claim(permits, note, data, newRequest);
  }
}
