package dev.muster.store.leader;

import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired TTL nodes, and containers whose last child was deleted. It scans them only if the
 * tree has changed, or if one is due.
 */
public final class NodeReaper extends Job {
  /** Limits the nodes scanned per tick, so that other jobs can run. The next tick continues. */
  static final int SCANNED_PER_TICK_MAX = 10_000;

  /** Every process of a fleet has such nodes, so a long scan is followed by a few idle ticks. */
  private static final int NODES_PER_IDLE_TICK = 500;

  static final int IDLE_TICKS_MAX = 20;

  /** The longest pause, because a step of the cluster's clock can change a node's age. */
  private static final long QUIET_MILLIS_MAX = 60_000;

  private final Predicate<Path> isShortLived;
  private final long graceMillis;
  private final ClusterClock clock;

  /** The path at which the scan resumes, or null to start from the beginning. */
  private @Nullable Path resumeAt;

  private int idleTicks;

  /** The revision of the tree at the start of the latest scan, or -1. */
  private long scannedRevision = -1;

  /** The monotonic time until which no node of that scan expires. */
  private long quietUntilMillis;

  /**
   * Creates the job.
   *
   * @param isShortLived selects the containers to delete right after their last child, because
   *     their writers recreate them in the same transaction as a new child
   * @param graceMillis how long other empty containers are kept, in case a client is about to add a
   *     child; also how long a short-lived container waits for its first child
   */
  public NodeReaper(
      Leadership leader, Predicate<Path> isShortLived, long graceMillis, ClusterClock clock) {
    super(leader, "the removal of expired nodes");
    this.isShortLived = isShortLived;
    this.graceMillis = graceMillis;
    this.clock = clock;
  }

  @Override
  protected boolean isDue(State state) {
    if (idleTicks > 0) {
      idleTicks--;
      return false;
    }
    return !state.tree().expirable().isEmpty()
        && (resumeAt != null
            || state.tree().subtreeRevision(Path.ROOT) != scannedRevision
            || clock.monotonicMillis() >= quietUntilMillis);
  }

  @Override
  protected void run(State state) {
    long nowMillis = clock.monotonicMillis();
    if (resumeAt == null) {
      scannedRevision = state.tree().subtreeRevision(Path.ROOT);
      quietUntilMillis = nowMillis + QUIET_MILLIS_MAX;
    }
    SortedSet<Path> all = state.tree().expirable();
    int scanned = 0;
    for (Path path : resumeAt == null ? all : all.tailSet(resumeAt)) {
      if (scanned++ >= SCANNED_PER_TICK_MAX) {
        resumeAt = path;
        return;
      }
      Node node = state.tree().find(path);
      long leftMillis = node == null ? Long.MAX_VALUE : millisLeft(path, node);
      quietUntilMillis = nowMillis + Math.min(quietUntilMillis - nowMillis, leftMillis);
      if (node != null && leftMillis < 0) {
        delete(path, node);
      }
    }
    resumeAt = null;
    idleTicks = Math.min(IDLE_TICKS_MAX, all.size() / NODES_PER_IDLE_TICK);
  }

  /** Returns how long a node stays unless it changes. That is negative once it has expired. */
  private long millisLeft(Path path, Node node) {
    Stat stat = node.stat();
    if (!node.children().isEmpty()) {
      return Long.MAX_VALUE;
    }
    long childlessMillis = clock.ageMillis(stat.childrenMillis());
    if (stat.lifetime() instanceof NodeLifetime.Ttl ttl) {
      return ttl.ttlMillis() - Math.min(clock.ageMillis(stat.modifiedMillis()), childlessMillis);
    }
    boolean hadChildren = stat.childrenCreated() != 0;
    if (isShortLived.test(path)) {
      return hadChildren ? -1 : graceMillis - childlessMillis;
    }
    return hadChildren ? graceMillis - childlessMillis : Long.MAX_VALUE;
  }

  private void delete(Path path, Node node) {
    submit(
        List.of(
            new Guard.Created(path, node.stat().createdRevision()),
            new Guard.Unchanged(path, node.stat().subtreeRevision())),
        List.of(new Change.Delete(path)));
  }
}
