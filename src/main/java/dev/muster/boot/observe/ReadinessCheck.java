package dev.muster.boot.observe;

import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.health.api.AsyncHealthCheck;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.jspecify.annotations.Nullable;

/**
 * The readiness probe. It passes if a leader is known, this node has nearly caught up and finished
 * its {@link StartupTask}, and a linearizable read succeeds. The read detects a partition that the
 * node has not noticed yet.
 *
 * <p>An election or a busy leader delays that read on all nodes at once, so a load balancer would
 * have none left. A node therefore stays ready for a while, unless it knows that it has no quorum.
 */
@Singleton
@org.eclipse.microprofile.health.Readiness
public class ReadinessCheck implements AsyncHealthCheck {
  /** Shorter than the usual timeout of a probe. */
  static final Duration READ_TIMEOUT = Duration.ofMillis(800);

  /** How long a successful read counts. It covers the usual interval of probes and an election. */
  static final Duration CONFIRMATION = Duration.ofSeconds(10);

  private final ReplicatedStore store;
  private final ReplicaStatus replica;
  private final WaitingCalls waiting;
  private final StartupTask startup;
  private volatile long confirmedUntilMillis = Long.MIN_VALUE;

  ReadinessCheck(
      ReplicatedStore store, ReplicaStatus replica, WaitingCalls waiting, StartupTask startup) {
    this.store = store;
    this.replica = replica;
    this.waiting = waiting;
    this.startup = startup;
  }

  @Override
  public Uni<HealthCheckResponse> call() {
    ClusterStatus status = store.status();
    if (!status.ready() || !startup.isDone()) {
      return Uni.createFrom().item(toResponse(null));
    }
    return Uni.createFrom()
        .completionStage(store::linearizable)
        .ifNoItem()
        .after(READ_TIMEOUT)
        .fail()
        .onFailure()
        .recoverWithNull()
        .map(this::toResponse);
  }

  /** Takes the result of a linearizable read, or null if there is none. */
  private boolean isReady(@Nullable State state) {
    long now = store.clock().monotonicMillis();
    if (state != null) {
      confirmedUntilMillis = now + CONFIRMATION.toMillis();
    } else if (replica.isInOutage()) {
      confirmedUntilMillis = Long.MIN_VALUE;
    }
    return now < confirmedUntilMillis && !waiting.isDraining();
  }

  private HealthCheckResponse toResponse(@Nullable State state) {
    ClusterStatus status = store.status();
    return HealthCheckResponse.named("cluster")
        .status(isReady(state))
        .withData("confirmed", state != null)
        .withData("node", status.node())
        .withData("leader", status.leader() == null ? "none known" : status.leader())
        .withData("term", status.term())
        .withData("applied", status.appliedPosition())
        .withData("lag", Math.max(0, status.commitPosition() - status.appliedPosition()))
        .withData("revision", store.local().revision())
        .build();
  }
}
