package dev.muster.store.replicated;

import dev.muster.store.core.Reply;

/** Fails a future whose command the state machine rejected. The command had no effect. */
public final class RejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Reply.Rejected rejection;

  public RejectedException(Reply.Rejected rejection) {
    super(rejection.detail(), null, false, false);
    this.rejection = rejection;
  }

  /** Returns the reply of a command that succeeded, and throws for one that was rejected. */
  public static Reply.Done requireDone(Reply reply) {
    if (reply instanceof Reply.Done done) {
      return done;
    }
    throw new RejectedException((Reply.Rejected) reply);
  }

  public Reply.Rejected rejection() {
    return rejection;
  }
}
