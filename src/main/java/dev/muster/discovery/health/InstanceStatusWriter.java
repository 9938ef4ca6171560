package dev.muster.discovery.health;

import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Attempt;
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
public final class InstanceStatusWriter {
  private final ReplicatedStore store;
  private final LongSupplier clockMillis;

  public InstanceStatusWriter(ReplicatedStore store, LongSupplier clockMillis) {
    this.store = store;
    this.clockMillis = clockMillis;
  }

  /** Returns a writer whose writes name an {@link Actor}, unless that is null. */
  public InstanceStatusWriter by(@Nullable String actor) {
    return new InstanceStatusWriter(Actor.attributing(store, actor), clockMillis);
  }

  public enum UpdateOutcome {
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
  public record HealthResult(
      InstanceKey key, long createdRevision, String component, Health health, String output) {}

  public CompletableFuture<UpdateOutcome> report(HealthResult result) {
    return update(
        result.key(),
        result.createdRevision(),
        status ->
            status.withComponentHealth(
                result.component(), result.health(), result.output(), clockMillis.getAsLong()));
  }

  /**
   * Updates an instance's status.
   *
   * @param change may run several times, on different threads; returns an equal status to write
   *     nothing
   */
  public CompletableFuture<UpdateOutcome> update(
      InstanceKey key, long createdRevision, UnaryOperator<InstanceStatus> change) {
    return update(key, createdRevision, List.of(), change);
  }

  /**
   * Updates an instance's status under extra guards. Yields {@link UpdateOutcome#GONE} if one
   * fails.
   */
  public CompletableFuture<UpdateOutcome> update(
      InstanceKey key,
      long createdRevision,
      List<Guard> extraGuards,
      UnaryOperator<InstanceStatus> change) {
    return DiscoveryErrors.retryLoop(key)
        .run(() -> attempt(key, createdRevision, extraGuards, change));
  }

  private CompletableFuture<Attempt<UpdateOutcome>> attempt(
      InstanceKey key,
      long createdRevision,
      List<Guard> extraGuards,
      UnaryOperator<InstanceStatus> change) {
    StatusUpdate update = StatusUpdate.of(store.local(), key, createdRevision, change);
    if (update == null) {
      return CompletableFuture.completedFuture(Attempt.done(UpdateOutcome.GONE));
    }
    if (update.change() == null) {
      return CompletableFuture.completedFuture(Attempt.done(UpdateOutcome.UNCHANGED));
    }
    List<Guard> guards = new ArrayList<>(update.guards());
    guards.addAll(extraGuards);
    return store
        .submit(new Command.Transact(guards, List.of(update.change())))
        .thenApply(reply -> {
          if (!(reply instanceof Reply.Rejected rejected)) {
            return Attempt.done(UpdateOutcome.WRITTEN);
          }
          return switch (rejected.reason()) {
            case NO_NODE, NODE_EXISTS, REVISION_CONFLICT -> Attempt.done(UpdateOutcome.GONE);
            case VERSION_CONFLICT -> Attempt.retry();
            default -> throw new RejectedException(rejected);
          };
        });
  }

  /**
   * Writes many results in few transactions. A conflict rejects a whole transaction, and the caller
   * must retry its results.
   *
   * @param fences extra guards for every transaction
   * @param extraChanges extra changes for the first transaction
   * @param results at most one per instance
   * @param extraUpdate an extra update of each status, or null
   * @return the number of committed changes
   */
  public CompletableFuture<Integer> reportAll(
      List<Guard> fences,
      List<Change> extraChanges,
      List<HealthResult> results,
      @Nullable UnaryOperator<InstanceStatus> extraUpdate) {
    State state = store.local();
    long now = clockMillis.getAsLong();
    List<CompletableFuture<Integer>> writes = new ArrayList<>();
    List<Guard> guards = new ArrayList<>(fences);
    List<Change> changes = new ArrayList<>(extraChanges);
    for (HealthResult result : results) {
      UnaryOperator<InstanceStatus> change =
          status -> {
            InstanceStatus updated =
                status.withComponentHealth(
                    result.component(), result.health(), result.output(), now);
            return extraUpdate == null ? updated : extraUpdate.apply(updated);
          };
      StatusUpdate update = StatusUpdate.of(state, result.key(), result.createdRevision(), change);
      if (update == null || update.change() == null) {
        continue;
      }
      guards.addAll(update.guards());
      changes.add(update.change());
      if (changes.size() == Limits.BATCH_CHANGES_MAX
          || guards.size() + 2 > Limits.TRANSACTION_GUARDS_MAX) {
        writes.add(submit(guards, changes));
        guards = new ArrayList<>(fences);
        changes = new ArrayList<>();
      }
    }
    if (!changes.isEmpty()) {
      writes.add(submit(guards, changes));
    }
    return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
        .thenApply(all -> writes.stream().mapToInt(CompletableFuture::join).sum());
  }

  private CompletableFuture<Integer> submit(List<Guard> guards, List<Change> changes) {
    return store
        .submit(new Command.Transact(guards, changes))
        .thenApply(reply -> reply instanceof Reply.Done ? changes.size() : 0);
  }

  /** The guards and the change that update a status. The change is null if nothing differs. */
  private record StatusUpdate(List<Guard> guards, @Nullable Change change) {

    /** Returns null if the registration has been removed or replaced. */
    static @Nullable StatusUpdate of(
        State state, InstanceKey key, long createdRevision, UnaryOperator<InstanceStatus> change) {
      Node node = state.tree().find(key.path());
      if (node == null || node.stat().createdRevision() != createdRevision) {
        return null;
      }
      InstanceStatus before = InstanceStatus.of(node);
      InstanceStatus after = change.apply(before);
      return new StatusUpdate(
          List.of(
              new Guard.Created(key.path(), createdRevision),
              new Guard.AttributesVersion(key.path(), node.stat().attributesVersion())),
          after.equals(before)
              ? null
              : new Change.SetAttributes(key.path(), after.writeTo(node.attributes())));
    }
  }
}
