package dev.muster.store.replicated;

/** A {@link Peers#ask} call got no response. */
public final class UnansweredException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public enum Reason {
    /** The node is unreachable, or the connection to it was lost. */
    NOT_THERE,
    /** The node did not respond in time. Versions without peer requests never respond. */
    TIMEOUT,
    /** The node runs an older version that does not support the request. */
    NOT_UNDERSTOOD,
    /** One of the two nodes has too many requests in flight. */
    BUSY,
    /** The request or the response exceeds its size limit. */
    TOO_LARGE,
    /** The node's handler failed. Its log has the cause. */
    FAILED
  }

  private final Reason reason;

  public UnansweredException(String node, Reason reason) {
    super("Node '" + node + "' did not respond: " + reason, null, false, false);

    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
