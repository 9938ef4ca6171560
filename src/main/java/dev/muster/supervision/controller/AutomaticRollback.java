package dev.muster.supervision.controller;

import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.Planner;
import dev.muster.config.change.Rollback;
import dev.muster.config.item.Publication;
import dev.muster.config.reason.Reason;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.Bake;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.supervision.controller.evidence.Trial;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Rolls back a change that has failed during its bake time, and reports the outcome either way.
 *
 * <p>It needs no approval and ignores a freeze. The bake time is part of the plan that was approved
 * or of the namespace's settings, and the rollback only restores what ran before.
 */
public final class AutomaticRollback {
  private static final Logger LOG = Logger.getLogger(AutomaticRollback.class);
  private static final String AUTHOR = "muster";

  private final ReplicatedStore store;
  private final Planner planner;
  private final LongAdder completed = new LongAdder();
  private final LongAdder refused = new LongAdder();

  public AutomaticRollback(ReplicatedStore store, Secrets secrets) {
    this.store = store;
    this.planner = new Planner(secrets);
  }

  /** Returns the number of rollbacks that this node has made as the leader. */
  public long completed() {
    return completed.sum();
  }

  /** Returns the number of rollbacks that this node could not make as the leader. */
  public long refused() {
    return refused.sum();
  }

  /**
   * Completes with whether the outcome is stored and reported. Fails if the store is unavailable.
   */
  CompletableFuture<Boolean> run(Guard fence, Trial trial, Bake bake, Reason proof) {
    String reason = Outbox.truncate(proof.text());
    List<Change> audit = AuditOutbox.recordSuccess(auditEvent(trial, reason));
    return PlanWriter.runOnWorker(
            new GuardedStore(store, fence, bake.unchanged()),
            PlanWriter.CHANGE_ATTEMPTS_MAX,
            state ->
                plan(state, trial, reason)
                    .with(List.of(), audit)
                    .with(List.of(), bake.end(state, Bake.Outcome.ROLLED_BACK, proof))
                    .withEvent(RolloutEvents.rolledBack(trial, reason)))
        .handle((result, failure) -> problem(result, failure))
        .thenCompose(problem -> {
          if (problem.isPresent()) {
            Reason why = proof.and(Reason.of(problem.get()));
            return report(
                fence, trial, bake, why, bake.end(store.local(), Bake.Outcome.FAILED, why));
          }
          completed.increment();
          return CompletableFuture.completedFuture(true);
        });
  }

  private PlannedWrite plan(State state, Trial trial, String reason) {
    var publication =
        new Publication(
            AUTHOR, "Automatic rollback of revision " + trial.revision() + ". " + reason);
    var changeSet =
        new ChangeSet(
                trial.namespace(),
                new Rollback(state, trial.namespace()).undo(trial.revision()),
                publication)
            .withReviewStatus(ReviewStatus.FORCED)
            .unchecked();
    return CheckedPlan.forPublication(planner.plan(state, changeSet)).toWrite();
  }

  /** Returns why the rollback was refused. Throws if the store was unavailable. */
  private static Optional<String> problem(
      @Nullable WriteResult result, @Nullable Throwable failure) {
    if (failure == null) {
      return result instanceof Rejected rejected
          ? Optional.of(rejected.detail())
          : Optional.empty();
    }
    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
    if (cause instanceof UnavailableException) {
      throw new CompletionException(cause);
    }
    return Optional.of(String.valueOf(cause.getMessage()));
  }

  /** Tells people that a change stays although processes have failed, and updates its record. */
  CompletableFuture<Boolean> report(
      Guard fence, Trial trial, Bake bake, Reason why, List<Change> update) {
    String reason = why.text();
    List<Change> changes =
        new ArrayList<>(AuditOutbox.recordFailure(auditEvent(trial, Outbox.truncate(reason))));
    changes.addAll(Outbox.emit(store.local(), RolloutEvents.rollbackFailed(trial, reason)));
    changes.addAll(update);
    return store
        .submit(new Command.Transact(List.of(fence, bake.unchanged()), changes))
        .thenApply(reply -> {
          if (!(reply instanceof Reply.Done)) {
            return false;
          }
          refused.increment();
          LOG.errorf(
              "Could not roll back revision %d of namespace %s. %s",
              trial.revision(), trial.namespace(), reason);
          return true;
        });
  }

  private static AuditedOperation auditEvent(Trial trial, String reason) {
    String subject = "namespaces/" + trial.namespace() + "/rollouts/" + trial.items().first();
    Map<String, String> facts = Map.of("published", Long.toString(trial.revision()), "why", reason);
    return new AuditedOperation("rollout.rollback", subject, "", "", "", facts);
  }
}
