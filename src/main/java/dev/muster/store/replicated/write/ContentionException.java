package dev.muster.store.replicated.write;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;

/** Every attempt of a write conflicted with another change. Nothing was written. */
public final class ContentionException extends MusterException {
  private static final long serialVersionUID = 1L;

  public ContentionException(int attempts) {
    super(
        ErrorCode.CONTENTION,
        "The write conflicted with concurrent changes " + attempts + " times in a row. Try again.");
  }
}
