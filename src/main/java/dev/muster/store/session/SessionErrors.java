package dev.muster.store.session;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;

/** Creates the errors of session operations. */
public final class SessionErrors {
  private SessionErrors() {}

  public static MusterException noSession(String id) {
    return new MusterException(
        ErrorCode.UNKNOWN_SESSION,
        "Session " + id + " does not exist or has ended. Open a new session.");
  }
}
