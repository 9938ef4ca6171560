package dev.muster.supervision.controller;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.change.ConfigEvents;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.reason.Reason;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Roster;
import dev.muster.error.ErrorCode;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.controller.evidence.EvidenceReader;
import dev.muster.supervision.controller.evidence.Trial;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Writes the automatic changes of rollouts. Each applies only if the rollout is still the same. */
public final class RolloutUpdates {
  private final ReplicatedStore store;
  private final RolloutWriter rollouts;
  private final RegisteredInstance.Decoder registry;
  private final Consumer<AuditEntry> auditLog;

  /**
   * Creates the writer.
   *
   * @param auditLog receives the audit events that do not fit in the data budget
   */
  public RolloutUpdates(
      ReplicatedStore store, RegisteredInstance.Decoder registry, Consumer<AuditEntry> auditLog) {
    this.registry = registry;
    this.store = store;
    this.rollouts = new RolloutWriter(store);
    this.auditLog = auditLog;
  }

  /**
   * Halts an item's rollout if too many clients have reported a failure. The node that commits a
   * report calls this, leader or not, so the halt waits for no tick. If that node fails first, the
   * leader's next round finds the report.
   */
  public CompletableFuture<?> haltIfFailed(String namespace, String item) {
    State state = store.local();
    ChangeRollout rollout = ChangeRollout.find(state, namespace, item);
    if (rollout == null || rollout.first().isHalted()) {
      return CompletableFuture.completedFuture(null);
    }
    Trial trial = Trial.of(state, rollout);
    var policy = new CanaryPolicy(trial);
    return ParseExecutor.run(
            true,
            () -> {
              var reader = new EvidenceReader(state, trial, policy, registry, state::ageMillis);
              return Optional.ofNullable(Reports.halt(trial, policy, reader.read()))
                  .map(halt -> withKeys(state, rollout, halt));
            })
        .thenCompose(halt ->
            halt.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : storeHalt(List.of(), state, rollout, halt.get()));
  }

  /** Stores a halt, and adds the changed keys to its reason. Call it on a worker. */
  CompletableFuture<Reply> halt(
      List<Guard> fences, State state, ChangeRollout rollout, Decision.Halt halt) {
    return storeHalt(fences, state, rollout, withKeys(state, rollout, halt));
  }

  private static Decision.Halt withKeys(State state, ChangeRollout rollout, Decision.Halt halt) {
    Reason reason = halt.reason().and(Clues.changedKeys(state, rollout, halt.suspects()));
    return new Decision.Halt(reason, halt.advice(), halt.suspects(), halt.conditions());
  }

  private CompletableFuture<Reply> storeHalt(
      List<Guard> fences, State state, ChangeRollout rollout, Decision.Halt halt) {
    Reason why = halt.reason().and(halt.advice());
    RolloutPlan now = rollout.plan().withStatus(RolloutStatus.HALTED, why, halt.conditions());
    Notification event = ConfigEvents.halted(rollout.namespace(), halt.suspects().first(), now);
    // The rollout's progress names the processes that still run the change, for as long as they do.
    RolloutPlan plan =
        now.withStatus(now.status(), now.why().withoutRestartRequests(), now.conditions());
    return updatePlan(
        fences,
        rollout,
        plan,
        "halt",
        Outbox.emit(state, event),
        List.of(rollout.setSuspects(halt.suspects())));
  }

  CompletableFuture<?> step(Guard fence, State state, ChangeRollout rollout, int percent) {
    RolloutPlan plan = rollout.plan();
    return updatePlan(
        List.of(fence, ChangeRule.unchanged(state, rollout.namespace())),
        rollout,
        plan.withAudience(plan.audience().withPercent(percent))
            .withStatus(RolloutStatus.RUNNING, ""),
        "step",
        List.of(),
        List.of());
  }

  /**
   * Stores a rollout's roster and what it waits for, if either has changed.
   *
   * @param announces whether a new reason for waiting is also an event
   */
  CompletableFuture<?> hold(
      Guard fence,
      State state,
      ChangeRollout rollout,
      Roster roster,
      Decision.Wait wait,
      boolean announces) {
    List<Change> changes = new ArrayList<>();
    if (!roster.equals(rollout.first().roster())) {
      changes.addAll(rollout.setRoster(roster));
    }
    RolloutPlan plan =
        rollout.plan().withStatus(RolloutStatus.RUNNING, wait.reason(), wait.conditions());
    if (rollout.plan().status() == RolloutStatus.RUNNING && !plan.equals(rollout.plan())) {
      if (announces && plan.isWaiting()) {
        changes.addAll(Outbox.emit(state, RolloutEvents.waiting(rollout, plan)));
      }
      changes.addAll(rollout.setPlan(plan));
    }
    return changes.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : store.submit(
            new Command.Transact(List.of(fence, rollout.unchangedWithRoster()), changes));
  }

  /**
   * Promotes the rollout, or pauses it with the reason if the promotion is rejected.
   *
   * @param untried the applications that it passes over
   * @param basis says what the promotion rests on
   */
  CompletableFuture<?> promote(
      Guard fence,
      State state,
      ChangeRollout rollout,
      boolean wasTried,
      Set<String> untried,
      Reason basis) {
    Map<String, String> facts = wasTried ? Map.of() : Map.of("tried", "false");
    List<Change> changes =
        new ArrayList<>(AuditOutbox.recordSuccess(auditEvent(rollout, "promote", facts)));
    changes.addAll(RolloutNotes.ofUntried(rollout.namespace(), untried));
    if (PlanReaders.names(rollout.applications().readers()).size() > 1) {
      // A team's rollback does not end a shared file's rollout, but makes its evidence obsolete.
      changes.add(0, new Change.Require(ChangeRecord.noneAdded(state, rollout.namespace())));
    }
    return rollouts
        .promote(rollout, wasTried, basis, fence, changes)
        .thenCompose(result ->
            result instanceof Rejected rejected && rejected.code() != ErrorCode.CONTENTION
                ? updatePlan(
                    List.of(fence),
                    rollout,
                    rollout.plan().withStatus(RolloutStatus.PAUSED, rejected.detail()),
                    "pause",
                    List.of(),
                    List.of())
                : CompletableFuture.completedFuture(null));
  }

  /**
   * Replaces the plan.
   *
   * @param details are left out if the data budget is full, as is the plan's reason
   */
  private CompletableFuture<Reply> updatePlan(
      List<Guard> fences,
      ChangeRollout rollout,
      RolloutPlan plan,
      String action,
      List<Change> event,
      List<Change> details) {
    List<Guard> guards = new ArrayList<>(fences);
    guards.add(rollout.unchanged());
    Map<String, String> facts =
        new HashMap<>(Map.of("percent", Integer.toString(plan.audience().percent())));
    if (!plan.reason().isEmpty()) {
      // A client's message may quote an item that becomes a secret, and the log cannot be edited.
      facts.put("why", plan.why().withoutQuotes(Set.of()).text());
    }
    AuditedOperation auditEvent = auditEvent(rollout, action, facts);
    List<Change> changes = new ArrayList<>(AuditOutbox.recordSuccess(auditEvent));
    changes.addAll(event);
    changes.addAll(details);
    changes.addAll(rollout.setPlan(plan));
    return store
        .submit(new Command.Transact(guards, changes))
        .thenCompose(reply ->
            reply instanceof Reply.Rejected rejected
                    && rejected.reason() == RejectionReason.DATA_BUDGET
                ? updateOverBudget(
                    guards, event, rollout.setPlan(plan.withStatus(plan.status(), "")), auditEvent)
                : CompletableFuture.completedFuture(reply));
  }

  /** Applies a step when the data budget is full. Its audit event goes to {@code auditLog} only. */
  private CompletableFuture<Reply> updateOverBudget(
      List<Guard> guards, List<Change> event, List<Change> update, AuditedOperation auditEvent) {
    List<Change> changes = new ArrayList<>(event);
    changes.addAll(update);
    return store
        .submit(new Command.Transact(guards, changes))
        .thenApply(reply -> {
          if (reply instanceof Reply.Done) {
            auditLog.accept(
                AuditEntry.system(auditEvent.action(), auditEvent.subject(), auditEvent.facts()));
          }
          return reply;
        });
  }

  /** Returns the audit event for an automatic step, which has no caller. */
  private static AuditedOperation auditEvent(
      ChangeRollout rollout, String action, Map<String, String> facts) {
    Map<String, String> all = new HashMap<>(facts);
    if (rollout.first().isWholeChange()) {
      all.put("request", Long.toString(rollout.first().request()));
    }
    String subject = "namespaces/" + rollout.namespace() + "/rollouts/" + rollout.first().item();
    return new AuditedOperation("rollout." + action, subject, "", "", "", all);
  }
}
