package dev.muster.access.user;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;

/** Too many sign-in attempts have failed or are in progress. */
public final class TooManySignInsException extends MusterException {
  private static final long serialVersionUID = 1L;

  private final long waitMillis;

  TooManySignInsException(String detail, long waitMillis) {
    super(ErrorCode.TOO_MANY_SIGN_INS, detail);
    header("Retry-After", Long.toString((waitMillis + 999) / 1_000));
    this.waitMillis = waitMillis;
  }

  long waitMillis() {
    return waitMillis;
  }
}
