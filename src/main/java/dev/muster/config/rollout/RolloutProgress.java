package dev.muster.config.rollout;

import dev.muster.audit.Act;
import dev.muster.audit.Attempt;
import dev.muster.audit.Outbox;
import dev.muster.config.Outcome.Refused;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.RolloutPlan.Pace;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Refusal;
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
import org.pcollections.TreePMap;

/**
 * A leader task that advances rollouts on schedule, promotes them at 100 percent, and halts them
 * when too many clients report failures or turn unhealthy. Each step is applied once, and only if
 * the rollout has not changed meanwhile. Timing compares the writing node's clock with the
 * leader's.
 */
public final class RolloutProgress implements LeaderTask {
  static final int COMMANDS_UNDER_WAY_MAX = 64;
  private static final long HEALTH_INTERVAL_MILLIS = 1_000;

  private final ReplicatedStore store;
  private final RolloutWriter rollouts;
  private final HealthGate.Registry registry;
  private final LongSupplier clockMillis;
  private final Consumer<Attempt> journal;

  /** Guarded by this, because replies arrive on other threads. */
  private final Set<Path> underWay = new HashSet<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);

  /** The revision of the last scan; -1 forces another. */
  private long seenRevision;

  /** When the next step is due, even without a write. */
  private long dueMillis;

  /**
   * Creates the task.
   *
   * @param clockMillis the clock that log entries are stamped with
   * @param journal receives the audit events that do not fit in the data budget
   */
  public RolloutProgress(
      ReplicatedStore store,
      HealthGate.Registry registry,
      LongSupplier clockMillis,
      Consumer<Attempt> journal) {
    this.store = store;
    this.rollouts = new RolloutWriter(store);
    this.registry = registry;
    this.clockMillis = clockMillis;
    this.journal = journal;
  }

  @Override
  public synchronized void begin(LeaderTerm newTenure) {
    leaderTerm = newTenure;
    underWay.clear();
    seenRevision = -1;
  }

  @Override
  public synchronized void end() {
    underWay.clear();
  }

  @Override
  public synchronized void tick(long tenureMillis) {
    State state = store.local();
    Node all = state.tree().find(Rollouts.ALL);
    long revision =
        Math.max(
            state.tree().subtreeRevision(Rollouts.ALL),
            state.tree().subtreeRevision(Deliveries.ALL));
    long now = clockMillis.getAsLong();
    if (all == null || (revision == seenRevision && now < dueMillis)) {
      return;
    }
    seenRevision = revision;
    dueMillis = Long.MAX_VALUE;
    for (Map.Entry<String, Node> namespace : all.children().entrySet()) {
      for (String segment : namespace.getValue().children().keySet()) {
        Rollout rollout = Rollouts.find(namespace.getValue(), Segments.name(segment));
        if (rollout != null && rollout.plan().pace() != Pace.HALTED) {
          evaluate(state, namespace.getKey(), rollout, now);
        }
      }
    }
  }

  private void evaluate(State state, String namespace, Rollout rollout, long now) {
    Path path = Rollouts.of(namespace, rollout.item());
    if (underWay.contains(path)) {
      return;
    }
    if (underWay.size() >= COMMANDS_UNDER_WAY_MAX) {
      seenRevision = -1; // Continue on the next tick.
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
    Integer next = rollout.next();
    Refused forbidden = next == null ? null : ChangeRule.refusal(state, namespace, rollout.plan());
    if (failures.size() > rollout.plan().failuresMax()) {
      String why =
          "%d client(s) failed to apply the new content. %s: %s"
              .formatted(failures.size(), failures.get(0).client(), failures.get(0).failure());
      stop(namespace, rollout, Pace.HALTED, why);
    } else if (health.failed().size() > rollout.plan().failuresMax()) {
      String why =
          "%d canary instance(s) of '%s' turned unhealthy: %s"
              .formatted(health.failed().size(), service, String.join(", ", health.failed()));
      stop(namespace, rollout, Pace.HALTED, why);
    } else if (health.settling()) {
      return; // Hold the step until the instance recovers or fails.
    } else if (next != null && now < rollout.dueMillis()) {
      dueMillis = Math.min(dueMillis, rollout.dueMillis());
    } else if (next != null && health.absent()) {
      String why =
          "No client that received the new content is a healthy instance of '" + service + "'.";
      stop(namespace, rollout, Pace.HALTED, why);
    } else if (forbidden != null) {
      stop(namespace, rollout, Pace.PAUSED, forbidden.detail());
    } else if (next != null && next == RolloutSteps.PUBLISHED) {
      propose(path, promote(leaderTerm.fence(), namespace, rollout));
    } else if (next != null) {
      Audience more = rollout.plan().audience().with(next);
      List<Guard> guards = List.of(leaderTerm.fence(), ChangeRule.unchanged(state, namespace));
      propose(path, change(guards, namespace, rollout, rollout.plan().with(more)));
    }
  }

  private void stop(String namespace, Rollout rollout, Pace pace, String why) {
    propose(
        Rollouts.of(namespace, rollout.item()),
        change(List.of(leaderTerm.fence()), namespace, rollout, rollout.plan().at(pace, why)));
  }

  private CompletableFuture<Reply> change(
      List<Guard> fences, String namespace, Rollout rollout, RolloutPlan plan) {
    List<Guard> guards = new ArrayList<>(fences);
    guards.add(Rollouts.unchanged(namespace, rollout.item(), rollout));
    Act act = act(namespace, rollout, deed(plan), facts(plan));
    List<Change> changes = new ArrayList<>(Outbox.done(act));
    changes.add(set(namespace, rollout, plan));
    return store
        .submit(new Command.Transact(guards, changes))
        .thenCompose(
            reply ->
                reply instanceof Reply.Refused refused && refused.why() == Refusal.DATA_BUDGET
                    ? changeOverBudget(
                        guards, set(namespace, rollout, plan.at(plan.pace(), "")), act)
                    : CompletableFuture.completedFuture(reply));
  }

  private static Change set(String namespace, Rollout rollout, RolloutPlan plan) {
    return new Change.SetAttributes(
        Rollouts.of(namespace, rollout.item()), plan.in(TreePMap.empty()));
  }

  /** Applies a step when the data budget is full, and writes its audit event to the journal. */
  private CompletableFuture<Reply> changeOverBudget(List<Guard> guards, Change set, Act act) {
    return store
        .submit(new Command.Transact(guards, List.of(set)))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Done) {
                journal.accept(Attempt.byNode(act.action(), act.subject(), act.facts()));
              }
              return reply;
            });
  }

  /** Promotes the rollout, or pauses it with the reason if the promotion is rejected. */
  private CompletableFuture<?> promote(Guard fence, String namespace, Rollout rollout) {
    Act act = act(namespace, rollout, "promote", Map.of());
    return rollouts
        .promote(namespace, rollout, fence, Outbox.done(act))
        .thenCompose(
            outcome ->
                outcome instanceof Refused refused && refused.code() != ErrorCode.CONTENTION
                    ? change(
                        List.of(fence),
                        namespace,
                        rollout,
                        rollout.plan().at(Pace.PAUSED, refused.detail()))
                    : CompletableFuture.completedFuture(null));
  }

  private static String deed(RolloutPlan plan) {
    return switch (plan.pace()) {
      case HALTED -> "halt";
      case PAUSED -> "pause";
      case RUNNING -> "step";
    };
  }

  private static Map<String, String> facts(RolloutPlan plan) {
    Map<String, String> facts = new HashMap<>();
    facts.put("percent", Integer.toString(plan.audience().percent()));
    if (!plan.why().isEmpty()) {
      facts.put("why", plan.why());
    }
    return facts;
  }

  /** Returns the audit event for an automatic step, which has no caller. */
  private static Act act(
      String namespace, Rollout rollout, String deed, Map<String, String> facts) {
    String subject = "namespaces/" + namespace + "/rollouts/" + rollout.item();
    return new Act("rollout." + deed, subject, "", "", "", facts);
  }

  private void propose(Path path, CompletableFuture<?> command) {
    underWay.add(path);
    LeaderTerm proposedIn = leaderTerm;
    var unused = command.whenComplete((done, failed) -> settled(proposedIn, path));
  }

  /** Forces another scan after a command completes, whatever its outcome. */
  private synchronized void settled(LeaderTerm proposedIn, Path path) {
    if (proposedIn.equals(leaderTerm)) {
      underWay.remove(path);
      seenRevision = -1;
    }
  }
}
