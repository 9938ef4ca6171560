package dev.muster.discovery.health;

import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.replicated.ClusterClock;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jboss.logging.Logger;

/** Removes instances that stay critical for longer than their {@link AgentOptions} allow. */
public final class CriticalReaper extends Job {
  /** A new leader waits this long, so that checks can recover from an outage of the cluster. */
  public static final long INITIAL_DELAY_MILLIS = 60_000;

  public static final long SCAN_INTERVAL_MILLIS = 5_000;

  private static final Logger LOG = Logger.getLogger(CriticalReaper.class);

  private final ClusterClock clock;

  public CriticalReaper(Leadership leader, ClusterClock clock) {
    super(leader, "the removal of critical instances");
    this.clock = clock;
  }

  @Override
  protected boolean isDue(State state) {
    return leader.termMillis() >= INITIAL_DELAY_MILLIS
        && millisSinceStart() >= SCAN_INTERVAL_MILLIS;
  }

  @Override
  protected void run(State state) {
    InstanceKey.allServices(state)
        .forEach((path, service) -> {
          for (var instance : InstanceKey.instances(service).entrySet()) {
            Node node = instance.getValue();
            if (AgentOptions.agentHost(node) != null
                && InstanceStatus.health(node) == Health.CRITICAL
                && !InstanceStatus.isProtected(node)) {
              removeIfOverdue(path.child(instance.getKey()), node);
            }
          }
        });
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
    overlap(
        leader
            .submit(List.of(unchanged), List.of(new Change.Delete(path)))
            .thenAccept(reply -> {
              if (reply instanceof Reply.Done) {
                logRemoval(path, node, component);
              }
            }));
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
