package dev.muster.audit;

import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * A transactional outbox for operations that the cluster performs without a caller. An event is
 * added in the operation's transaction, and deleted once the leader has fsynced it to its audit
 * log.
 *
 * <p>Delivery is at least once: after a change of leader, both leaders may have written an event.
 * The duplicates have the same revision.
 */
public final class AuditOutbox implements LeaderTask {
  static final int BATCH_MAX = 100;

  /** The delay after the first failure. It doubles with each further failure. */
  static final long RETRY_MILLIS = 2_000;

  private static final long RETRY_MILLIS_MAX = 60_000;

  static final Path PATH = Path.of("/muster/audit/outbox");

  private static final String PREFIX = "act-";
  private static final String OUTCOME = "outcome";

  private final ReplicatedStore store;
  private final Function<List<AuditEntry>, CompletableFuture<Void>> auditLog;

  /**
   * This field and the following ones are guarded by this, because futures complete on other
   * threads.
   */
  private LeaderTerm leaderTerm = new LeaderTerm(0);

  private long termMillis;
  private long nextAttemptMillis;
  private int failures;

  /** The newest event written in this term. It is not written again if only its deletion failed. */
  private String lastWritten = "";

  /**
   * Creates the task. The function must write all entries or none, and complete once they are
   * fsynced.
   */
  public AuditOutbox(
      ReplicatedStore store, Function<List<AuditEntry>, CompletableFuture<Void>> auditLog) {
    this.store = store;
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
  public synchronized void begin(LeaderTerm term) {
    leaderTerm = term;
    nextAttemptMillis = 0;
    failures = 0;
    lastWritten = "";
  }

  @Override
  public void end() {}

  @Override
  public synchronized void tick(long elapsedMillis) {
    termMillis = elapsedMillis;
    Node events = store.local().tree().find(PATH);
    if (events == null || events.children().isEmpty() || termMillis < nextAttemptMillis) {
      return;
    }
    nextAttemptMillis = Long.MAX_VALUE; // Only one batch is in flight.
    LeaderTerm term = leaderTerm;
    List<String> names = events.children().keySet().stream().limit(BATCH_MAX).toList();
    boolean isFull = events.children().size() > AuditLimits.OUTBOX_EVENTS_MAX;
    // Starting from a completed future turns any exception into a retry.
    var _ =
        CompletableFuture.completedFuture(events)
            .thenCompose(all -> write(all, names))
            .thenApply(done -> {
              markWritten(term, names.get(names.size() - 1));
              return List.<Change>of();
            })
            .exceptionally(failure -> dropIfFull(names.size(), isFull, failure))
            .thenCompose(changes -> store.submit(deletion(term, names, changes)))
            .whenComplete((reply, failure) -> finishBatch(term, reply instanceof Reply.Done));
  }

  private CompletableFuture<Void> write(Node events, List<String> names) {
    List<AuditEntry> entries = new ArrayList<>();
    for (String name : names) {
      Node event = events.child(name);
      if (event != null && name.compareTo(lastWritten) > 0) {
        entries.add(toEntry(event));
      }
    }
    return entries.isEmpty() ? CompletableFuture.completedFuture(null) : auditLog.apply(entries);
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

  /**
   * Handles a failed write. Rethrows the failure to retry the batch or, if the outbox is full,
   * replaces the batch with one event that reports how many were lost.
   */
  private static List<Change> dropIfFull(int count, boolean isFull, Throwable failure) {
    if (!isFull) {
      throw new CompletionException(failure);
    }
    return recordSuccess(
        new AuditedOperation(
            AuditLine.LOSS_ACTION, "audit", "", "", "", AuditLog.countFacts(count)));
  }

  private static Command deletion(LeaderTerm term, List<String> names, List<Change> extraChanges) {
    List<Change> changes = new ArrayList<>(extraChanges.size() + names.size());
    names.forEach(name -> changes.add(new Change.Delete(PATH.child(name))));
    changes.addAll(extraChanges);
    return new Command.Transact(List.of(term.fence()), changes);
  }

  private synchronized void markWritten(LeaderTerm term, String newest) {
    if (term.equals(leaderTerm)) {
      lastWritten = newest;
    }
  }

  private synchronized void finishBatch(LeaderTerm term, boolean succeeded) {
    if (term.equals(leaderTerm)) {
      failures = succeeded ? 0 : failures + 1;
      long pauseMillis = ExponentialBackoff.pauseMillis(failures, RETRY_MILLIS, RETRY_MILLIS_MAX);
      nextAttemptMillis = succeeded ? 0 : termMillis + pauseMillis;
    }
  }
}
