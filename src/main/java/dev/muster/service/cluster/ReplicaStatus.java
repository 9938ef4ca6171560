package dev.muster.service.cluster;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Errors;
import dev.muster.service.Workers;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.replicated.ClusterIdentity;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.runtime.Startup;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.UniEmitter;
import io.vertx.core.Vertx;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Tracks this node's contact with the leader, and decides what it serves without one. */
@Singleton
@Startup
public class ReplicaStatus {
  private static final long SAMPLE_MILLIS = 100;

  /** How long a contact is reused. Losing a leader takes far longer to detect. */
  private static final long REUSE_NANOS = 1_000_000;

  /** An election that takes longer is an outage, even if enough voters are reachable. */
  private static final Duration ELECTION_MAX = Duration.ofSeconds(5);

  private static final Duration UNKNOWN_STALENESS = Duration.ofNanos(Long.MAX_VALUE);

  private static final LeaderContact IN_CONTACT = new LeaderContact(true, Duration.ZERO);

  private final ReplicatedStore store;
  private final LongSupplier clockNanos;
  private volatile long lastContactNanos;
  private volatile boolean hadLeader;
  private volatile boolean hasEverHadLeader;
  private volatile boolean isCutOff;

  /** The reads that wait for the leader, and should stop waiting if an outage begins. */
  private final Set<UniEmitter<?>> waitingReads = ConcurrentHashMap.newKeySet();

  @Inject
  ReplicaStatus(ReplicatedStore store, WaitingCalls waiting, Vertx vertx) {
    this(store, System::nanoTime);
    vertx.setPeriodic(SAMPLE_MILLIS, timer -> sample(waiting));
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
      hasEverHadLeader = true;
      return IN_CONTACT;
    }
    return new LeaderContact(false, Duration.ofNanos(Math.max(0, now - lastContactNanos)));
  }

  /**
   * Returns how far this node's state may be behind the cluster's. A node that has had no leader
   * since it started cannot know, and reports the longest time that Consul's API can express.
   */
  public Duration staleness(LeaderContact contact) {
    return contact.hasLeader || hasEverHadLeader ? contact.timeWithoutLeader : UNKNOWN_STALENESS;
  }

  /** Returns whether the latest sample found this node {@linkplain #isInOutage in an outage}. */
  public boolean isCutOff() {
    return isCutOff;
  }

  /** See {@link ClusterIdentity#of}. */
  public String clusterIdentity() {
    return ClusterIdentity.of(store.local());
  }

  private void sample(WaitingCalls waiting) {
    isCutOff = isInOutage();
    waiting.setCutOff(isCutOff);
    if (isCutOff) {
      waitingReads.forEach(read -> read.fail(Errors.unavailable("This node has no quorum.")));
    }
  }

  /** Returns whether this node has no leader, and cannot expect an election to end soon. */
  public final boolean isInOutage() {
    LeaderContact contact = leaderContact();
    return !contact.hasLeader
        && (contact.timeWithoutLeader.compareTo(ELECTION_MAX) >= 0 || store.status().lacksQuorum());
  }

  /** Returns whether this node knows a leader and has caught up with it. */
  public boolean isReady() {
    return store.hasState() && store.status().ready();
  }

  /**
   * Returns whether this node should accept clients that only need local reads. Without a leader it
   * should, because no other node may be ready either. A node that has just started first looks for
   * a leader, and one that is catching up leaves clients to the others.
   */
  public boolean acceptsReaders() {
    return isReady()
        || (store.hasState() && !leaderContact().hasLeader && (hasEverHadLeader || isInOutage()));
  }

  /** See {@link ReplicatedStore#hasState}. */
  public boolean hasState() {
    return store.hasState();
  }

  /** Waits for a node without state to catch up. Fails as unavailable, at once in an outage. */
  public Uni<Void> awaitState() {
    if (store.hasState()) {
      return Uni.createFrom().voidItem();
    }
    return failingInOutage(
            () -> Workers.resumeOnEventLoop(Uni.createFrom().completionStage(store::linearizable)))
        .onFailure()
        .transform(failure -> Errors.noState())
        .replaceWithVoid();
  }

  /** Reads linearizably or, without a quorum, from the last state that this node has applied. */
  public <T> Uni<T> readLatest(Function<ReadOptions, Uni<T>> read) {
    return failingInOutage(() -> read.apply(ReadOptions.LINEARIZABLE))
        .onFailure(failure ->
            failure instanceof MusterException error && error.code() == ErrorCode.UNAVAILABLE)
        .recoverWithUni(() -> read.apply(ReadOptions.LOCAL));
  }

  /** Runs a read that needs a quorum, and fails it as soon as this node notices an outage. */
  private <T> Uni<T> failingInOutage(Supplier<Uni<T>> read) {
    if (isInOutage()) {
      return Uni.createFrom().failure(Errors.unavailable("This node has no quorum."));
    }
    Uni<T> outage =
        Uni.createFrom()
            .emitter(emitter -> {
              waitingReads.add(emitter);
              emitter.onTermination(() -> waitingReads.remove(emitter));
            });
    return Uni.combine().any().of(Workers.resumeOnEventLoop(outage), read.get());
  }

  /** Returns whether the cluster was restored from a backup after a revision. */
  public boolean wasRestoredAfter(long revision) {
    return revision < store.local().restoredRevision();
  }
}
