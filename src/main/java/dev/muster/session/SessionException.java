package dev.muster.session;

/** A session operation was rejected and had no effect. */
public final class SessionException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public enum Reason {
    /** There is no such session, or it has ended. */
    NO_SESSION,
    /** The secret is missing, or not this session's. */
    WRONG_SECRET,
    /** The owner's description is not plain text. */
    INVALID_OWNER
  }

  private final Reason reason;

  private SessionException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  public static SessionException noSession(String id) {
    return new SessionException(
        Reason.NO_SESSION, "Session " + id + " does not exist or has ended. Open a new session.");
  }

  static SessionException invalidOwner(String fault) {
    return new SessionException(Reason.INVALID_OWNER, "Invalid owner: " + fault + ".");
  }

  static SessionException wrongSecret(long id) {
    return new SessionException(
        Reason.WRONG_SECRET,
        "The secret does not match session "
            + SessionId.format(id)
            + ". Send the secret returned when the session was opened.");
  }
}
