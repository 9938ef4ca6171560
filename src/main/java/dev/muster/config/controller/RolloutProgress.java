package dev.muster.config.controller;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.change.ConfigEvents;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A leader task that takes the {@linkplain RolloutStep next step} of each rollout. Each step is
 * applied once, and only if the rollout has not changed meanwhile.
 */
public final class RolloutProgress implements LeaderTask {
  static final int IN_FLIGHT_MAX = 64;

  private final ReplicatedStore store;
  private final RolloutWriter rollouts;
  private final RegisteredInstance.Decoder registry;
  private final ClusterClock clock;
  private final Consumer<AuditEntry> auditLog;

  /** Guarded by this, because replies arrive on other threads. */
  private final Set<Path> inFlight = new HashSet<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);

  /** The revision of the last scan; -1 forces another. */
  private long scannedRevision;

  /** The monotonic time of the last scan. */
  private long scannedMillis;

  /** How long after the last scan a step is due, even without a write. */
  private long waitMillis;

  /**
   * Creates the task.
   *
   * @param auditLog receives the audit events that do not fit in the data budget
   */
  public RolloutProgress(
      ReplicatedStore store,
      RegisteredInstance.Decoder registry,
      ClusterClock clock,
      Consumer<AuditEntry> auditLog) {
    this.store = store;
    this.rollouts = new RolloutWriter(store);
    this.registry = registry;
    this.clock = clock;
    this.auditLog = auditLog;
  }

  @Override
  public synchronized void begin(LeaderTerm newTerm) {
    leaderTerm = newTerm;
    inFlight.clear();
    scannedRevision = -1;
  }

  @Override
  public synchronized void end() {
    inFlight.clear();
  }

  @Override
  public synchronized void tick(long termMillis) {
    State state = store.local();

    long revision =
        Math.max(
            state.tree().subtreeRevision(Rollouts.ALL),
            state.tree().subtreeRevision(Deliveries.ALL));
    long now = clock.monotonicMillis();
    if (revision == scannedRevision && now - scannedMillis < waitMillis) {
      return;
    }
    scannedRevision = revision;
    scannedMillis = now;
    waitMillis = Long.MAX_VALUE;
    for (ChangeRollout rollout : ChangeRollout.listAll(state)) {
      if (inFlight.size() >= IN_FLIGHT_MAX) {
        scannedRevision = -1; // Continue on the next tick.
      } else if (!rollout.first().isHalted() && !inFlight.contains(rollout.path())) {
        take(
            RolloutStep.next(state, rollout, registry, clock, store.capacityBytes()),
            state,
            rollout);
      }
    }
  }

  /**
   * Halts an item's rollout if too many clients have reported a failure. The node that commits a
   * report calls this, leader or not, so the halt waits for no tick. If that node fails first, the
   * leader's next tick finds the report.
   */
  public CompletableFuture<?> haltIfFailed(String namespace, String item) {
    State state = store.local();
    ChangeRollout rollout = ChangeRollout.find(state, namespace, item);
    if (rollout == null || rollout.first().isHalted()) {
      return CompletableFuture.completedFuture(null);
    }
    return ParseExecutor.run(
            rollout.items().size() > 1 || Deliveries.isExpensiveToScan(state, namespace, item),
            () -> Optional.ofNullable(RolloutStep.haltOnReports(state, rollout)))
        .thenCompose(
            step ->
                step.map(halt -> updatePlan(List.of(), rollout, halt.plan(), halt.item()))
                    .orElse(CompletableFuture.completedFuture(null)));
  }

  private void take(RolloutStep step, State state, ChangeRollout rollout) {
    if (step instanceof RolloutStep.Wait wait) {
      waitMillis = Math.min(waitMillis, wait.millis());
    } else if (step instanceof RolloutStep.Update update) {
      List<Guard> fences = new ArrayList<>(List.of(leaderTerm.fence()));
      if (update.plan().status() == RolloutStatus.RUNNING) {
        fences.add(ChangeRule.unchanged(state, rollout.namespace()));
      }
      trackInFlight(rollout.path(), updatePlan(fences, rollout, update.plan(), update.item()));
    } else {
      trackInFlight(rollout.path(), promote(leaderTerm.fence(), state, rollout));
    }
  }

  private CompletableFuture<Reply> updatePlan(
      List<Guard> fences, ChangeRollout rollout, RolloutPlan plan, String item) {
    List<Guard> guards = new ArrayList<>(fences);
    guards.add(rollout.unchanged());
    AuditedOperation auditEvent =
        auditEvent(store.local(), rollout, actionName(plan), auditFacts(plan));
    List<Change> event =
        plan.status() == RolloutStatus.HALTED
            ? Outbox.emit(store.local(), ConfigEvents.halted(rollout.namespace(), item, plan))
            : List.of();
    List<Change> changes = new ArrayList<>(AuditOutbox.recordSuccess(auditEvent));
    changes.addAll(event);
    changes.addAll(rollout.setPlan(plan));
    return store
        .submit(new Command.Transact(guards, changes))
        .thenCompose(
            reply ->
                reply instanceof Reply.Rejected rejected
                        && rejected.reason() == RejectionReason.DATA_BUDGET
                    ? updateOverBudget(
                        guards,
                        event,
                        rollout.setPlan(plan.withStatus(plan.status(), "")),
                        auditEvent)
                    : CompletableFuture.completedFuture(reply));
  }

  /** Applies a step when the data budget is full. Its audit event goes to {@code auditLog} only. */
  private CompletableFuture<Reply> updateOverBudget(
      List<Guard> guards, List<Change> event, List<Change> update, AuditedOperation auditEvent) {
    List<Change> changes = new ArrayList<>(event);
    changes.addAll(update);
    return store
        .submit(new Command.Transact(guards, changes))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Done) {
                auditLog.accept(
                    AuditEntry.system(
                        auditEvent.action(), auditEvent.subject(), auditEvent.facts()));
              }
              return reply;
            });
  }

  /** Promotes the rollout, or pauses it with the reason if the promotion is rejected. */
  private CompletableFuture<?> promote(Guard fence, State state, ChangeRollout rollout) {
    List<Change> audit = AuditOutbox.recordSuccess(auditEvent(state, rollout, "promote", Map.of()));
    return rollouts
        .promote(rollout, CanaryProgress.wasTried(state, rollout, registry), fence, audit)
        .thenCompose(
            result ->
                result instanceof Rejected rejected && rejected.code() != ErrorCode.CONTENTION
                    ? updatePlan(
                        List.of(fence),
                        rollout,
                        rollout.plan().withStatus(RolloutStatus.PAUSED, rejected.detail()),
                        rollout.first().item())
                    : CompletableFuture.completedFuture(null));
  }

  private static String actionName(RolloutPlan plan) {
    return switch (plan.status()) {
      case HALTED -> "halt";
      case PAUSED -> "pause";
      case RUNNING -> "step";
    };
  }

  private static Map<String, String> auditFacts(RolloutPlan plan) {
    Map<String, String> facts = new HashMap<>();
    facts.put("percent", Integer.toString(plan.audience().percent()));
    if (!plan.reason().isEmpty()) {
      facts.put("why", plan.reason());
    }
    return facts;
  }

  /** Returns the audit event for an automatic step, which has no caller. */
  private AuditedOperation auditEvent(
      State state, ChangeRollout rollout, String action, Map<String, String> facts) {
    Map<String, String> all = new HashMap<>(facts);
    if (rollout.first().isWholeChange()) {
      all.put("request", Long.toString(rollout.first().request()));
    }
    if (!CanaryProgress.wasTried(state, rollout, registry)) {
      all.put("tried", "false");
    }
    String subject = "namespaces/" + rollout.namespace() + "/rollouts/" + rollout.first().item();
    return new AuditedOperation("rollout." + action, subject, "", "", "", all);
  }

  private void trackInFlight(Path path, CompletableFuture<?> command) {
    inFlight.add(path);
    LeaderTerm proposedIn = leaderTerm;
    var unused = command.whenComplete((done, failure) -> onCompleted(proposedIn, path));
  }

  /** Forces another scan after a command completes, whatever its outcome. */
  private synchronized void onCompleted(LeaderTerm proposedIn, Path path) {
    if (proposedIn.equals(leaderTerm)) {
      inFlight.remove(path);
      scannedRevision = -1;
    }
  }
}
