package dev.muster.audit;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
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
public final class Outbox implements LeaderTask {
  static final int ACTS_AT_ONCE_MAX = 100;

  /** The delay after the first failure. It doubles with each further failure. */
  static final long RETRY_MILLIS = 2_000;

  private static final long RETRY_MILLIS_MAX = 60_000;

  static final Path PATH = Path.of("/muster/audit/outbox");

  private static final String PREFIX = "act-";
  private static final String OUTCOME = "outcome";

  private final ReplicatedStore store;
  private final Function<List<Attempt>, CompletableFuture<Void>> journal;

  /**
   * This field and the following ones are guarded by this, because futures complete on other
   * threads.
   */
  private LeaderTerm leaderTerm = new LeaderTerm(0);

  private long tenureMillis;
  private long nextMillis;
  private long retryMillis = RETRY_MILLIS;

  /** The newest event written in this term. It is not written again if only its deletion failed. */
  private String lastWritten = "";

  /**
   * Creates the task. The function must write all entries or none, and complete once they are
   * fsynced.
   */
  public Outbox(ReplicatedStore store, Function<List<Attempt>, CompletableFuture<Void>> journal) {
    this.store = store;
    this.journal = journal;
  }

  /** Returns the changes that record a completed operation. Add them to its transaction. */
  public static List<Change> done(Act act) {
    return put(act, Outcome.DONE);
  }

  /**
   * Returns the changes that record a failed operation. Add them to the transaction that abandons
   * it.
   */
  public static List<Change> failed(Act act) {
    return put(act, Outcome.FAILED);
  }

  private static List<Change> put(Act act, Outcome outcome) {
    return List.of(
        new Change.Ensure(PATH, Life.persistent()),
        new Change.Create(
            PATH.child(PREFIX),
            Bytes.EMPTY,
            AuditTrail.attributes(act).plus(OUTCOME, outcome.name()),
            Life.persistent(),
            true));
  }

  @Override
  public synchronized void begin(LeaderTerm newTenure) {
    leaderTerm = newTenure;
    nextMillis = 0;
    retryMillis = RETRY_MILLIS;
    lastWritten = "";
  }

  @Override
  public void end() {}

  @Override
  public synchronized void tick(long newTenureMillis) {
    tenureMillis = newTenureMillis;
    Node acts = store.local().tree().find(PATH);
    if (acts == null || acts.children().isEmpty() || tenureMillis < nextMillis) {
      return;
    }
    nextMillis = Long.MAX_VALUE; // Only one batch is in flight.
    LeaderTerm under = leaderTerm;
    List<String> names = acts.children().keySet().stream().limit(ACTS_AT_ONCE_MAX).toList();
    boolean isFull = acts.children().size() > AuditLimits.OUTBOX_ACTS_MAX;
    // Starting from a completed future turns any exception into a retry.
    var unused =
        CompletableFuture.completedFuture(acts)
            .thenCompose(all -> write(all, names))
            .thenApply(
                done -> {
                  written(under, names.get(names.size() - 1));
                  return List.<Change>of();
                })
            .exceptionally(refused -> giveUp(names.size(), isFull, refused))
            .thenCompose(changes -> store.submit(deletion(under, names, changes)))
            .whenComplete((reply, failed) -> settled(under, reply instanceof Reply.Done));
  }

  private CompletableFuture<Void> write(Node acts, List<String> names) {
    List<Attempt> attempts = new ArrayList<>();
    for (String name : names) {
      Node act = acts.child(name);
      if (act != null && name.compareTo(lastWritten) > 0) {
        attempts.add(attempt(act));
      }
    }
    return attempts.isEmpty() ? CompletableFuture.completedFuture(null) : journal.apply(attempts);
  }

  private static Attempt attempt(Node node) {
    Act act = AuditTrail.act(node);
    Map<String, String> facts = new HashMap<>(act.facts());
    facts.put("happened", Instant.ofEpochMilli(node.stat().createdMillis()).toString());
    return new Attempt(
        "",
        "",
        act.author(),
        act.from(),
        act.action(),
        act.subject(),
        act.message(),
        Outcome.valueOf(node.attributes().getOrDefault(OUTCOME, Outcome.DONE.name())),
        null,
        node.stat().createdRevision(),
        facts);
  }

  /**
   * Handles a failed write. Rethrows the failure to retry the batch or, if the outbox is full,
   * replaces the batch with one event that counts it.
   */
  private static List<Change> giveUp(int count, boolean isFull, Throwable refused) {
    if (!isFull) {
      throw new CompletionException(refused);
    }
    return done(new Act("audit.lose", "audit", "", "", "", Journal.records(count)));
  }

  private static Command deletion(LeaderTerm under, List<String> names, List<Change> more) {
    List<Change> changes = new ArrayList<>(more.size() + names.size());
    names.forEach(name -> changes.add(new Change.Delete(PATH.child(name))));
    changes.addAll(more);
    return new Command.Transact(List.of(under.fence()), changes);
  }

  private synchronized void written(LeaderTerm under, String newest) {
    if (under.equals(leaderTerm)) {
      lastWritten = newest;
    }
  }

  private synchronized void settled(LeaderTerm under, boolean isDone) {
    if (under.equals(leaderTerm)) {
      nextMillis = isDone ? 0 : tenureMillis + retryMillis;
      retryMillis = isDone ? RETRY_MILLIS : Math.min(2 * retryMillis, RETRY_MILLIS_MAX);
    }
  }
}
