package dev.muster.store.leader;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pcollections.TreePMap;

/**
 * One node's view of a cluster whose leader the test chooses. Several of these share one {@link
 * LocalStore} as their log. A node's commands can be delayed.
 */
final class SimulatedLeaderStore extends ForwardingStore {
  private record DelayedCommand(Command command, CompletableFuture<Reply> reply) {}

  final LocalStore log;
  final String node;
  final List<Command> submitted = new ArrayList<>();
  private final Deque<DelayedCommand> delayed = new ArrayDeque<>();
  private boolean delaying;
  String leader;
  long term = 1;
  List<ClusterStatus.Member> members = List.of();

  SimulatedLeaderStore(LocalStore log, String node) {
    super(log);
    this.log = log;
    this.node = node;
    this.leader = node;
  }

  /** Delays this node's commands until {@link #deliverDelayed}. */
  void delayCommands() {
    delaying = true;
  }

  synchronized void deliverDelayed() {
    delaying = false;
    while (!delayed.isEmpty()) {
      deliverOldest();
    }
  }

  /** Delivers only the oldest delayed command. */
  void deliverOldest() {
    DelayedCommand first = delayed.remove();
    log.submit(first.command).thenAccept(first.reply::complete);
  }

  void setLeader(String newLeader, long newTerm) {
    leader = newLeader;
    term = newTerm;
  }

  /** Creates a node and its ancestors. */
  void put(String path) {
    commit(
        new Command.Transact(
            List.of(), List.of(new Change.Ensure(Path.of(path), NodeLifetime.persistent()))));
  }

  void create(String path, NodeLifetime lifetime) {
    commit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Create(
                    Path.of(path), Bytes.EMPTY, Change.attributes(Map.of()), lifetime, false))));
  }

  void openSession(long id, long ttlMillis) {
    commit(new Command.OpenSession(id, ttlMillis, "test", Bytes.EMPTY));
  }

  void createEphemerals(long id, int from, int count) {
    for (int created = 0; created < count; created += 100) {
      List<Change> changes = new ArrayList<>();
      for (int i = created; i < Math.min(count, created + 100); i++) {
        changes.add(
            new Change.Create(
                Path.of("/e" + (from + i)),
                Bytes.EMPTY,
                TreePMap.empty(),
                new NodeLifetime.Ephemeral(id),
                false));
      }
      commit(new Command.Transact(List.of(), changes));
    }
  }

  void commit(Command command) {
    if (!(log.submitFromOtherNode(command) instanceof Reply.Done)) {
      throw new AssertionError("rejected: " + command);
    }
  }

  List<Command.CloseSessions> closeCommands() {
    return submitted.stream()
        .filter(Command.CloseSessions.class::isInstance)
        .map(Command.CloseSessions.class::cast)
        .toList();
  }

  @Override
  public synchronized CompletableFuture<Reply> submit(Command command, WhenFull whenFull) {
    submitted.add(command);
    if (!delaying) {
      return log.submit(command, whenFull);
    }
    DelayedCommand pending = new DelayedCommand(command, new CompletableFuture<>());
    delayed.add(pending);
    return pending.reply;
  }

  @Override
  public ClusterStatus status() {
    return new ClusterStatus(node, leader, term, 0, 0, 0, 0, leader != null, members);
  }
}
