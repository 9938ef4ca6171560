package dev.muster.migration.compare;

/** A failed read. The message quotes neither credentials nor the response, which may be secret. */
public final class ReadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean fatal;

  ReadException(String message, boolean fatal) {
    super(SecretDetector.withoutUserInfo(message));
    this.fatal = fatal;
  }

  /** Returns whether the server's other reads would fail too. */
  boolean isFatal() {
    return fatal;
  }
}
