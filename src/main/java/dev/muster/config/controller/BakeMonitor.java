package dev.muster.config.controller;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.ConfigLimits;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.Findings.Standing;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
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
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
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
      for (Bake bake : bakes) {
        Scheduler.runLoggingFailure(
            () -> {
              CompletableFuture<?> end = bake.advance(fence, state, elapsedMillis);
              if (end != null) {
                writes.add(end.thenRun(() -> bakes.remove(bake)));
              }
            });
      }
      return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new));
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

    /** The releases that are still their items' latest. */
    private final Map<String, Release> releases;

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

    /** Returns null while the bake goes on, and then the write that ends it. */
    @Nullable CompletableFuture<?> advance(Guard fence, State state, long elapsedMillis) {
      releases.entrySet().removeIf(own -> !isLatest(state, own.getKey(), own.getValue()));
      if (releases.isEmpty()) {
        return CompletableFuture.completedFuture(null);
      }
      Trial trial = Trial.of(namespace, plan, releases);
      Evidence evidence = new EvidenceReader(state, trial, registry, clock::ageMillis).read();
      Findings findings =
          processes.observe(
              evidence, plan, Math.min(elapsedMillis, clock.ageMillis(publishedMillis)));
      Map<Cohort, MetricWatch.Sample> samples = metric.update(namespace, plan, findings);
      Decision.Halt halt = Decision.halt(plan, releases.size(), findings, samples);
      if (halt != null) {
        return rollback.run(fence, trial, halt);
      }
      boolean isInDoubt = findings.cohorts().stream().anyMatch(each -> each.has(Standing.SETTLING));
      return isOver() && !isInDoubt ? reportUnmeasured(fence, state, trial, samples) : null;
    }

    private boolean isLatest(State state, String item, Release own) {
      Release latest = Releases.latest(state, namespace, item);
      return latest != null && latest.revision() == own.revision();
    }

    private CompletableFuture<?> reportUnmeasured(
        Guard fence, State state, Trial trial, Map<Cohort, MetricWatch.Sample> samples) {
      List<Change> event =
          new TreeMap<>(samples)
              .entrySet().stream()
                  .filter(sample -> sample.getValue().value() == null)
                  .findFirst()
                  .map(sample -> sample.getValue().describeProblem(sample.getKey()))
                  .map(reason -> Outbox.emit(state, RolloutEvents.unverified(trial, reason)))
                  .orElse(List.of());
      return event.isEmpty()
          ? CompletableFuture.completedFuture(null)
          : store.submit(new Command.Transact(List.of(fence), event));
    }
  }
}
