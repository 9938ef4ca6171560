package dev.muster.config;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.MusterException;

/**
 * Thrown while a write is planned, to reject it. The write's caller receives a {@link Rejected}
 * result instead. That is not an exception, because Mutiny treats an emitted exception as a failure
 * when a later stage throws.
 */
public final class RejectedWriteException extends MusterException {
  private static final long serialVersionUID = 1L;

  RejectedWriteException(Rejected rejection) {
    super(rejection.code(), rejection.detail());
    with(rejection.members());
  }

  public Rejected rejection() {
    return new Rejected(code(), detail(), members());
  }
}
