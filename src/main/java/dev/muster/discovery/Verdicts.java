package dev.muster.discovery;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes health results to the status of instances, and skips those that change nothing. The leader
 * reports lease expiries, and each node reports its own active checks. Thread-safe and
 * non-blocking. Futures fail like those of {@link ReplicatedStore}.
 *
 * <p>Each write is guarded by the registration and the status that were read. Of two concurrent
 * updates, the second is recomputed.
 */
public final class Verdicts {
  private final ReplicatedStore store;
  private final LongSupplier clockMillis;

  public Verdicts(ReplicatedStore store, LongSupplier clockMillis) {
    this.store = store;
    this.clockMillis = clockMillis;
  }

  /** The outcome of a status update. */
  public enum Outcome {
    WRITTEN,
    UNCHANGED,
    /** The registration has been removed or replaced. */
    GONE
  }

  /**
   * A health result for one component of an instance.
   *
   * @param createdRevision identifies the registration that the result is for
   * @param component {@link InstanceStatus#LEASE}, {@link InstanceStatus#HEARTBEAT}, or {@link
   *     InstanceStatus#CHECK} plus an id
   */
  public record Finding(
      InstanceKey key, long createdRevision, String component, Health health, String output) {}

  public CompletableFuture<Outcome> report(Finding finding) {
    return update(
        finding.key(),
        finding.createdRevision(),
        status ->
            status.with(
                finding.component(), finding.health(), finding.output(), clockMillis.getAsLong()));
  }

  /**
   * Updates an instance's status.
   *
   * @param change may run several times, on different threads; returns an equal status to write
   *     nothing
   */
  public CompletableFuture<Outcome> update(
      InstanceKey key, long createdRevision, UnaryOperator<InstanceStatus> change) {
    return update(key, createdRevision, List.of(), change);
  }

  /** Updates an instance's status under extra guards. Yields {@link Outcome#GONE} if one fails. */
  CompletableFuture<Outcome> update(
      InstanceKey key,
      long createdRevision,
      List<Guard> further,
      UnaryOperator<InstanceStatus> change) {
    return GuardedWrites.retry(key, () -> attempt(key, createdRevision, further, change));
  }

  private CompletableFuture<@Nullable Outcome> attempt(
      InstanceKey key,
      long createdRevision,
      List<Guard> further,
      UnaryOperator<InstanceStatus> change) {
    Update update = Update.of(store.local(), key, createdRevision, change);
    if (update == null) {
      return CompletableFuture.completedFuture(Outcome.GONE);
    }
    if (update.change() == null) {
      return CompletableFuture.completedFuture(Outcome.UNCHANGED);
    }
    List<Guard> guards = new ArrayList<>(update.guards());
    guards.addAll(further);
    return store
        .submit(new Command.Transact(guards, List.of(update.change())))
        .thenApply(
            reply -> {
              if (!(reply instanceof Reply.Refused refused)) {
                return Outcome.WRITTEN;
              }
              return switch (refused.why()) {
                case NO_NODE, NODE_EXISTS, REVISION_CONFLICT -> Outcome.GONE;
                case VERSION_CONFLICT -> null;
                default -> throw new RejectedException(refused);
              };
            });
  }

  /**
   * Writes many results in few transactions. A conflict rejects a whole transaction, and the caller
   * must retry its results.
   *
   * @param fences extra guards for every transaction
   * @param further extra changes for the first transaction
   * @param findings at most one per instance
   * @param alongside an extra update of each status, or null
   * @return the number of committed changes
   */
  public CompletableFuture<Integer> reportAll(
      List<Guard> fences,
      List<Change> further,
      List<Finding> findings,
      @Nullable UnaryOperator<InstanceStatus> alongside) {
    State state = store.local();
    long now = clockMillis.getAsLong();
    List<CompletableFuture<Integer>> parts = new ArrayList<>();
    List<Guard> guards = new ArrayList<>(fences);
    List<Change> changes = new ArrayList<>(further);
    for (Finding finding : findings) {
      UnaryOperator<InstanceStatus> change =
          status -> {
            InstanceStatus found =
                status.with(finding.component(), finding.health(), finding.output(), now);
            return alongside == null ? found : alongside.apply(found);
          };
      Update update = Update.of(state, finding.key(), finding.createdRevision(), change);
      if (update == null || update.change() == null) {
        continue;
      }
      guards.addAll(update.guards());
      changes.add(update.change());
      if (changes.size() == Limits.BATCH_CHANGES_MAX
          || guards.size() + 2 > Limits.TRANSACTION_GUARDS_MAX) {
        parts.add(submit(guards, changes));
        guards = new ArrayList<>(fences);
        changes = new ArrayList<>();
      }
    }
    if (!changes.isEmpty()) {
      parts.add(submit(guards, changes));
    }
    return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
        .thenApply(all -> parts.stream().mapToInt(CompletableFuture::join).sum());
  }

  private CompletableFuture<Integer> submit(List<Guard> guards, List<Change> changes) {
    return store
        .submit(new Command.Transact(guards, changes))
        .thenApply(reply -> reply instanceof Reply.Done ? changes.size() : 0);
  }

  /** The guards and the change that update a status. The change is null if nothing differs. */
  private record Update(List<Guard> guards, @Nullable Change change) {

    /** Returns null if the registration has been removed or replaced. */
    static @Nullable Update of(
        State state, InstanceKey key, long createdRevision, UnaryOperator<InstanceStatus> change) {
      Node node = state.tree().find(key.path());
      if (node == null || node.stat().createdRevision() != createdRevision) {
        return null;
      }
      InstanceStatus before = InstanceStatus.of(node);
      InstanceStatus after = change.apply(before);
      return new Update(
          List.of(
              new Guard.Created(key.path(), createdRevision),
              new Guard.AttributesVersion(key.path(), node.stat().attributesVersion())),
          after.equals(before)
              ? null
              : new Change.SetAttributes(key.path(), after.in(node.attributes())));
    }
  }
}
