package dev.muster.config.application.process;

import dev.muster.config.ParseExecutor;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.DeliveryQuota;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A leader task that marks the processes that have ended, and later forgets them. A process runs as
 * long as a node is in {@linkplain Presence contact} with it or its instance is registered. Only
 * the time that this leader has observed counts as silence, so a new leader ends nothing early. An
 * overload counts as it does for leases.
 *
 * <p>The task also renews the reads of running processes. When a quota runs short, it frees the
 * records of ended processes, so that they never take the place of running ones.
 */
public final class ProcessReaper implements LeaderTask {
  public static final long ROUND_MILLIS = 3_000;

  /** The records of one namespace that a round changes. */
  private static final int CHANGES_MAX = 2_000;

  /** The pause after a search of all delivery records has found none to free. */
  private static final long FRUITLESS_PAUSE_MILLIS = 30_000;

  private final ReplicatedStore store;
  private final RegisteredInstance.Decoder decoder;
  private final Supplier<CompletableFuture<Presence>> presence;
  private final LongSupplier silenceClockMillis;
  private Term term = new Term(new LeaderTerm(0));
  private CompletableFuture<?> round = CompletableFuture.completedFuture(null);
  private long nextRoundMillis;

  /**
   * When this leader last had evidence that a process runs, and whether it had an instance.
   *
   * @param application the last one that it was known to run
   */
  private record Evidence(long millis, boolean hadInstance, @Nullable String application) {}

  public ProcessReaper(
      ReplicatedStore store,
      RegisteredInstance.Decoder decoder,
      Supplier<CompletableFuture<Presence>> presence,
      LongSupplier silenceClockMillis) {
    this.store = store;
    this.decoder = decoder;
    this.presence = presence;
    this.silenceClockMillis = silenceClockMillis;
  }

  @Override
  public void begin(LeaderTerm leaderTerm) {
    term = new Term(leaderTerm);
    nextRoundMillis = 0;
  }

  @Override
  public void end() {}

  @Override
  public void tick(long termMillis) {
    if (round.isDone() && termMillis >= nextRoundMillis) {
      nextRoundMillis = termMillis + ROUND_MILLIS;
      round = runRound();
    }
  }

  /** Collects the presence and submits its consequences. Rounds must not overlap. */
  CompletableFuture<?> runRound() {
    State before = store.local();
    if (before.tree().find(NamespaceNodes.PROCESSES) == null
        && before.tree().find(Deliveries.ALL) == null) {
      return CompletableFuture.completedFuture(null);
    }
    Term current = term;
    long nowMillis = silenceClockMillis.getAsLong();
    return presence
        .get()
        .thenCompose(found -> ParseExecutor.run(true, () -> current.plan(found, nowMillis)))
        .thenCompose(commands ->
            CompletableFuture.allOf(
                commands.stream().map(store::submit).toArray(CompletableFuture[]::new)));
  }

  /** What one term has observed. Only one round at a time uses it. */
  private final class Term {
    private final LeaderTerm leaderTerm;
    private Map<Path, Evidence> evidence = new HashMap<>();

    /** In how many rounds each client that has only made {@link SingleReads} was heard. */
    private Map<Path, Integer> readRounds = new HashMap<>();

    private long nextSearchMillis;

    Term(LeaderTerm leaderTerm) {
      this.leaderTerm = leaderTerm;
    }

    List<Command> plan(Presence found, long nowMillis) {
      State state = store.local();
      Map<Path, Evidence> next = new HashMap<>();
      Map<Path, Integer> nextReadRounds = new HashMap<>();
      List<List<Change>> transactions = new ArrayList<>();
      for (String namespace : state.tree().children(NamespaceNodes.PROCESSES).keySet()) {
        Processes processes = Processes.of(state, namespace, decoder);
        ReadWriter reads = new ReadWriter(store, state, namespace);
        Set<String> running = new HashSet<>();
        for (ClientProcess process : processes.all()) {
          Path path = ProcessRecord.path(namespace, process.identity());
          Node node = Objects.requireNonNull(state.tree().find(path));
          Evidence last = evidence.getOrDefault(path, new Evidence(nowMillis, false, null));
          String application =
              process.application() == null ? last.application : process.application();
          boolean isAlone = processes.ofClient(process.client()).size() == 1;
          boolean hasInstance = !process.instances().isEmpty();
          boolean wasHeard = found.wasHeard(namespace, process.records().get(0));
          if (SingleReads.isMarked(node)) {
            int rounds = readRounds.getOrDefault(path, 0) + (wasHeard ? 1 : 0);
            nextReadRounds.put(path, rounds);
            wasHeard = rounds >= SingleReads.POLLING_ROUNDS;
          }
          if ((hasInstance && !processes.mayLackInstance(process))
              || wasHeard
              || (isAlone && found.isWatching(namespace, process.client()))) {
            next.put(path, new Evidence(nowMillis, hasInstance, application));
          } else if (!process.isEnded()
              && !hasEnded(process, processes, node, last, found, nowMillis)) {
            next.put(path, last);
          } else {
            continue;
          }
          process.records().forEach(record -> running.add(record.identity().nodeName()));
          new ReadAttribution(state, namespace, processes, process).addTo(reads, application);
        }
        transactions.add(update(state, namespace, running));
        List<Change> changes = reads.changes();
        if (!changes.isEmpty()) {
          changes.add(new Change.Require(new Guard.Exists(NamespaceNodes.path(namespace))));
          transactions.add(changes);
        }
      }
      evidence = next;
      readRounds = nextReadRounds;
      transactions.addAll(forgetDeliveries(state, found, nowMillis));
      List<Guard> fence = List.of(leaderTerm.fence());
      return transactions.stream()
          .filter(changes -> !changes.isEmpty())
          .<Command>map(changes -> new Command.Transact(fence, changes))
          .toList();
    }

    /** Frees the delivery records of clients that have no process, if their quota runs short. */
    private List<List<Change>> forgetDeliveries(State state, Presence found, long nowMillis) {
      // Without room for all processes, a client that has no record may still be running.
      if (nowMillis < nextSearchMillis
          || !DeliveryQuota.isShort(state, store.capacityBytes())
          || Processes.freeBytes(state, store.capacityBytes()) <= 0) {
        return List.of();
      }
      List<List<Change>> transactions =
          DeliveryQuota.forget(
              state,
              store.clock(),
              (namespace, record) ->
                  store.clock().ageMillis(record.millis()) >= ProcessLimits.OWN_SILENCE_MILLIS
                      && !found.isWatching(namespace, record.client())
                      && ProcessRecord.nodesOf(state, namespace, record.client())
                          .findAny()
                          .isEmpty());
      if (transactions.isEmpty()) {
        nextSearchMillis = nowMillis + FRUITLESS_PAUSE_MILLIS;
      }
      return transactions;
    }
  }

  /**
   * Decides about a process that has no instance of its own, and that no node is in contact with.
   */
  private boolean hasEnded(
      ClientProcess process,
      Processes processes,
      Node node,
      Evidence last,
      Presence found,
      long nowMillis) {
    if (last.hadInstance && found.isComplete()) {
      return true;
    }
    long silentMillis = nowMillis - last.millis;
    Kind kind = process.identity().kind();
    // A watch does not show which of a client's applications it is for, so their polls must.
    if (kind == Kind.OWN
        && found.isComplete()
        && processes.ofClient(process.client()).size() == 1) {
      return silentMillis >= ProcessLimits.OWN_SILENCE_MILLIS;
    }
    // If the application's processes register, then this one would have by now.
    String application = process.application();
    boolean isUnobservable =
        kind == Kind.READS_ONCE
            && !last.hadInstance
            && (application == null || processes.instances(application).isEmpty());
    return silentMillis >= ProcessLimits.SILENCE_MILLIS
        && (!isUnobservable || ageMillis(node) >= ProcessLimits.UNOBSERVED_MILLIS);
  }

  /** Returns the changes that mark, revive or delete the records of a namespace. */
  private List<Change> update(State state, String namespace, Set<String> running) {
    long capacityBytes = store.capacityBytes();
    boolean isShort =
        Processes.freeBytes(state, capacityBytes)
                < capacityBytes / ProcessLimits.PROCESS_BUDGET_DIVISOR / 2
            || DeliveryQuota.isShort(state, capacityBytes);
    Path folder = NamespaceNodes.processes(namespace);
    List<Change> changes = new ArrayList<>();
    for (Map.Entry<String, Node> child : state.tree().children(folder).entrySet()) {
      Path path = folder.trustedChild(child.getKey());
      Node node = child.getValue();
      boolean runs = running.contains(child.getKey());
      Change change = null;
      if (runs == ProcessRecord.isEnded(node)) {
        change =
            new Change.SetAttributes(
                path, runs ? TreePMap.empty() : TreePMap.singleton(ProcessNodes.ENDED, "true"));
      } else if (!runs && (isShort || ageMillis(node) >= ProcessLimits.ENDED_RETENTION_MILLIS)) {
        change = new Change.Delete(path);
      }
      if (change != null && changes.size() < CHANGES_MAX) {
        // The client may have returned meanwhile.
        changes.add(new Change.Require(new Guard.Modified(path, node.stat().modifiedRevision())));
        changes.add(change);
      }
    }
    return changes;
  }

  private long ageMillis(Node node) {
    return store.clock().ageMillis(node.stat().modifiedMillis());
  }
}
