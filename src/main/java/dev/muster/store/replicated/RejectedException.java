package dev.muster.store.replicated;

import dev.muster.store.core.Reply;

/** Fails a future whose command the state machine rejected. The command had no effect. */
public final class RejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Reply.Refused refused;

  public RejectedException(Reply.Refused refused) {
    super(refused.detail(), null, false, false);
    this.refused = refused;
  }

  /** Returns the reply of a command that succeeded, and throws for one that was rejected. */
  public static Reply.Done requireDone(Reply reply) {
    if (reply instanceof Reply.Done done) {
      return done;
    }
    throw new RejectedException((Reply.Refused) reply);
  }

  public Reply.Refused refused() {
    return refused;
  }
}
