package dev.muster.config.controller;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ConfigEvents;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.pcollections.TreePMap;

/**
 * A leader task that advances rollouts on schedule, promotes them at 100 percent, and halts them
 * when too many clients report failures or turn unhealthy. Each step is applied once, and only if
 * the rollout has not changed meanwhile. Timing compares the writing node's clock with the
 * leader's.
 */
public final class RolloutProgress implements LeaderTask {
  static final int IN_FLIGHT_MAX = 64;
  private static final long HEALTH_INTERVAL_MILLIS = 1_000;

  private final ReplicatedStore store;
  private final RolloutWriter rollouts;
  private final HealthGate.Registry registry;
  private final LongSupplier clockMillis;
  private final Consumer<AuditEntry> auditLog;

  /** Guarded by this, because replies arrive on other threads. */
  private final Set<Path> inFlight = new HashSet<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);

  /** The revision of the last scan; -1 forces another. */
  private long scannedRevision;

  /** When the next step is due, even without a write. */
  private long dueMillis;

  /**
   * Creates the task.
   *
   * @param clockMillis the clock that log entries are stamped with
   * @param auditLog receives the audit events that do not fit in the data budget
   */
  public RolloutProgress(
      ReplicatedStore store,
      HealthGate.Registry registry,
      LongSupplier clockMillis,
      Consumer<AuditEntry> auditLog) {
    this.store = store;
    this.rollouts = new RolloutWriter(store);
    this.registry = registry;
    this.clockMillis = clockMillis;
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
    Node all = state.tree().find(Rollouts.ALL);
    long revision =
        Math.max(
            state.tree().subtreeRevision(Rollouts.ALL),
            state.tree().subtreeRevision(Deliveries.ALL));
    long now = clockMillis.getAsLong();
    if (all == null || (revision == scannedRevision && now < dueMillis)) {
      return;
    }
    scannedRevision = revision;
    dueMillis = Long.MAX_VALUE;
    for (Map.Entry<String, Node> namespace : all.children().entrySet()) {
      List<Rollout> complete = new ArrayList<>();
      for (String segment : namespace.getValue().children().keySet()) {
        Rollout rollout = Rollouts.find(namespace.getValue(), Segments.decode(segment));
        if (rollout != null && rollout.plan().status() != RolloutStatus.HALTED) {
          evaluate(state, namespace.getKey(), rollout, now, complete);
        }
      }
      promoteTogether(namespace.getKey(), complete);
    }
  }

  /** Takes a rollout's next step, or adds it to {@code complete} if that is its promotion. */
  private void evaluate(
      State state, String namespace, Rollout rollout, long now, List<Rollout> complete) {
    Path path = Rollouts.path(namespace, rollout.item());
    if (inFlight.contains(path)) {
      return;
    }
    if (inFlight.size() + complete.size() >= IN_FLIGHT_MAX) {
      scannedRevision = -1; // Continue on the next tick.
      return;
    }
    String service = rollout.plan().service();
    var health = HealthGate.Assessment.UNGATED;
    if (!service.isEmpty()) {
      var deliveries = Deliveries.of(state, namespace, rollout.item(), rollout.revision());
      health =
          HealthGate.assess(
              rollout, deliveries, registry.instances(state, namespace, service), now);
      dueMillis = Math.min(dueMillis, now + HEALTH_INTERVAL_MILLIS);
    }
    var failures = Deliveries.failures(state, namespace, rollout.item(), rollout.revision());
    Integer next = rollout.nextPercent();
    Rejected ruleRejection =
        next == null ? null : ChangeRule.rejection(state, namespace, rollout.plan());
    if (failures.size() > rollout.plan().failuresMax()) {
      String reason =
          "%d client(s) failed to apply the new content. %s: %s"
              .formatted(failures.size(), failures.get(0).client(), failures.get(0).failure());
      stop(namespace, rollout, RolloutStatus.HALTED, reason);
    } else if (health.failed().size() > rollout.plan().failuresMax()) {
      String reason =
          "%d canary instance(s) of '%s' turned unhealthy: %s"
              .formatted(health.failed().size(), service, String.join(", ", health.failed()));
      stop(namespace, rollout, RolloutStatus.HALTED, reason);
    } else if (health.isSettling()) {
      return; // Hold the step until the instance recovers or fails.
    } else if (next != null && now < rollout.dueMillis()) {
      dueMillis = Math.min(dueMillis, rollout.dueMillis());
    } else if (next != null && health.hasNoHealthyCanary()) {
      String reason =
          "No client that received the new content is a healthy instance of '" + service + "'.";
      stop(namespace, rollout, RolloutStatus.HALTED, reason);
    } else if (ruleRejection != null) {
      stop(namespace, rollout, RolloutStatus.PAUSED, ruleRejection.detail());
    } else if (next != null && next == RolloutSteps.PROMOTION_PERCENT) {
      complete.add(rollout);
    } else if (next != null) {
      Audience widened = rollout.plan().audience().withPercent(next);
      List<Guard> guards = List.of(leaderTerm.fence(), ChangeRule.unchanged(state, namespace));
      trackInFlight(
          path, updatePlan(guards, namespace, rollout, rollout.plan().withAudience(widened)));
    }
  }

  private void stop(String namespace, Rollout rollout, RolloutStatus status, String reason) {
    trackInFlight(
        Rollouts.path(namespace, rollout.item()),
        updatePlan(
            List.of(leaderTerm.fence()),
            namespace,
            rollout,
            rollout.plan().withStatus(status, reason)));
  }

  private CompletableFuture<Reply> updatePlan(
      List<Guard> fences, String namespace, Rollout rollout, RolloutPlan plan) {
    List<Guard> guards = new ArrayList<>(fences);
    guards.add(Rollouts.unchanged(namespace, rollout.item(), rollout));
    AuditedOperation auditEvent =
        auditEvent(namespace, rollout, actionName(plan), auditFacts(plan));
    List<Change> event =
        plan.status() == RolloutStatus.HALTED
            ? Outbox.emit(store.local(), ConfigEvents.halted(namespace, rollout.item(), plan))
            : List.of();
    List<Change> changes = new ArrayList<>(AuditOutbox.recordSuccess(auditEvent));
    changes.addAll(event);
    changes.add(planChange(namespace, rollout, plan));
    return store
        .submit(new Command.Transact(guards, changes))
        .thenCompose(
            reply ->
                reply instanceof Reply.Rejected rejected
                        && rejected.reason() == RejectionReason.DATA_BUDGET
                    ? updateOverBudget(
                        guards,
                        event,
                        planChange(namespace, rollout, plan.withStatus(plan.status(), "")),
                        auditEvent)
                    : CompletableFuture.completedFuture(reply));
  }

  private static Change planChange(String namespace, Rollout rollout, RolloutPlan plan) {
    return new Change.SetAttributes(
        Rollouts.path(namespace, rollout.item()), plan.addTo(TreePMap.empty()));
  }

  /** Applies a step when the data budget is full. Its audit event goes to {@code auditLog} only. */
  private CompletableFuture<Reply> updateOverBudget(
      List<Guard> guards, List<Change> event, Change change, AuditedOperation auditEvent) {
    List<Change> changes = new ArrayList<>(event);
    changes.add(change);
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

  /** Promotes the rollouts of each commit or change request in one write, and so with one event. */
  private void promoteTogether(String namespace, List<Rollout> complete) {
    record Origin(Publication publication, int approvals) {}
    Map<Origin, List<Rollout>> groups =
        complete.stream()
            .collect(
                Collectors.groupingBy(
                    each -> new Origin(each.publication(), each.plan().approvals())));
    for (List<Rollout> group : groups.values()) {
      CompletableFuture<?> promotion = promote(leaderTerm.fence(), namespace, group);
      group.forEach(each -> trackInFlight(Rollouts.path(namespace, each.item()), promotion));
    }
  }

  /** Promotes a group at once or, if that fails, one by one, so that only the culprit is paused. */
  private CompletableFuture<?> promote(Guard fence, String namespace, List<Rollout> group) {
    if (group.size() == 1) {
      return promote(fence, namespace, group.get(0));
    }
    return submitPromotion(fence, namespace, group)
        .handle((result, failure) -> failure != null || isPermanentRejection(result))
        .thenCompose(
            failed ->
                failed
                    ? CompletableFuture.allOf(
                        group.stream()
                            .map(each -> promote(fence, namespace, each))
                            .toArray(CompletableFuture<?>[]::new))
                    : CompletableFuture.completedFuture(null));
  }

  /** Promotes the rollout, or pauses it with the reason if the promotion is rejected. */
  private CompletableFuture<?> promote(Guard fence, String namespace, Rollout rollout) {
    return submitPromotion(fence, namespace, List.of(rollout))
        .thenCompose(
            result ->
                result instanceof Rejected rejected && isPermanentRejection(rejected)
                    ? updatePlan(
                        List.of(fence),
                        namespace,
                        rollout,
                        rollout.plan().withStatus(RolloutStatus.PAUSED, rejected.detail()))
                    : CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<WriteResult> submitPromotion(
      Guard fence, String namespace, List<Rollout> group) {
    List<Change> auditChanges =
        group.stream()
            .map(each -> auditEvent(namespace, each, "promote", Map.of()))
            .flatMap(event -> AuditOutbox.recordSuccess(event).stream())
            .toList();
    return rollouts.promote(namespace, group, fence, auditChanges);
  }

  private static boolean isPermanentRejection(WriteResult result) {
    return result instanceof Rejected rejected && rejected.code() != ErrorCode.CONTENTION;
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
  private static AuditedOperation auditEvent(
      String namespace, Rollout rollout, String action, Map<String, String> facts) {
    String subject = "namespaces/" + namespace + "/rollouts/" + rollout.item();
    return new AuditedOperation("rollout." + action, subject, "", "", "", facts);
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
