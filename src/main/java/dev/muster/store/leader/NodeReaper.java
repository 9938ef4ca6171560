package dev.muster.store.leader;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes ttl nodes that have outlived their time and containers that have lost their last child.
 * Ages are told by the clocks of the nodes: that of whoever wrote, and that of the leader.
 */
public final class NodeReaper implements LeaderTask {
  /**
   * Nodes looked at in one tick, so that a million of them do not keep the duties' thread busy; the
   * next tick goes on behind them.
   */
  static final int LOOKED_AT_MAX = 10_000;

  static final int COMMANDS_UNDER_WAY_MAX = 256;

  private final ReplicatedStore store;
  private final Predicate<Path> isShortLived;
  private final long graceMillis;
  private final LongSupplier clockMillis;

  /** Guarded by this: answers come on other threads. */
  private final Set<Path> underWay = new HashSet<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);

  /** The last node looked at; absent before the first one. */
  private @Nullable Path lookedAt;

  /**
   * @param isShortLived of containers that go with their last child, as whoever fills them again
   *     makes them anew in the same go
   * @param graceMillis for which other containers are left in peace: whoever emptied one may be
   *     about to fill it again. One that is short-lived has as long for its first child.
   * @param clockMillis the clock that entries are stamped with
   */
  public NodeReaper(
      ReplicatedStore store,
      Predicate<Path> isShortLived,
      long graceMillis,
      LongSupplier clockMillis) {
    this.store = store;
    this.isShortLived = isShortLived;
    this.graceMillis = graceMillis;
    this.clockMillis = clockMillis;
  }

  @Override
  public synchronized void begin(LeaderTerm newTenure) {
    leaderTerm = newTenure;
    lookedAt = null;
    underWay.clear();
  }

  @Override
  public synchronized void end() {
    underWay.clear();
  }

  @Override
  public synchronized void tick(long tenureMillis) {
    State state = store.local();
    long now = clockMillis.getAsLong();
    SortedSet<Path> all = state.tree().perishable();
    int looks = 0;
    for (Path path : lookedAt == null ? all : all.tailSet(lookedAt)) {
      if (looks++ >= LOOKED_AT_MAX || underWay.size() >= COMMANDS_UNDER_WAY_MAX) {
        lookedAt = path;
        return;
      }
      Node node = state.tree().find(path);
      if (node != null && isOver(path, node, now) && !underWay.contains(path)) {
        propose(path, node);
      }
    }
    lookedAt = null;
  }

  private boolean isOver(Path path, Node node, long nowMillis) {
    Stat stat = node.stat();
    if (!node.children().isEmpty()) {
      return false;
    }
    if (stat.life() instanceof Life.Ttl ttl) {
      return nowMillis - Math.max(stat.modifiedMillis(), stat.childrenMillis()) > ttl.ttlMillis();
    }
    boolean wasUsed = stat.childrenCreated() != 0;
    boolean isLeft = nowMillis - stat.childrenMillis() > graceMillis;
    return isShortLived.test(path) ? wasUsed || isLeft : wasUsed && isLeft;
  }

  private void propose(Path path, Node node) {
    underWay.add(path);
    LeaderTerm proposedIn = leaderTerm;
    Command reap =
        new Command.Transact(
            List.of(
                leaderTerm.fence(),
                new Guard.Created(path, node.stat().createdRevision()),
                new Guard.Unchanged(path, node.stat().subtreeRevision())),
            List.of(new Change.Delete(path)));
    var unused = store.submit(reap).whenComplete((reply, failed) -> settled(proposedIn, path));
  }

  private synchronized void settled(LeaderTerm proposedIn, Path path) {
    if (proposedIn.equals(leaderTerm)) {
      underWay.remove(path);
    }
  }
}
