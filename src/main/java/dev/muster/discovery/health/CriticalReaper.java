package dev.muster.discovery.health;

import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A leader task that removes instances that stay critical for longer than their {@link
 * AgentOptions} allow.
 */
public final class CriticalReaper implements LeaderTask {
  /** A new leader waits this long, so that checks can recover from an outage of the cluster. */
  public static final long INITIAL_DELAY_MILLIS = 60_000;

  public static final long SCAN_INTERVAL_MILLIS = 5_000;

  /** The work of one tick, in visited nodes. A scan continues on the next tick. */
  private static final int TICK_BUDGET = 10_000;

  private static final int CRITICAL_COST = 50;

  private static final Logger LOG = Logger.getLogger(CriticalReaper.class);

  private final ReplicatedStore store;
  private final ClusterClock clock;
  private final Deque<ScanFrame> scan = new ArrayDeque<>();
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nextScanMillis;

  private record ScanFrame(Path path, Iterator<Map.Entry<String, Node>> children) {}

  public CriticalReaper(ReplicatedStore store, ClusterClock clock) {
    this.store = store;
    this.clock = clock;
  }

  @Override
  public void begin(LeaderTerm term) {
    leaderTerm = term;
    nextScanMillis = INITIAL_DELAY_MILLIS;
    scan.clear();
  }

  @Override
  public void end() {
    scan.clear();
  }

  @Override
  public void tick(long termMillis) {
    if (scan.isEmpty() && termMillis >= nextScanMillis) {
      nextScanMillis = termMillis + SCAN_INTERVAL_MILLIS;
      descend(InstanceKey.SERVICES, store.local().tree().find(InstanceKey.SERVICES));
    }
    for (int budget = TICK_BUDGET; budget > 0 && !scan.isEmpty(); budget--) {
      ScanFrame level = scan.getFirst();
      if (!level.children.hasNext()) {
        scan.pop();
        continue;
      }
      var child = level.children.next();
      Node node = child.getValue();
      if (level.path.depth() < InstanceKey.SERVICE_DEPTH) {
        descend(level.path.child(child.getKey()), node);
      } else if (AgentOptions.agentHost(node) != null
          && InstanceStatus.health(node) == Health.CRITICAL) {
        budget -= CRITICAL_COST;
        if (!InstanceStatus.isProtected(node)) {
          removeIfOverdue(level.path.child(child.getKey()), node);
        }
      }
    }
  }

  private void descend(Path path, @Nullable Node node) {
    if (node != null) {
      scan.push(new ScanFrame(path, node.children().entrySet().iterator()));
    }
  }

  /**
   * Returns whether a component has been critical for so long that its instance is removed. A check
   * that no node can run removes nothing, because the instance may have recovered.
   *
   * @param ageMillis returns the time that has passed since a timestamp
   */
  public static boolean isOverdue(Node node, String component, LongUnaryOperator ageMillis) {
    Long delayMillis = AgentOptions.removeAfterMillisOf(node).get(component);
    var status = InstanceStatus.of(node).components().get(component);
    return delayMillis != null
        && status != null
        && status.health() == Health.CRITICAL
        && !status.cannotBeChecked()
        && ageMillis.applyAsLong(status.sinceMillis()) >= delayMillis;
  }

  private void removeIfOverdue(Path path, Node node) {
    AgentOptions.removeAfterMillisOf(node).keySet().stream()
        .filter(component -> isOverdue(node, component, clock::ageMillis))
        .findFirst()
        .ifPresent(component -> remove(path, node, component));
  }

  /** Deletes the instance. The next scan retries a failure. Any lease expires by itself. */
  private void remove(Path path, Node node, String component) {
    var unchanged = new Guard.Modified(path, node.stat().modifiedRevision());
    var _ =
        store
            .submit(
                new Command.Transact(
                    List.of(leaderTerm.fence(), unchanged), List.of(new Change.Delete(path))))
            .thenAccept(reply -> {
              if (reply instanceof Reply.Done) {
                logRemoval(path, node, component);
              }
            });
  }

  private void logRemoval(Path path, Node node, String component) {
    var status = Objects.requireNonNull(InstanceStatus.of(node).components().get(component));
    LOG.infof(
        "Deregistered %s, because %s was critical for %d s, longer than its"
            + " DeregisterCriticalServiceAfter: %s",
        InstanceKey.of(path),
        component,
        clock.ageMillis(status.sinceMillis()) / 1_000,
        status.output());
  }
}
