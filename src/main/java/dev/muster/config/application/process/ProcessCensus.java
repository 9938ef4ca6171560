package dev.muster.config.application.process;

import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.delivery.DeliveryQuota;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Decides which processes of one namespace run, during one term of the {@link ProcessReaper}. Not
 * thread-safe.
 *
 * <p>A process with an instance of its own runs until the state changes. So a round looks only at
 * the clients that have changed, and at those that are <em>in doubt</em>: they have no such
 * instance, or their records have yet to be written.
 */
final class ProcessCensus {
  /** The records that a round changes. */
  private static final int CHANGES_MAX = 2_000;

  /** How often the reads of unchanged processes are renewed, or added once they have room. */
  private static final long READ_REVIEW_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /**
   * What the leader knows in one round.
   *
   * @param millis the time of the leader's silence clock
   * @param completeMillis for how long every node has responded
   */
  record Round(State state, Presence presence, long millis, long completeMillis) {}

  /**
   * When this leader last had evidence that a process runs, and whether it had an instance.
   *
   * @param application the last one that it was known to run
   */
  private record Evidence(long millis, boolean hadInstance, @Nullable String application) {}

  /** One process record, from round to round. */
  private static final class Entry {
    final Path path;
    final ClientProcess process;

    /** Null unless the process runs. */
    @Nullable Evidence evidence;

    /** In how many rounds it was heard, if it has only made {@link SingleReads}. */
    int readRounds;

    Entry(Path path, ClientProcess process) {
      this.path = path;
      this.process = process;
    }
  }

  private final ReplicatedStore store;
  private final String namespace;
  private final Map<String, List<Entry>> byClient = new HashMap<>();
  private final Set<String> inDoubt = new TreeSet<>();

  /** The clients that stand for a whole host. Any service's change can affect their reads. */
  private final Set<String> hosts = new HashSet<>();

  private Processes processes = Processes.EMPTY;
  private long lastRoundMillis;
  private long nextReviewMillis = Long.MIN_VALUE;

  ProcessCensus(ReplicatedStore store, String namespace) {
    this.store = store;
    this.namespace = namespace;
  }

  /** Returns the transactions that are due, some of which may be empty. */
  List<List<Change>> advance(Round round, Processes current) {
    Set<String> changed = current.changedSince(processes);
    if (current != processes) {
      changed.addAll(hosts);
    }
    processes = current;
    changed.forEach(this::update);
    boolean isShort = isShort(round.state);
    List<Change> marks = new ArrayList<>();
    List<Entry> unattributed = new ArrayList<>();
    for (var clients = inDoubt.iterator(); clients.hasNext(); ) {
      String client = clients.next();
      List<Entry> entries = Objects.requireNonNull(byClient.get(client));
      boolean isSettled = true;
      boolean anyRuns = false;
      for (Entry entry : entries) {
        boolean ran = entry.evidence != null;
        entry.evidence = findEvidence(round, entry);
        boolean runs = entry.evidence != null;
        anyRuns |= runs;
        isSettled &= !mark(round.state, entry.path, runs, isShort, marks);
        isSettled &= hasOwnInstance(entry.process);
        if (runs && (!ran || changed.contains(client))) {
          unattributed.add(entry);
        }
      }
      List<ProcessRecord> records = entries.getFirst().process.records();
      if (records.size() > 1) { // The record of the reads that name no application.
        Path shared = ProcessRecord.path(namespace, records.getLast().identity());
        isSettled &= !mark(round.state, shared, anyRuns, isShort, marks);
      }
      if (isSettled) {
        clients.remove();
      }
    }
    lastRoundMillis = round.millis;
    return List.of(marks, attributeReads(round, unattributed));
  }

  /** Takes over a client's current processes, and puts it in doubt if it has any. */
  private void update(String client) {
    List<Entry> before = byClient.getOrDefault(client, List.of());
    boolean wasSettled = !inDoubt.contains(client);
    List<Entry> entries = new ArrayList<>(1);
    hosts.remove(client);
    for (ClientProcess process : ProcessIndex.visit(processes.ofClient(client))) {
      Path path = ProcessRecord.path(namespace, process.identity());
      Entry entry = new Entry(path, process);
      for (Entry earlier : before) {
        if (earlier.path.equals(path)) {
          entry.readRounds = earlier.readRounds;
          entry.evidence =
              wasSettled
                  ? new Evidence(lastRoundMillis, true, earlier.process.application())
                  : earlier.evidence;
        }
      }
      entries.add(entry);
      if (ReadAttribution.isHost(process)) {
        hosts.add(client);
      }
    }
    if (entries.isEmpty()) {
      byClient.remove(client);
      inDoubt.remove(client);
    } else {
      byClient.put(client, entries);
      inDoubt.add(client);
    }
  }

  private boolean hasOwnInstance(ClientProcess process) {
    return !process.instances().isEmpty() && !processes.mayLackInstance(process);
  }

  /** Returns the latest evidence that a process runs, or null if it has ended. */
  private @Nullable Evidence findEvidence(Round round, Entry entry) {
    ClientProcess process = entry.process;
    Evidence last =
        entry.evidence != null ? entry.evidence : new Evidence(round.millis, false, null);
    if (hasOwnInstance(process)
        || (isInContact(round.presence, entry) && !hasDeclaredEnd(round.state, process))) {
      String application = process.application() == null ? last.application : process.application();
      return new Evidence(round.millis, !process.instances().isEmpty(), application);
    }
    return process.isEnded() || hasEnded(round, entry, last) ? null : last;
  }

  /** Such a process's last requests still count as contact. A later one rewrites its record. */
  private boolean hasDeclaredEnd(State state, ClientProcess process) {
    return process.isEnded()
        && ProcessMark.DECLARED.equals(ProcessMark.END.find(state, namespace, process.identity()));
  }

  /** Also counts the round for a client that has only made single reads. */
  private boolean isInContact(Presence presence, Entry entry) {
    ClientProcess process = entry.process;
    if (isAlone(process) && presence.isWatching(namespace, process.client())) {
      return true;
    }
    boolean wasHeard = presence.wasHeard(namespace, process.records().getFirst());
    if (process.singleReadMillis() == null) {
      entry.readRounds = 0;
      return wasHeard;
    }
    entry.readRounds += wasHeard ? 1 : 0;
    return entry.readRounds >= SingleReads.POLLING_ROUNDS;
  }

  /** A watch does not show which of a client's applications it is for, so their polls must. */
  private boolean isAlone(ClientProcess process) {
    return processes.ofClient(process.client()).size() == 1;
  }

  /**
   * Decides about a process that has no instance of its own, and that no node is in contact with.
   * While a node does not respond, the process may be talking to it, so only the longest silence
   * counts then.
   */
  private boolean hasEnded(Round round, Entry entry, Evidence last) {
    if (last.hadInstance && round.presence.isComplete()) {
      return true;
    }
    ClientProcess process = entry.process;
    long silentMillis = round.millis - last.millis;
    Kind kind = process.identity().kind();
    if (kind == Kind.OWN
        && isAlone(process)
        && Math.min(silentMillis, round.completeMillis) >= ProcessLimits.OWN_SILENCE_MILLIS) {
      return true;
    }
    if (silentMillis < ProcessLimits.SILENCE_MILLIS) {
      return false;
    }
    // If the application's processes register, then this one would have by now.
    String application = process.application();
    boolean isUnobservable =
        kind == Kind.READS_ONCE
            && !last.hadInstance
            && (application == null || processes.instances(application).isEmpty());
    return !isUnobservable
        || ageMillis(record(round.state, entry.path)) >= ProcessLimits.UNOBSERVED_MILLIS;
  }

  /** Returns whether the records of ended processes must make room. */
  private boolean isShort(State state) {
    long capacityBytes = store.capacityBytes();
    return Processes.freeBytes(state, capacityBytes)
            < capacityBytes / ProcessLimits.PROCESS_BUDGET_DIVISOR / 2
        || DeliveryQuota.isShort(state, capacityBytes);
  }

  /**
   * Adds the changes that mark, revive or delete a record, if the round has room for them. Returns
   * whether the record needs any.
   */
  private boolean mark(
      State state, Path path, boolean runs, boolean isShort, List<Change> changes) {
    Node node = record(state, path);
    Change change;
    if (runs == ProcessRecord.isEnded(node)) {
      change =
          new Change.SetAttributes(
              path, runs ? TreePMap.empty() : TreePMap.singleton(ProcessNodes.ENDED, "true"));
    } else if (!runs && (isShort || ageMillis(node) >= ProcessLimits.ENDED_RETENTION_MILLIS)) {
      change = new Change.Delete(path);
    } else {
      return false;
    }
    if (changes.size() < CHANGES_MAX) {
      // The client may have returned meanwhile.
      changes.add(new Change.Require(new Guard.Modified(path, node.stat().modifiedRevision())));
      changes.add(change);
    }
    return true;
  }

  /**
   * Returns the changes to the applications' reads. Some processes only show whether any is due.
   * The changes come from all of them, because a read that one retracts may be another's.
   */
  private List<Change> attributeReads(Round round, List<Entry> some) {
    if (round.millis < nextReviewMillis
        && (some.isEmpty() || readsOf(round.state, some).isEmpty())) {
      return List.of();
    }
    List<Change> changes =
        readsOf(round.state, byClient.values().stream().flatMap(List::stream).toList());
    // The next round adds what does not fit in the transaction, and repeats it after a conflict.
    nextReviewMillis = round.millis + (changes.isEmpty() ? READ_REVIEW_MILLIS : 0);
    if (!changes.isEmpty()) {
      changes.add(new Change.Require(new Guard.Exists(NamespaceNodes.path(namespace))));
    }
    return changes;
  }

  private List<Change> readsOf(State state, Collection<Entry> entries) {
    ReadWriter reads = new ReadWriter(store, state, namespace);
    for (Entry entry : entries) {
      if (entry.evidence != null) {
        String own = entry.process.application();
        new ReadAttribution(state, namespace, processes, entry.process)
            .addTo(reads, own == null ? entry.evidence.application : own);
      }
    }
    return reads.changes();
  }

  private static Node record(State state, Path path) {
    return Objects.requireNonNull(state.tree().find(path));
  }

  private long ageMillis(Node node) {
    return store.clock().ageMillis(node.stat().modifiedMillis());
  }
}
