package dev.muster.config.controller;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.ConfigLimits;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.Attribution.LaterTrial;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.format.selector.Selector;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that watches published changes during their bake time, by the rules of a canary. It
 * finds them among the latest releases, so a write stores nothing for it. A rollback is never
 * watched, and it supersedes the releases that it undoes, so nothing is rolled back twice.
 */
public final class BakeMonitor implements LeaderTask {
  private final ReplicatedStore store;
  private final RegisteredInstance.Decoder registry;
  private final ClusterClock clock;
  private final MetricSource metrics;
  private final AutomaticRollback rollback;
  private final Executor worker;
  private Term term;

  public BakeMonitor(
      ReplicatedStore store,
      RegisteredInstance.Decoder registry,
      MetricSource metrics,
      AutomaticRollback rollback,
      Executor worker) {
    this.store = store;
    this.registry = registry;
    this.clock = store.clock();
    this.metrics = metrics;
    this.rollback = rollback;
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

  /** Returns the latest round, which completes with its writes. */
  CompletableFuture<?> round() {
    return term.rounds.latest();
  }

  /** What one term has observed. Only one round at a time changes it. */
  private final class Term {
    private final Guard fence;
    private final Rounds rounds = new Rounds(store, worker);

    /** The oldest first. A finished write removes its bake, on another thread. */
    private final Queue<Bake> bakes = new ConcurrentLinkedQueue<>();

    private volatile long scannedRevision;

    Term(LeaderTerm leaderTerm) {
      this.fence = leaderTerm.fence();
    }

    void tick(long termMillis) {
      State state = store.local();
      if (!rounds.latest().isDone() || !bakes.isEmpty() || !withNews(state).isEmpty()) {
        var unused = rounds.tick(termMillis, false, this::round);
      } else {
        rounds.skip(termMillis);
        scannedRevision = state.revision();
      }
    }

    /**
     * Returns the histories of each namespace that has new releases, which may have a bake time.
     */
    private Map<String, Node> withNews(State state) {
      Node all = state.tree().find(Releases.ALL);
      if (all == null || all.stat().subtreeRevision() <= scannedRevision) {
        return Map.of();
      }
      return all.children().entrySet().stream()
          .filter(histories -> histories.getValue().stat().subtreeRevision() > scannedRevision)
          .filter(histories -> RolloutNotes.mayBake(state, histories.getKey()))
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private CompletableFuture<?> round(State state, long elapsedMillis) {
      withNews(state).forEach((namespace, histories) -> discover(state, namespace, histories));
      scannedRevision = state.revision();
      List<CompletableFuture<?>> writes = new ArrayList<>();
      bakes.stream()
          .collect(Collectors.groupingBy(bake -> bake.namespace))
          .values()
          .forEach(
              oldestFirst ->
                  Scheduler.runLoggingFailure(
                      () -> advance(state, oldestFirst, elapsedMillis, writes)));
      return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
    }

    /** Judges one namespace's changes, the newest first, and rolls back at most one. */
    private void advance(
        State state,
        List<Bake> oldestFirst,
        long elapsedMillis,
        List<CompletableFuture<?>> writes) {
      List<LaterTrial> later = new ArrayList<>();
      for (ChangeRollout rollout : ChangeRollout.list(state, oldestFirst.get(0).namespace)) {
        if (!rollout.first().isHalted()) {
          later.add(read(state, Trial.of(state, rollout)));
        }
      }
      Map<String, Bake> newest = new HashMap<>();
      for (int i = oldestFirst.size() - 1; i >= 0; i--) {
        Bake bake = oldestFirst.get(i);
        bake.findOverwritten(state, newest.keySet());
        if (bake.releases.isEmpty()) {
          bakes.remove(bake);
          continue;
        }
        bake.releases.keySet().forEach(item -> newest.putIfAbsent(item, bake));
        LaterTrial own = read(state, bake.trial());
        Decision.Halt halt = bake.observe(own.evidence(), later, elapsedMillis);
        if (halt != null) {
          // What has overwritten the change must be rolled back first.
          Bake top = bake;
          while (!top.overwritten.isEmpty()) {
            top = Objects.requireNonNull(newest.get(top.overwritten.first()));
          }
          writes.add(endAfter(rollback.run(fence, top.trial(), halt), top));
          return;
        } else if (bake.hasEnded()) {
          writes.add(endAfter(bake.reportUnmeasured(fence, state), bake));
        }
        later.add(own);
      }
    }

    private LaterTrial read(State state, Trial trial) {
      return new LaterTrial(
          trial, new EvidenceReader(state, trial, registry, clock::ageMillis).read());
    }

    private CompletableFuture<?> endAfter(CompletableFuture<?> write, Bake bake) {
      return write.thenRun(() -> bakes.remove(bake));
    }

    /** Starts to watch a namespace's changes that were published since the last round. */
    private void discover(State state, String namespace, Node histories) {

      SortedMap<Long, Map<String, Release>> byRevision = new TreeMap<>();
      for (Map.Entry<String, Node> history : histories.children().entrySet()) {
        if (history.getValue().stat().subtreeRevision() > scannedRevision) {
          String item = Segments.decode(history.getKey());
          Release latest = Releases.latest(state, namespace, item);
          if (latest != null
              && latest.revision() > scannedRevision
              && !latest.isRollback()
              && clock.ageMillis(latest.millis()) < ConfigLimits.ROLLOUT_BAKE_MILLIS_MAX) {
            byRevision
                .computeIfAbsent(latest.revision(), first -> new TreeMap<>())
                .put(item, latest);
          }
        }
      }
      byRevision.forEach(
          (revision, releases) -> {
            RolloutPlan plan = RolloutNotes.bakePlan(state, namespace, revision);
            Bake bake = plan == null ? null : new Bake(namespace, plan, releases);
            if (bake != null && !bake.isOver()) {
              bakes.add(bake);
            }
          });
    }
  }

  /** The observation of one published change. */
  private final class Bake {
    private final String namespace;
    private final RolloutPlan plan;
    private final long publishedMillis;

    /** The releases that have not been rolled back. */
    private final Map<String, Release> releases;

    /** The items that a change which is baking too has published again. */
    private final SortedSet<String> overwritten = new TreeSet<>();

    private final Attribution attribution = new Attribution();
    private Map<Cohort, MetricWatch.Sample> samples = Map.of();
    private boolean isInDoubt;
    private long overwrittenMillis;

    private final TrialWatch processes = new TrialWatch();
    private final MetricWatch metric = new MetricWatch(metrics);

    Bake(String namespace, RolloutPlan plan, Map<String, Release> releases) {
      this.namespace = namespace;
      // Everyone has the change. A start or a first metric must fit into the bake time.
      var step =
          new RolloutSteps.Step(RolloutSteps.PROMOTION_PERCENT, plan.checks().bakeMillis() / 2);
      this.plan =
          RolloutPlan.of(new RolloutSteps(List.of(step)), Selector.all(), plan.failuresMax())
              .withHealthGate(plan.service())
              .withChecks(plan.checks());
      this.publishedMillis = releases.values().iterator().next().millis();
      this.releases = releases;
    }

    boolean isOver() {
      return clock.ageMillis(publishedMillis) >= plan.checks().bakeMillis();
    }

    Trial trial() {
      return Trial.of(namespace, plan, releases);
    }

    /**
     * Forgets the releases that can no longer be rolled back.
     *
     * @param bakingLater the items of the later changes that are baking
     */
    void findOverwritten(State state, Set<String> bakingLater) {
      overwritten.clear();
      for (String item : List.copyOf(releases.keySet())) {
        Release own = Objects.requireNonNull(releases.get(item));
        Lineage lineage = Lineage.of(state, namespace, item);
        boolean isOverwritten = lineage.changeAfter(own) != null;
        if (Releases.latest(state, namespace, item) == null
            || !lineage.includes(own)
            || (isOverwritten && !bakingLater.contains(item))) {
          releases.remove(item);
        } else if (isOverwritten) {
          overwritten.add(item);
        }
      }
    }

    /** Takes one round's evidence, and returns why the change must be rolled back, or null. */
    Decision.@Nullable Halt observe(Evidence evidence, List<LaterTrial> later, long elapsedMillis) {
      Findings all =
          processes.observe(
              evidence, plan, Math.min(elapsedMillis, clock.ageMillis(publishedMillis)));
      attribution.observe(later, all, elapsedMillis);
      isInDoubt = attribution.isInDoubt(all);
      overwrittenMillis =
          overwritten.size() == releases.size() ? overwrittenMillis + elapsedMillis : 0;
      samples = metric.update(namespace, plan, all);
      return Decision.halt(plan, releases.size(), attribution.own(all, overwritten), samples);
    }

    /** A change that nobody runs any more ends early, so that frequent writes do not pile up. */
    boolean hasEnded() {
      return !isInDoubt && (isOver() || overwrittenMillis >= Attribution.RECOVERY_MILLIS);
    }

    CompletableFuture<?> reportUnmeasured(Guard fence, State state) {
      List<Change> event =
          new TreeMap<>(samples)
              .entrySet().stream()
                  .filter(sample -> isOver() && sample.getValue().value() == null)
                  .findFirst()
                  .map(sample -> sample.getValue().describeProblem(sample.getKey()))
                  .map(reason -> Outbox.emit(state, RolloutEvents.unverified(trial(), reason)))
                  .orElse(List.of());
      return event.isEmpty()
          ? CompletableFuture.completedFuture(null)
          : store.submit(new Command.Transact(List.of(fence), event));
    }
  }
}
