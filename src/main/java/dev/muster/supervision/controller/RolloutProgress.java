package dev.muster.supervision.controller;

import dev.muster.audit.AuditEntry;
import dev.muster.concurrent.Scheduler;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.application.process.Contacts;
import dev.muster.config.application.process.ProcessReaper;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.change.RolloutEnd;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.DeliveryQuota;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Roster;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.controller.Decision.Pace;
import dev.muster.supervision.controller.evidence.Evidence;
import dev.muster.supervision.controller.evidence.EvidenceReader;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.signal.MetricSource;
import dev.muster.supervision.controller.signal.Signals;
import dev.muster.supervision.run.Run;
import dev.muster.supervision.traffic.RequestHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that watches each rollout's canaries, selects them, and carries out the {@link
 * Decision}. Each step is applied once, and only if the rollout has not changed meanwhile. The same
 * rounds drive the {@link BakeProgress}.
 */
public final class RolloutProgress implements LeaderTask {
  /** Any step may be this late, because its canaries must get the change and send their counts. */
  private static final long USUAL_DELAY_MILLIS = 15_000;

  private static final Comparator<Watch> BY_CLAIM =
      Comparator.comparing((Watch watch) -> watch.pace)
          .thenComparingLong(
              watch -> watch.pace == Pace.QUEUED ? watch.queuedRevision : watch.revision);

  private final ReplicatedStore store;
  private final RolloutUpdates updates;
  private final RegisteredInstance.Decoder registry;
  private final ClusterClock clock;
  private final Signals signals;
  private final Contacts contacts;
  private final Executor worker;
  private final AutomaticRollback rollback;
  private Term term;

  /**
   * Creates a task that works on the calling thread, and has neither metrics nor request counts.
   */
  public RolloutProgress(
      ReplicatedStore store,
      RegisteredInstance.Decoder registry,
      ClusterClock clock,
      Consumer<AuditEntry> auditLog) {
    this(
        store,
        registry,
        clock,
        auditLog,
        (namespace, check, query) -> CompletableFuture.completedFuture(OptionalDouble.empty()),
        RequestHistory.NONE,
        new Contacts(clock::monotonicMillis),
        new AutomaticRollback(store, new Secrets(MasterKeys.NONE)),
        Runnable::run);
  }

  /**
   * Creates the task.
   *
   * @param auditLog receives the audit events that do not fit in the data budget
   */
  public RolloutProgress(
      ReplicatedStore store,
      RegisteredInstance.Decoder registry,
      ClusterClock clock,
      Consumer<AuditEntry> auditLog,
      MetricSource metrics,
      RequestHistory requests,
      Contacts contacts,
      AutomaticRollback rollback,
      Executor worker) {
    this.rollback = rollback;
    this.store = store;
    this.updates = new RolloutUpdates(store, registry, auditLog);
    this.registry = registry;
    this.clock = clock;
    this.signals = new Signals(metrics, requests, clock);
    this.contacts = contacts;
    this.worker = worker;
    this.term = new Term(new LeaderTerm(0));
  }

  @Override
  public void begin(LeaderTerm leaderTerm) {
    term = new Term(leaderTerm);
  }

  @Override
  public void end() {
    begin(new LeaderTerm(0));
  }

  @Override
  public void tick(long termMillis) {
    term.tick(termMillis);
  }

  /**
   * Returns whether a process has neither an instance nor an open poll. Its record ends only 30
   * seconds later. A process that has just started may be newer than the latest contacts.
   */
  private boolean hasStopped(String namespace, Run run) {
    return !run.isRegistered()
        && run.process() != null
        && clock.ageMillis(run.start().millis()) >= 2 * ProcessReaper.ROUND_MILLIS
        && contacts.isDisconnected(namespace, run.process());
  }

  /** Returns the latest round, which completes with its writes. */
  CompletableFuture<?> round() {
    return term.rounds.latest();
  }

  /** What one term has observed. Only one round at a time uses its watches. */
  private final class Term {
    private final Guard fence;
    private final BakeProgress bakes;
    private final Rounds rounds = new Rounds(store, worker);
    private Map<Path, Watch> watches = Map.of();
    private final TermMemory memory = new TermMemory(clock);
    private long scannedRevision = -1;

    Term(LeaderTerm leaderTerm) {
      this.fence = leaderTerm.fence();
      this.bakes = new BakeProgress(store, fence, rollback, registry, this::newWatch);
    }

    private TrialWatch newWatch() {
      return new TrialWatch(signals, memory);
    }

    void tick(long termMillis) {
      State state = store.local();
      long revision =
          Math.max(
              state.tree().subtreeRevision(Rollouts.ALL),
              state.tree().subtreeRevision(Deliveries.ALL));
      boolean hasCanaries =
          ChangeRollout.listAll(state).stream().anyMatch(each -> !each.first().isHalted());
      if (!hasCanaries && rounds.latest().isDone() && bakes.skipsRound(state)) {
        rounds.skip(termMillis);
      } else if (rounds.tick(termMillis, hasCanaries && revision != scannedRevision, this::round)) {
        scannedRevision = revision;
      }
    }

    private CompletableFuture<?> round(State state, long elapsedMillis) {
      memory.expire();
      Map<Path, Watch> next = new HashMap<>();
      List<CompletableFuture<?>> writes = new ArrayList<>();
      Map<String, CanaryClaims> claims = new HashMap<>();
      for (ChangeRollout rollout : ChangeRollout.listAll(state)) {
        if (!rollout.first().isHalted()) {
          Watch known = watches.get(rollout.path());
          Watch watch =
              known != null && known.revision == rollout.first().revision()
                  ? known
                  : new Watch(state, rollout, newWatch());
          watch.enterRound(
              rollout, claims.computeIfAbsent(rollout.namespace(), first -> new CanaryClaims()));
          next.put(rollout.path(), watch);
        }
      }
      for (Watch watch : next.values().stream().sorted(BY_CLAIM).toList()) {
        // One rollout's failure must not stop the others.
        Scheduler.runLoggingFailure(() -> writes.add(watch.advance(fence, state, elapsedMillis)));
      }
      watches = next;
      bakes.round(state, elapsedMillis, writes);
      return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
    }
  }

  /** The observation of one rollout's content. */
  private final class Watch {
    private final long revision;
    private final TrialWatch canaries;

    /** Orders equally good candidates. It varies with the content, and not with other writes. */
    private final long seed;

    private RolloutPlan lastPlan;
    private long planRevision = -1;

    /** The reasons for waiting that this step has sent an event for. */
    private final Set<Reason> announced = new HashSet<>();

    private final Overtaking overtaking;
    private final Set<String> failedBefore;
    private ChangeRollout rollout;
    private CanaryClaims claims = new CanaryClaims();
    private Pace pace = Pace.RUNNING;

    /** When it began to queue. A rollout that has just given up a process must not take it back. */
    private long queuedRevision;

    private Set<String> spare = Set.of();

    /** Whether the rollout's applications have had other changes since it was last found valid. */
    private boolean needsCheck;

    /** How much longer it takes to repeat the step for the applications that have last changed. */
    private long repeatMillis;

    /** Whether the step is late. Storing the reason resets the time that showed this. */
    private boolean isOverdue;

    Watch(State state, ChangeRollout rollout, TrialWatch canaries) {
      this.canaries = canaries;
      this.revision = rollout.first().revision();
      this.seed = rollout.first().content().data().hashCode();
      this.lastPlan = rollout.plan();
      this.rollout = rollout;
      this.overtaking = new Overtaking(state, rollout);
      this.failedBefore = RolloutEnd.failedBefore(state, rollout);
    }

    void enterRound(ChangeRollout current, CanaryClaims ofNamespace) {
      rollout = current;
      claims = overtaking.isFromSource() ? ofNamespace : new CanaryClaims();
      claims.hold(rollout, rollout.first().roster());
    }

    CompletableFuture<?> advance(Guard fence, State state, long roundMillis) {
      RolloutPlan plan = rollout.plan();
      long elapsedMillis = startStepIfChanged(roundMillis);
      Trial trial = Trial.of(state, rollout);
      Set<String> changed = overtaking.takeChangedApplications(state);
      canaries.repeatStep(changed::contains);
      repeatMillis = changed.isEmpty() ? repeatMillis - elapsedMillis : plan.stepMillis();
      Optional<String> broken =
          needsCheck || !changed.isEmpty() ? overtaking.brokenApplication(state) : Optional.empty();
      needsCheck = broken.isPresent();
      if (broken.isPresent()) {
        Reason reason = ReasonKind.NO_LONGER_LOADS.of(broken.get());
        return updates.halt(
            List.of(fence),
            state,
            rollout,
            new Decision.Halt(reason, Reason.NONE, trial.items(), Set.of()));
      }
      var policy = new CanaryPolicy(trial);
      Evidence evidence =
          new EvidenceReader(state, trial, policy, registry, clock::ageMillis).read();
      Set<String> applications = evidence.applications().keySet();

      Findings findings =
          canaries.observe(
              trial, policy, evidence, claims.busyFor(rollout, pace, spare), elapsedMillis);
      Decision.Wait obstacle =
          plan.promotesNext() && claims.isReserved(applications)
              ? Decision.Wait.forTurn(ReasonKind.EARLIER_STEP.of(), Pace.STALLED)
              : obstacle(state, rollout);
      var decider = new CanaryDecider(trial, policy, evidence, findings);
      Decision decision =
          decider.decide(
              obstacle, plan.promotesNext() ? overtaking.overtaken(state) : Map.of(), failedBefore);
      // A shared change lets a team have its turn after each step.
      spare = plan.promotesNext() || applications.size() > 1 ? canaries.passedClients() : Set.of();
      if (decision instanceof Decision.Halt halt) {
        return updates.halt(List.of(fence), state, rollout, halt);
      } else if (decision instanceof Decision.Step step) {
        return updates.step(fence, state, rollout, step.percent());
      } else if (decision instanceof Decision.Wait wait) {
        Roster roster =
            CanarySelection.next(
                    trial,
                    findings,
                    seed,
                    clock.millis(),
                    run -> hasStopped(rollout.namespace(), run))
                .storable();
        queuedRevision = pace == Pace.QUEUED ? queuedRevision : state.revision();
        pace = wait.pace();

        claims.hold(rollout, roster);
        if (pace == Pace.QUEUED) {
          claims.want(findings);
        } else if (wait.conditions().isEmpty() && pace == Pace.RUNNING && goesFirst(findings)) {
          claims.reserve(applications);
        }
        isOverdue =
            !plan.isWaiting()
                && wait.equals(Decision.Wait.FOR_TIME)
                && (isOverdue
                    || rollout.first().remainingMillis(clock::ageMillis) < -USUAL_DELAY_MILLIS);
        return updates.hold(
            fence,
            state,
            rollout,
            roster,
            isOverdue ? decider.explainDelay() : wait,
            !announced.contains(wait.reason()));
      }
      claims.reserve(applications); // Their other changes have not been tried on top of this one.
      Set<Cohort> passed = findings.passed();
      Set<String> untried = evidence.untried(passed);
      return updates.promote(
          fence,
          state,
          rollout,
          !passed.isEmpty() && untried.isEmpty(),
          untried,
          findings.passing().basis());
    }

    /**
     * Returns whether later changes wait until this one has repeated its step. Otherwise each of
     * them would make it repeat again. They wait only for the last third, unless the step has
     * become very long.
     */
    private boolean goesFirst(Findings findings) {
      long stepMillis = rollout.plan().stepMillis();
      return repeatMillis >= 0
          && (repeatMillis <= stepMillis / 3 || findings.stepMillis() >= 3 * stepMillis);
    }

    /**
     * Starts the step's time anew after any write of the plan, except that of a reason for waiting.
     * Returns the part of a round's time that belongs to the step.
     */
    private long startStepIfChanged(long roundMillis) {
      RolloutPlan plan = rollout.plan();
      Stat stat = rollout.first().node().stat();
      boolean onlyWaits =
          !plan.equals(lastPlan)
              && plan.withStatus(plan.status(), lastPlan.why(), lastPlan.conditions())
                  .equals(lastPlan);
      boolean restarts = stat.modifiedRevision() != planRevision && !onlyWaits;
      planRevision = stat.modifiedRevision();
      lastPlan = plan;
      if (restarts) {
        canaries.startStep();

        announced.clear();
        isOverdue = false;
      }
      if (plan.isWaiting()) {
        announced.add(plan.why());
      }
      return restarts
          ? Math.max(0, Math.min(roundMillis, clock.ageMillis(stat.modifiedMillis())))
          : roundMillis;
    }
  }

  /** Returns why no step can be taken whatever the canaries show, or null. */
  private Decision.@Nullable Wait obstacle(State state, ChangeRollout rollout) {
    Rejected rejection = ChangeRule.rejection(state, rollout.namespace(), rollout.plan());
    if (rejection != null) {
      return new Decision.Wait(Reason.of(rejection.detail()));
    } else if (DeliveryQuota.dropsCanaries(state, store.capacityBytes())) {
      return new Decision.Wait(ReasonKind.DELIVERIES_DROPPED.of());
    }
    return Processes.freeBytes(state, store.capacityBytes()) > 0
        ? null
        : new Decision.Wait(ReasonKind.PROCESSES_DROPPED.of());
  }
}
