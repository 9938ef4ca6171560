package dev.muster.service;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.InvalidPathException;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.jboss.logging.Logger;

/** Converts any failure to a {@link MusterException}. */
public final class Errors {
  private static final Logger LOG = Logger.getLogger(Errors.class);

  private Errors() {}

  /** Returns the retryable error for a request that this node has not executed. */
  public static MusterException unavailable(String detail) {
    return of(new UnavailableException(UnavailableException.Outcome.NOT_DONE, detail));
  }

  /** Returns the retryable error of a node that has not caught up since its disk was empty. */
  public static MusterException noState() {
    return unavailable(
        "This node has not received the cluster's state yet, or the cluster is upgrading its data."
            + " Try again, or try another node.");
  }

  /**
   * Names the disk as the cause if this node is unavailable while its disk is full. Such a node
   * neither leads nor follows, which the store cannot tell from a lost quorum.
   */
  public static MusterException namingFullDisk(MusterException error, ReplicatedStore store) {
    DiskUsage disk = error.code() == ErrorCode.UNAVAILABLE ? store.disk() : null;
    if (disk == null || !disk.isFull()) {
      return error;
    }
    String detail =
        "The data disk of %s is full. Free some space there, and it continues without a restart."
            .formatted(store.status().node());
    MusterException named = new MusterException(error.code(), detail).with(error.members());
    error.headers().forEach(named::header);
    return named;
  }

  public static ErrorCode code(RejectionReason reason) {
    return switch (reason) {
      case NODE_EXISTS -> ErrorCode.ALREADY_EXISTS;
      case NO_NODE -> ErrorCode.UNKNOWN_NODE;
      case NO_PARENT -> ErrorCode.NO_PARENT;
      case NOT_EMPTY -> ErrorCode.NOT_EMPTY;
      case VERSION_CONFLICT -> ErrorCode.VERSION_CONFLICT;
      case REVISION_CONFLICT, SUBTREE_CHANGED -> ErrorCode.REVISION_CONFLICT;
      case NO_SESSION, SESSION_MOVED -> ErrorCode.UNKNOWN_SESSION;
      case SESSION_EXISTS -> ErrorCode.SESSION_EXISTS;
      case EPHEMERAL_PARENT -> ErrorCode.EPHEMERAL_PARENT;
      case ROOT -> ErrorCode.PROTECTED_PATH;
      case DATA_BUDGET -> ErrorCode.DATA_BUDGET_EXCEEDED;
      case TOO_HEAVY -> ErrorCode.NAMESPACE_FULL;
      case SUBTREE_TOO_LARGE -> ErrorCode.SUBTREE_TOO_LARGE;
      case TOO_MANY_EPHEMERALS -> ErrorCode.TOO_MANY_EPHEMERALS;
      case TOO_MANY_SESSIONS -> ErrorCode.TOO_MANY_SESSIONS;
      case PATH_TOO_LONG -> ErrorCode.LIMIT_EXCEEDED;
      case NOT_PERMITTED -> ErrorCode.NOT_ALLOWED;
      case NUMBER_OVERFLOW -> ErrorCode.COUNTER_OVERFLOW;
      case NOT_A_NUMBER -> ErrorCode.INTERNAL_ERROR; // Only Muster writes the nodes it increments.
    };
  }

  public static MusterException of(Reply.Rejected rejected) {
    return of(code(rejected.reason()), rejected);
  }

  /** Converts a rejection with a more specific code, such as {@code unknown-item}. */
  public static MusterException of(ErrorCode code, Reply.Rejected rejected) {
    MusterException converted = new MusterException(code, describe(rejected));
    if (code == ErrorCode.TOO_MANY_SESSIONS) {
      converted.header("Retry-After", "1");
    }
    return converted.withActual(rejected.actual());
  }

  /** Rewords the messages that the state machine cannot change, because snapshots contain them. */
  private static String describe(Reply.Rejected rejected) {
    String stored = rejected.detail();
    return switch (rejected.reason()) {
      case DATA_BUDGET -> stored.replace("the tree would weigh", "the data would grow to");
      case TOO_MANY_SESSIONS, TOO_MANY_EPHEMERALS ->
          stored.replace("as many as it may", "which is the limit");
      case SUBTREE_TOO_LARGE ->
          "The request would delete "
              + rejected.actual()
              + " nodes, but the limit is "
              + Limits.SUBTREE_DELETE_NODES_MAX
              + ". Delete the subtree in parts.";
      default -> stored;
    };
  }

  /** Converts a failure. An unexpected one is logged with an id that the client also gets. */
  public static MusterException of(Throwable failure) {
    Throwable error = failure;
    while (error instanceof CompletionException && error.getCause() != null) {
      error = error.getCause();
    }
    if (error instanceof MusterException converted) {
      return converted;
    }
    if (error instanceof LimitExceededException limit) {
      return fromLimitExceeded(limit);
    }
    if (error instanceof InvalidPathException path) {
      return new MusterException(ErrorCode.INVALID_PATH, String.valueOf(path.getMessage()));
    }
    if (error instanceof UnavailableException unavailable) {
      return new MusterException(ErrorCode.UNAVAILABLE, String.valueOf(unavailable.getMessage()))
          .with(
              MusterException.OUTCOME,
              unavailable.outcome().name().toLowerCase(Locale.ROOT).replace('_', '-'))
          .header("Retry-After", "1");
    }
    if (error instanceof RejectedException rejected) {
      return of(rejected.rejection());
    }
    String id = UUID.randomUUID().toString();
    LOG.errorf(error, "Request failed unexpectedly, error id %s", id);
    return new MusterException(
            ErrorCode.INTERNAL_ERROR,
            "An unexpected error occurred. Search this node's log for the error id.")
        .with("id", id);
  }

  private static MusterException fromLimitExceeded(LimitExceededException limit) {
    MusterException converted =
        new MusterException(ErrorCode.LIMIT_EXCEEDED, limit.detail())
            .with("limit", limit.limit())
            .with("value", limit.value())
            .with("max", limit.max());
    if (limit.min() > 0) {
      converted.with("min", limit.min());
    }
    return isSize(limit.limit())
        ? converted.withStatus(ErrorCode.BODY_TOO_LARGE.status())
        : converted;
  }

  /** Returns whether the limit applies to the payload size rather than to a value in it. */
  private static boolean isSize(String limit) {
    return limit.equals("node.data") || limit.equals("transaction.bytes");
  }
}
