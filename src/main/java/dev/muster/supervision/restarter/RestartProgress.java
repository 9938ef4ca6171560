package dev.muster.supervision.restarter;

import dev.muster.concurrent.Scheduler;
import dev.muster.config.application.process.Contacts;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.restart.Restarts;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.controller.Rounds;
import dev.muster.supervision.controller.signal.Signals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A leader task that observes the applications that have opted in, and runs the {@link Restarter}.
 */
public final class RestartProgress implements LeaderTask {
  private final ReplicatedStore store;
  private final RegisteredInstance.Decoder registry;
  private final Signals signals;
  private final Contacts contacts;
  private final Executor worker;
  private Term term;

  public RestartProgress(
      ReplicatedStore store,
      RegisteredInstance.Decoder registry,
      Signals signals,
      Contacts contacts,
      Executor worker) {
    this.store = store;
    this.registry = registry;
    this.signals = signals;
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
        NamespaceWatch watch =
            watches.computeIfAbsent(
                namespace, first -> new NamespaceWatch(registry, signals, contacts));
        // One namespace's failure must not stop the others.
        Scheduler.runLoggingFailure(() ->
            transactions.addAll(watch.advance(new Restarts(state, namespace), elapsedMillis)));
      }
      return CompletableFuture.allOf(
          transactions.stream()
              .filter(changes -> !changes.isEmpty())
              .map(changes -> store.submit(new Command.Transact(List.of(fence), changes)))
              .toArray(CompletableFuture[]::new));
    }
  }
}
