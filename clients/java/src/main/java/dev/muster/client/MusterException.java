package dev.muster.client;

import dev.muster.client.internal.transport.ApiResponse;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A request that Muster rejected or could not complete. Branch on {@link #code()}, which is either
 * a server error code (such as {@code revision-conflict}; see docs/reference/errors.md) or one of
 * the client's own. The constants cover the client's codes and the common server codes.
 */
public final class MusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** No server was reachable or able to serve the request. */
  public static final String UNAVAILABLE = "unavailable";

  /** The response is malformed, too large or not from Muster. */
  public static final String INVALID_ANSWER = "invalid-answer";

  /** A list kept changing while its pages were read. */
  public static final String LIST_CHANGED = "list-changed";

  /** The thread was interrupted; its interrupt flag is set. */
  public static final String INTERRUPTED = "interrupted";

  /** The client was closed during the call. */
  public static final String CLOSED = "closed";

  /** The call exceeds one of the {@link Limits}. No request was sent. */
  public static final String LIMIT_EXCEEDED = "limit-exceeded";

  /**
   * The server does not know the token. With status 0, the token has invalid characters and was not
   * sent.
   */
  public static final String INVALID_TOKEN = "invalid-token";

  /** The item does not exist. */
  public static final String UNKNOWN_ITEM = "unknown-item";

  /** The item's revision differs from the one in the precondition. */
  public static final String REVISION_CONFLICT = "revision-conflict";

  /** Another process has registered the instance's id, so this one may no longer change it. */
  public static final String INSTANCE_TAKEN_OVER = "instance-taken-over";

  /** The servers now belong to another cluster than the one that the expected revision is from. */
  public static final String WRONG_CLUSTER = "wrong-cluster";

  /** A create-only write found an existing item. */
  public static final String ALREADY_EXISTS = "already-exists";

  /** The server or the client found an invalid name. */
  public static final String INVALID_NAME = "invalid-name";

  /**
   * The session has ended. With status 0, the client closed it or could not renew it within its
   * TTL.
   */
  public static final String UNKNOWN_SESSION = "unknown-session";

  /** The session already holds or awaits the claim with different parameters. */
  public static final String CLAIM_DIFFERS = "claim-differs";

  /** The session neither holds nor awaits the claim. */
  public static final String NOT_HELD = "not-held";

  /**
   * The fencing token is no longer held. With status 0, the client already knew that and sent no
   * request.
   */
  public static final String STALE_TOKEN = "stale-token";

  /** The queue has reached its item limit. */
  public static final String QUEUE_FULL = "queue-full";

  /** Another live session uses this member id in the group. */
  public static final String MEMBER_TAKEN = "member-taken";

  /** The outcome of a failed write. For reads it is always {@link #NOT_DONE}. */
  public enum Outcome {
    /** The write was not applied and never will be. */
    NOT_DONE,
    /** The write may have been applied, or may still be. Read the state before retrying. */
    UNKNOWN
  }

  private final String code;
  private final int status;
  private final String detail;
  private final Outcome outcome;
  private final long actual;
  private final long retryAfterMillis;

  MusterException(
      String code,
      int status,
      String detail,
      Outcome outcome,
      long actual,
      long retryAfterMillis,
      @Nullable Throwable cause) {
    super(message(code, status, detail, outcome), cause);
    this.code = code;
    this.status = status;
    this.detail = detail;
    this.outcome = outcome;
    this.actual = actual;
    this.retryAfterMillis = retryAfterMillis;
  }

  /** Creates a client-side error for a request that was not applied. */
  MusterException(String code, String detail) {
    this(code, 0, detail, Outcome.NOT_DONE, -1, 0, null);
  }

  private static String message(String code, int status, String detail, Outcome outcome) {
    return (status == 0 ? code : status + " " + code)
        + (outcome == Outcome.UNKNOWN ? " (outcome unknown): " : ": ")
        + detail;
  }

  /** Returns the stable, machine-readable error code. */
  public String code() {
    return code;
  }

  /** Returns the HTTP status, or 0 if there was no response. */
  public int status() {
    return status;
  }

  /** Returns a human-readable description. */
  public String detail() {
    return detail;
  }

  /** Returns whether the failed write may have been applied. */
  public Outcome outcome() {
    return outcome;
  }

  /**
   * Returns the current revision after a {@link #REVISION_CONFLICT}, or 0 if the item is absent.
   */
  public OptionalLong actual() {
    return actual < 0 ? OptionalLong.empty() : OptionalLong.of(actual);
  }

  /** Returns how long until any server accepts a retry, or 0 if they sent no Retry-After. */
  long retryAfterMillis() {
    return retryAfterMillis;
  }

  /** Returns a copy with an unknown outcome and an explanation appended to the detail. */
  MusterException withUnknownOutcome(String explanation) {
    return new MusterException(
        code, status, detail + "; " + explanation, Outcome.UNKNOWN, actual, retryAfterMillis, this);
  }

  /** Returns why the content of a response may be outdated, or null if its server has a leader. */
  static @Nullable MusterException ifCutOff(ApiResponse response) {
    return response.isCutOff()
        ? new MusterException(
            UNAVAILABLE,
            response.server() + " is cut off from its cluster, and no other server has a leader")
        : null;
  }

  /** Converts an error response. */
  static MusterException from(ApiResponse response, Outcome outcome) {
    Map<String, @Nullable Object> problem = response.problem();
    String code = response.code();
    return new MusterException(
        code.isEmpty() ? INVALID_ANSWER : code,
        response.status(),
        problem.get("detail") instanceof String detail
            ? detail
            : response.server()
                + " returned status "
                + response.status()
                + " without an error description",
        outcome,
        problem.get("actual") instanceof Long actual ? actual : -1,
        response.retryAfterMillis(),
        null);
  }
}
