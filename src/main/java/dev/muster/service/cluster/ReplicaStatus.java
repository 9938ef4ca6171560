package dev.muster.service.cluster;

import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.runtime.Startup;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Tracks this node's contact with the leader, for headers such as X-Consul-LastContact. */
@Singleton
@Startup
public class ReplicaStatus {
  private static final long SAMPLE_MILLIS = 100;

  private final ReplicatedStore store;
  private final LongSupplier clockNanos;
  private volatile long lastContactNanos;

  @Inject
  ReplicaStatus(ReplicatedStore store, Vertx vertx) {
    this(store, System::nanoTime);
    vertx.setPeriodic(SAMPLE_MILLIS, timer -> leaderContact());
  }

  public ReplicaStatus(ReplicatedStore store, LongSupplier clockNanos) {
    this.store = store;
    this.clockNanos = clockNanos;
    this.lastContactNanos = clockNanos.getAsLong();
  }

  /**
   * This node's contact with a leader.
   *
   * @param timeWithoutLeader how long this node has been without a leader, or zero while it has one
   */
  public record LeaderContact(boolean hasLeader, Duration timeWithoutLeader) {}

  public final LeaderContact leaderContact() {
    ClusterStatus status = store.status();
    boolean known =
        status.members().stream()
            .anyMatch(member -> member.name().equals(status.leader()) && member.reachable());
    long now = clockNanos.getAsLong();
    if (known) {
      lastContactNanos = now;
    }
    return new LeaderContact(
        known, Duration.ofNanos(known ? 0 : Math.max(0, now - lastContactNanos)));
  }

  /** Returns whether this node knows a leader and has caught up with it. */
  public boolean isReady() {
    return store.status().ready();
  }

  /** Returns whether the cluster was restored from a backup after a revision. */
  public boolean wasRestoredAfter(long revision) {
    return revision < store.local().restoredRevision();
  }
}
