package dev.muster.gitsource;

import dev.muster.config.DisplayText;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceStatus.Failure;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.MissingRefException;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.store.core.InvalidPathException;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.replicated.RejectedException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Describes a failed sync for the status, the log and webhooks.
 *
 * @param isNew false if the previous sync failed with the same settings and commit
 */
record FailureReport(Source source, Throwable cause, Failure failure, boolean isNew) {
  private static final int MESSAGE_CHARS_MAX = 600;
  private static final Logger LOG = Logger.getLogger(FailureReport.class);

  /**
   * Compares a failure with the source's last one.
   *
   * @param commit null if none was fetched
   */
  static FailureReport of(Source source, Throwable cause, @Nullable Commit commit, long nowMillis) {
    ErrorCode code = cause instanceof MusterException error ? error.code() : null;
    boolean blocked =
        cause instanceof SyncException sync
            ? sync.blocked
            : code == ErrorCode.FROZEN
                || code == ErrorCode.ROLLOUT_UNDER_WAY
                || code == ErrorCode.SYNC_BLOCKED;
    // A schema's error or a parser's exception can quote a secret.
    Throwable safe = commit == null || isExpected(cause) ? cause : withoutMessages(cause);
    String message = message(source, safe, code);
    Failure before = source.hasNewSettings() ? null : source.status().failure();
    String missingRef = commit == null ? missingRef(source, cause) : null;
    Failure same =
        before != null
                && Objects.equals(before.commit(), commit)
                && before.blocked() == blocked
                && Objects.equals(before.missingRef(), missingRef)
            ? before
            : null;
    String line = DisplayText.oneLine(message, MESSAGE_CHARS_MAX);
    var failure =
        new Failure(
            commit,
            line,
            cause instanceof SyncException sync ? sync.problems : List.of(),
            blocked,
            same != null && same.message().equals(line) ? same.sinceMillis() : nowMillis,
            missingRef);
    return new FailureReport(source, safe, failure, same == null);
  }

  private static String message(Source source, Throwable cause, @Nullable ErrorCode code) {
    if (code == ErrorCode.HARMFUL_CHANGE) {
      return WaitingHarms.message(source.namespace(), WaitingHarms.of(cause));
    }
    return code == ErrorCode.INVALID_CONTENT || code == ErrorCode.SCHEMA_VIOLATION
        ? "The content of an item is invalid."
        : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
  }

  /** Returns the ref that is missing. It stays missing while fetches fail for other reasons. */
  private static @Nullable String missingRef(Source source, Throwable cause) {
    if (cause.getCause() instanceof MissingRefException) {
      return source.settings().ref();
    }
    Failure before = source.status().failure();
    return before == null ? null : before.missingRef();
  }

  private static boolean isExpected(Throwable cause) {
    return cause instanceof IOException
        || cause instanceof SyncException
        || cause instanceof MusterException
        || cause instanceof RejectedException
        || cause instanceof LimitExceededException
        || cause instanceof InvalidPathException;
  }

  private static Throwable withoutMessages(Throwable cause) {
    var copy = new IllegalStateException("Unexpected " + cause.getClass().getName() + ".");
    copy.setStackTrace(cause.getStackTrace());
    return copy;
  }

  void log() {
    LOG.warnf(
        isExpected(cause) ? null : cause, "Namespace '%s': %s", source.namespace(), summary());
  }

  Notification notification() {
    Map<String, Object> data = new HashMap<>();
    data.put("ref", source.settings().ref());
    data.put("error", failure.message());
    data.put("blocked", failure.blocked());
    Commit commit = failure.commit();
    if (commit != null) {
      data.put("commit", commit.id());
      data.put("author", commit.author());
    }
    return new Notification(EventType.SOURCE_FAILED, source.namespace(), summary(), data);
  }

  /** Returns the event that follows a failure once a sync has accepted a commit again. */
  static Notification recovery(Source source, Commit commit) {
    String ref = source.settings().ref();
    return new Notification(
        EventType.SOURCE_RECOVERED,
        source.namespace(),
        "Git sync of %s works again, at commit %s".formatted(ref, commit.id()),
        Map.of("ref", ref, "commit", commit.id(), "author", commit.author()));
  }

  private String summary() {
    Commit commit = failure.commit();
    return "Git sync of %s %s: %s"
        .formatted(
            commit == null ? source.settings().ref() : "commit " + commit.id(),
            failure.blocked() ? "is waiting" : "failed",
            failure.message());
  }
}
