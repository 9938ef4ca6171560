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

  /** How long a contact is reused. Losing a leader takes far longer to detect. */
  private static final long REUSE_NANOS = 1_000_000;

  private static final LeaderContact IN_CONTACT = new LeaderContact(true, Duration.ZERO);

  private final ReplicatedStore store;
  private final LongSupplier clockNanos;
  private volatile long lastContactNanos;
  private volatile boolean hadLeader;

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
    long now = clockNanos.getAsLong();
    if (hadLeader && now - lastContactNanos < REUSE_NANOS) {
      return IN_CONTACT;
    }
    ClusterStatus status = store.status();
    boolean known =
        status.members().stream()
            .anyMatch(member -> member.name().equals(status.leader()) && member.reachable());
    hadLeader = known;
    if (known) {
      lastContactNanos = now;
      return IN_CONTACT;
    }
    return new LeaderContact(false, Duration.ofNanos(Math.max(0, now - lastContactNanos)));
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
