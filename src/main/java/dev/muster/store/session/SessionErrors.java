package dev.muster.store.session;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;

/** The errors of session operations. */
public final class SessionErrors {
  private SessionErrors() {}

  public static MusterException noSession(String id) {
    return new MusterException(
        ErrorCode.UNKNOWN_SESSION,
        "Session " + id + " does not exist or has ended. Open a new session.");
  }

  static MusterException invalidOwner(String fault) {
    return new MusterException(ErrorCode.INVALID_FIELD, "Invalid owner: " + fault + ".");
  }

  static MusterException wrongSecret(long id) {
    return new MusterException(
        ErrorCode.INVALID_SECRET,
        "The secret does not match session "
            + SessionId.format(id)
            + ". Send the secret returned when the session was opened.");
  }
}
