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
 * Deletes expired TTL nodes, and containers whose last child was deleted. A node's age compares the
 * writer's wall clock with the leader's.
 */
public final class NodeReaper implements LeaderTask {
  /** Limits the nodes scanned per tick, so that other tasks can run. The next tick continues. */
  static final int LOOKED_AT_MAX = 10_000;

  static final int COMMANDS_UNDER_WAY_MAX = 256;

  private final ReplicatedStore store;
  private final Predicate<Path> isShortLived;
  private final long graceMillis;
  private final LongSupplier clockMillis;

  /** Guarded by this, because replies arrive on other threads. */
  private final Set<Path> underWay = new HashSet<>();

  private LeaderTerm leaderTerm = new LeaderTerm(0);

  /** The path at which the scan resumes, or null to start from the beginning. */
  private @Nullable Path lookedAt;

  /**
   * Creates the task.
   *
   * @param isShortLived selects the containers to delete right after their last child, because
   *     their writers recreate them in the same transaction as a new child
   * @param graceMillis how long other empty containers are kept, in case a client is about to add a
   *     child; also how long a short-lived container waits for its first child
   * @param clockMillis the clock that timestamps log entries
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
