package dev.muster.config.history;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that applies {@link Retention} to idle and deleted items. It scans all histories
 * once a minute, spread over ticks. A deleted namespace's histories are removed right away, in
 * batches because they may be too large for one revision. Ages compare the writing node's clock
 * with the leader's.
 */
public final class HistoryReaper implements LeaderTask {
  static final long PAUSE_MILLIS = 60_000;

  /** Histories scanned per tick. The next tick resumes from there. */
  static final int SCANNED_MAX = 2_000;

  static final int COMMANDS_UNDER_WAY_MAX = 64;

  /** Releases deleted from one history per transaction. The next pass deletes more. */
  static final int RELEASES_AT_ONCE_MAX = 100;

  /** Nodes of a deleted namespace removed per transaction. The next tick removes more. */
  static final int REMAINS_AT_ONCE_MAX = 2_000;

  private final ReplicatedStore store;
  private final LongSupplier clockMillis;

  /** Guarded by this, because replies arrive on other threads. */
  private final Set<Path> underWay = new HashSet<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nextPassMillis;

  /** With {@link #history}, the position at which the scan resumes; empty at the start. */
  private String namespace = "";

  private String history = "";
  private int looks;

  /** The namespaces' revision when no deleted namespace had histories left. */
  private long tidyRevision;

  /**
   * Creates the task.
   *
   * @param clockMillis the clock that log entries are stamped with
   */
  public HistoryReaper(ReplicatedStore store, LongSupplier clockMillis) {
    this.store = store;
    this.clockMillis = clockMillis;
  }

  @Override
  public synchronized void begin(LeaderTerm newTenure) {
    leaderTerm = newTenure;
    nextPassMillis = 0;
    tidyRevision = -1;
    goOnAt("", "");
    underWay.clear();
  }

  @Override
  public synchronized void end() {
    underWay.clear();
  }

  @Override
  public synchronized void tick(long tenureMillis) {
    State state = store.local();
    Node all = state.tree().find(Releases.ALL);
    if (all != null) {
      dropRemains(state, all);
    }
    if (tenureMillis < nextPassMillis) {
      return;
    }
    looks = 0;
    if (all == null || through(state, all)) {
      goOnAt("", "");
      nextPassMillis = tenureMillis + PAUSE_MILLIS;
    }
  }

  private void dropRemains(State state, Node all) {
    long revision = state.tree().subtreeRevision(NamespaceNodes.ALL);
    if (revision == tidyRevision) {
      return;
    }
    boolean tidy = true;
    for (Map.Entry<String, Node> entry : all.children().entrySet()) {
      Path path = Releases.of(entry.getKey());
      if (!NamespaceNodes.exists(state, entry.getKey())) {
        tidy = false;
        if (underWay.size() < COMMANDS_UNDER_WAY_MAX && !underWay.contains(path)) {
          propose(path, remains(entry.getKey(), path, entry.getValue()));
        }
      }
    }
    if (tidy) {
      tidyRevision = revision;
    }
  }

  /** Returns a command that removes the next batch. A deleted namespace has no other writers. */
  private Command remains(String name, Path path, Node histories) {
    List<Guard> guards = List.of(leaderTerm.fence(), new Guard.Absent(NamespaceNodes.path(name)));
    if (histories.subtreeNodes() <= REMAINS_AT_ONCE_MAX) {
      return new Command.Transact(guards, List.of(new Change.DeleteSubtree(path)));
    }
    List<Change> changes = new ArrayList<>();
    long nodes = 0;
    for (Map.Entry<String, Node> history : histories.children().entrySet()) {
      nodes += history.getValue().subtreeNodes();
      if (!changes.isEmpty()
          && (nodes > REMAINS_AT_ONCE_MAX || changes.size() == Limits.BATCH_CHANGES_MAX)) {
        break;
      }
      changes.add(new Change.DeleteSubtree(path.child(history.getKey())));
    }
    return new Command.Transact(guards, changes);
  }

  private void goOnAt(String nextNamespace, String nextHistory) {
    namespace = nextNamespace;
    history = nextHistory;
  }

  /** Continues the scan, and returns whether it finished. */
  private boolean through(State state, Node all) {
    for (Map.Entry<String, Node> entry : all.children().tailMap(namespace, true).entrySet()) {
      String from = entry.getKey().equals(namespace) ? history : "";
      Node present = NamespaceNodes.find(state, entry.getKey());
      if (present != null && !through(entry.getKey(), present, entry.getValue(), from)) {
        return false;
      }
    }
    return true;
  }

  private boolean through(String name, Node present, Node histories, String from) {
    Retention retention = Retention.of(present);
    Guard asSet = new Guard.Modified(NamespaceNodes.path(name), present.stat().modifiedRevision());
    Path path = Releases.of(name);
    long now = clockMillis.getAsLong();
    for (Map.Entry<String, Node> entry : histories.children().tailMap(from, true).entrySet()) {
      if (looks++ >= SCANNED_MAX || underWay.size() >= COMMANDS_UNDER_WAY_MAX) {
        goOnAt(name, entry.getKey());
        return false;
      }
      Command command = due(path.child(entry.getKey()), entry.getValue(), retention, asSet, now);
      if (command != null) {
        propose(path.child(entry.getKey()), command);
      }
    }
    return true;
  }

  private @Nullable Command due(
      Path path, Node releases, Retention retention, Guard asSet, long now) {
    if (releases.children().isEmpty() || underWay.contains(path)) {
      return null;
    }
    List<Guard> guards = new ArrayList<>(List.of(leaderTerm.fence(), asSet));
    if (retention.isOver(releases, now)) {
      // A concurrent restore adds a release, which fails this guard.
      guards.add(new Guard.Unchanged(path, releases.stat().subtreeRevision()));
      return new Command.Transact(guards, List.of(new Change.DeleteSubtree(path)));
    }
    List<String> dropped = retention.dropped(releases, now, RELEASES_AT_ONCE_MAX);
    if (dropped.isEmpty()) {
      return null;
    }
    guards.add(new Guard.Created(path, releases.stat().createdRevision()));
    return new Command.Transact(
        guards, dropped.stream().<Change>map(name -> new Change.Delete(path.child(name))).toList());
  }

  private void propose(Path path, Command command) {
    underWay.add(path);
    LeaderTerm proposedIn = leaderTerm;
    var unused = store.submit(command).whenComplete((reply, failed) -> settled(proposedIn, path));
  }

  private synchronized void settled(LeaderTerm proposedIn, Path path) {
    if (proposedIn.equals(leaderTerm)) {
      underWay.remove(path);
    }
  }
}
