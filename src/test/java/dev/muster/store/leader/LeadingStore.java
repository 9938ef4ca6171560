package dev.muster.store.leader;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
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
final class LeadingStore extends ForwardingStore {
  private record OnItsWay(Command command, CompletableFuture<Reply> reply) {}

  final LocalStore log;
  final String node;
  final List<Command> submitted = new ArrayList<>();
  private final Deque<OnItsWay> late = new ArrayDeque<>();
  private boolean slow;
  String leader;
  long term = 1;
  List<ClusterStatus.Member> members = List.of();

  LeadingStore(LocalStore log, String node) {
    super(log);
    this.log = log;
    this.node = node;
    this.leader = node;
  }

  /** Delays this node's commands until {@link #arrive}. */
  void slow() {
    slow = true;
  }

  void arrive() {
    slow = false;
    while (!late.isEmpty()) {
      firstArrives();
    }
  }

  /** Delivers only the oldest delayed command. */
  void firstArrives() {
    OnItsWay first = late.remove();
    log.submit(first.command).thenAccept(first.reply::complete);
  }

  void leads(String newLeader, long newTerm) {
    leader = newLeader;
    term = newTerm;
  }

  /** Creates a node and its ancestors. */
  void put(String path) {
    done(
        new Command.Transact(
            List.of(), List.of(new Change.Ensure(Path.of(path), Life.persistent()))));
  }

  void create(String path, Life life) {
    done(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Create(
                    Path.of(path), Bytes.EMPTY, Change.attributes(Map.of()), life, false))));
  }

  void open(long id, long ttlMillis) {
    done(new Command.OpenSession(id, ttlMillis, "test", Bytes.EMPTY));
  }

  void own(long id, int from, int count) {
    for (int done = 0; done < count; done += 100) {
      List<Change> changes = new ArrayList<>();
      for (int i = done; i < Math.min(count, done + 100); i++) {
        changes.add(
            new Change.Create(
                Path.of("/e" + (from + i)),
                Bytes.EMPTY,
                TreePMap.empty(),
                new Life.Ephemeral(id),
                false));
      }
      done(new Command.Transact(List.of(), changes));
    }
  }

  void done(Command command) {
    if (!(log.submitElsewhere(command) instanceof Reply.Done)) {
      throw new AssertionError("rejected: " + command);
    }
  }

  List<Command.CloseSessions> closes() {
    return submitted.stream()
        .filter(Command.CloseSessions.class::isInstance)
        .map(Command.CloseSessions.class::cast)
        .toList();
  }

  @Override
  public CompletableFuture<Reply> submit(Command command) {
    submitted.add(command);
    if (!slow) {
      return log.submit(command);
    }
    OnItsWay onItsWay = new OnItsWay(command, new CompletableFuture<>());
    late.add(onItsWay);
    return onItsWay.reply;
  }

  @Override
  public ClusterStatus status() {
    return new ClusterStatus(node, leader, term, 0, 0, 0, 0, leader != null, members);
  }
}
