package dev.muster.boot.observe;

import dev.muster.store.core.Feature;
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
 * The readiness probe. It passes if a leader is known, this node has nearly caught up, and a
 * linearizable read succeeds. The read detects a partition that the node has not noticed yet. A new
 * cluster is not ready until its leader has enabled the baseline features.
 */
@Singleton
@org.eclipse.microprofile.health.Readiness
public class ReadinessCheck implements AsyncHealthCheck {
  /** Shorter than the usual timeout of a probe. */
  static final Duration READ_TIMEOUT = Duration.ofMillis(800);

  private final ReplicatedStore store;

  ReadinessCheck(ReplicatedStore store) {
    this.store = store;
  }

  @Override
  public Uni<HealthCheckResponse> call() {
    ClusterStatus status = store.status();
    if (!status.ready()) {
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

  private HealthCheckResponse toResponse(@Nullable State state) {
    ClusterStatus status = store.status();
    return HealthCheckResponse.named("cluster")
        .status(state != null && state.settings().has(Feature.BASELINE))
        .withData("node", status.node())
        .withData("leader", status.leader() == null ? "none known" : status.leader())
        .withData("term", status.term())
        .withData("applied", status.appliedPosition())
        .withData("lag", Math.max(0, status.commitPosition() - status.appliedPosition()))
        .withData("revision", store.local().revision())
        .build();
  }
}
