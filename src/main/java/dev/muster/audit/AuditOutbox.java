package dev.muster.audit;

import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A transactional outbox for operations that the cluster performs without a caller. An event is
 * added in the operation's transaction, and deleted once the leader has fsynced it to its audit
 * log.
 *
 * <p>Delivery is at least once: after a change of leader, both leaders may have written an event.
 * The duplicates have the same revision.
 */
public final class AuditOutbox extends Job {
  static final int BATCH_MAX = 100;

  /** The delay after the first failure. It doubles with each further failure. */
  static final long RETRY_MILLIS = 2_000;

  private static final long RETRY_MILLIS_MAX = 60_000;

  static final Path PATH = Path.of("/muster/audit/outbox");

  private static final String PREFIX = "act-";
  private static final String OUTCOME = "outcome";

  private final Function<List<AuditEntry>, CompletableFuture<Void>> auditLog;
  private int failures;

  /** The newest event written in this term. It is not written again if only its deletion failed. */
  private String lastWritten = "";

  /**
   * Creates the job. The function must write all entries or none, and complete once they are
   * fsynced.
   */
  public AuditOutbox(
      Leadership leader, Function<List<AuditEntry>, CompletableFuture<Void>> auditLog) {
    super(leader, "the writing of audit events");
    this.auditLog = auditLog;
  }

  /** Returns the changes that record a completed operation. Add them to its transaction. */
  public static List<Change> recordSuccess(AuditedOperation operation) {
    return put(operation, AuditOutcome.DONE);
  }

  /**
   * Returns the changes that record a failed operation. Add them to the transaction that abandons
   * it.
   */
  public static List<Change> recordFailure(AuditedOperation operation) {
    return put(operation, AuditOutcome.FAILED);
  }

  /** Returns those of a transaction's changes that record an operation. */
  public static List<Change> eventsIn(List<Change> changes) {
    return changes.stream().filter(change -> change.path().isAtOrUnder(PATH)).toList();
  }

  private static List<Change> put(AuditedOperation operation, AuditOutcome outcome) {
    var attributes = AuditEvents.toAttributes(operation).plus(OUTCOME, outcome.name());
    return List.of(
        new Change.Ensure(PATH, NodeLifetime.persistent()),
        new Change.Create(
            PATH.child(PREFIX), Bytes.EMPTY, attributes, NodeLifetime.persistent(), true));
  }

  @Override
  protected boolean isDue(State state) {
    return !state.tree().children(PATH).isEmpty()
        && millisSinceEnd()
            >= ExponentialBackoff.pauseMillis(failures, RETRY_MILLIS, RETRY_MILLIS_MAX);
  }

  @Override
  protected void run(State state) {
    failures++; // Until the batch is deleted.
    Map<String, Node> events = state.tree().children(PATH);
    List<String> names = events.keySet().stream().limit(BATCH_MAX).toList();
    List<Change> changes = new ArrayList<>();
    names.forEach(name -> changes.add(new Change.Delete(PATH.child(name))));
    if (!write(events, names)) {
      if (events.size() <= AuditLimits.OUTBOX_EVENTS_MAX) {
        return;
      }
      // The outbox is full, so one event that reports the loss replaces the batch.
      Map<String, String> count = AuditLog.countFacts(names.size());
      changes.addAll(
          recordSuccess(new AuditedOperation(AuditLine.LOSS_ACTION, "audit", "", "", "", count)));
    }
    if (leader.commit(List.of(), changes)) {
      failures = 0;
    }
  }

  /** Returns whether the events are fsynced. The audit log reports its own failures. */
  private boolean write(Map<String, Node> events, List<String> names) {
    try {
      List<AuditEntry> entries =
          names.stream()
              .filter(name -> name.compareTo(lastWritten) > 0)
              .map(name -> toEntry(Objects.requireNonNull(events.get(name))))
              .toList();
      if (!entries.isEmpty()) {
        auditLog.apply(entries).join();
      }
      lastWritten = names.getLast();
      return true;
    } catch (RuntimeException _) {
      return false;
    }
  }

  static AuditEntry toEntry(Node node) {
    AuditedOperation operation = AuditEvents.toOperation(node);
    Map<String, String> facts = new HashMap<>(operation.facts());
    facts.put("happened", Instant.ofEpochMilli(node.stat().createdMillis()).toString());
    return new AuditEntry(
        "",
        "",
        operation.author(),
        operation.from(),
        operation.action(),
        operation.subject(),
        operation.message(),
        AuditOutcome.valueOf(node.attributes().getOrDefault(OUTCOME, AuditOutcome.DONE.name())),
        null,
        node.stat().createdRevision(),
        facts);
  }
}
