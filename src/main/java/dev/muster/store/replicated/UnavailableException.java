package dev.muster.store.replicated;

/**
 * The cluster did not respond in time: it has no leader or quorum, or this node is starting or
 * stopping.
 */
public final class UnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Whether the submitted command may have taken effect. */
  public enum Outcome {
    /** The command was not applied and never will be. */
    NOT_DONE,
    /** The command may have been applied, or may still be. */
    UNKNOWN
  }

  private final Outcome outcome;

  public UnavailableException(Outcome outcome, String message) {
    super(message);
    this.outcome = outcome;
  }

  public Outcome outcome() {
    return outcome;
  }
}
