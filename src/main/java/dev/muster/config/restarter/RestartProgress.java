package dev.muster.config.restarter;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.controller.Rounds;
import dev.muster.config.controller.signal.Signals;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.history.Releases;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that observes the applications that have opted in, and runs the {@link Restarter}.
 */
public final class RestartProgress implements LeaderTask {
  private final ReplicatedStore store;
  private final RegisteredInstance.Decoder registry;
  private final Signals signals;
  private final Executor worker;
  private Term term;

  public RestartProgress(
      ReplicatedStore store,
      RegisteredInstance.Decoder registry,
      Signals signals,
      Executor worker) {
    this.store = store;
    this.registry = registry;
    this.signals = signals;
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
    if (store.local().tree().find(Restarts.ALL) == null) {
      term.rounds.skip(termMillis);
    } else {
      term.rounds.tick(termMillis, false, term::round);
    }
  }

  /** What one term has observed. Only one round at a time uses it. */
  private final class Term {
    private final Guard fence;
    private final Rounds rounds = new Rounds(store, worker);
    private final Map<String, NamespaceWatch> watches = new HashMap<>();

    Term(LeaderTerm leaderTerm) {
      this.fence = leaderTerm.fence();
    }

    CompletableFuture<?> round(State state, long elapsedMillis) {
      Set<String> namespaces = state.tree().children(Restarts.ALL).keySet();
      watches.keySet().retainAll(namespaces);
      List<List<Change>> transactions = new ArrayList<>();
      for (String namespace : namespaces) {
        NamespaceWatch watch = watches.computeIfAbsent(namespace, first -> new NamespaceWatch());
        // One namespace's failure must not stop the others.
        Scheduler.runLoggingFailure(
            () ->
                transactions.addAll(watch.advance(new Restarts(state, namespace), elapsedMillis)));
      }
      return CompletableFuture.allOf(
          transactions.stream()
              .filter(changes -> !changes.isEmpty())
              .map(changes -> store.submit(new Command.Transact(List.of(fence), changes)))
              .toArray(CompletableFuture[]::new));
    }
  }

  private final class NamespaceWatch {
    private final Map<Cohort, GroupWatch> groups = new HashMap<>();
    private SortedMap<Cohort, List<Replica>> replicas = new TreeMap<>();
    private long readRevision = -1;

    /** Returns the changes of each transaction that this round calls for. */
    List<List<Change>> advance(Restarts restarts, long elapsedMillis) {
      State state = restarts.state();
      var updates = new RestartUpdates(restarts);
      List<List<Change>> transactions = new ArrayList<>();
      if (lastChange(state, restarts.namespace()) > readRevision) {
        Processes processes = Processes.of(state, restarts.namespace(), registry);
        replicas = new ReplicaReader(restarts, processes).read();
        readRevision = state.revision();
        transactions.add(updates.forgetConsents(processes));
      }
      List<Group> active = new ArrayList<>();
      replicas.forEach(
          (cohort, own) -> {
            RestartRecord record = restarts.find(cohort);
            if (record != null && GroupWatch.isActive(record, own)) {
              active.add(
                  groups
                      .computeIfAbsent(cohort, first -> new GroupWatch(signals))
                      .observe(restarts, record, own, elapsedMillis));
            } else {
              groups.remove(cohort);
              transactions.add(
                  updates.idle(cohort, own.stream().anyMatch(each -> each.stored() != null)));
            }
          });
      // An application that has just had its turn goes to the end of the queue.
      active.sort(
          Comparator.comparing((Group group) -> group.record().permit() != null)
              .thenComparingLong(group -> restarts.stat(group.record()).modifiedRevision()));
      new Restarter(restarts.paused(), freezeMillis(restarts), state.revision(), signals.clock())
          .decide(active)
          .forEach(step -> transactions.add(updates.of(step)));
      return transactions;
    }
  }

  private static long lastChange(State state, String namespace) {
    return Stream.of(
            Restarts.path(namespace),
            NamespaceNodes.processes(namespace),
            NamespaceNodes.services(namespace),
            Deliveries.of(namespace),
            Releases.path(namespace),
            Rollouts.path(namespace),
            Bake.path(namespace))
        .mapToLong(path -> Processes.lastChange(state, path))
        .reduce(0, Math::max);
  }

  private @Nullable Long freezeMillis(Restarts restarts) {
    long nowMillis = signals.clock().millis();
    return ChangeRule.of(restarts.state(), restarts.namespace()).freezes().stream()
        .filter(each -> each.fromMillis() <= nowMillis && nowMillis < each.untilMillis())
        .map(ChangeRule.Freeze::fromMillis)
        .max(Long::compare)
        .orElse(null);
  }
}
