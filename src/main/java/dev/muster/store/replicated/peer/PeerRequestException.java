package dev.muster.store.replicated.peer;

/** A {@link Peers#request} call got no response. */
public final class PeerRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public enum Reason {
    /** The node is unreachable, or the connection to it was lost. */
    UNREACHABLE,
    /** The node did not respond in time. */
    TIMEOUT,
    /** The node has no handler for the request, for example while it starts. */
    UNSUPPORTED,
    /** One of the two nodes has too many requests in flight. */
    BUSY,
    /** The request or the response exceeds its size limit. */
    TOO_LARGE,
    /** The node's handler failed. Its log has the cause. */
    FAILED
  }

  private final Reason reason;

  public PeerRequestException(String node, Reason reason) {
    super("Node '" + node + "' did not respond: " + reason, null, false, false);

    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
