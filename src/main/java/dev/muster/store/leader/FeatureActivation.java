package dev.muster.store.leader;

import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Arrays;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/** Enables each feature once every member supports it. Runs on the leader. */
final class FeatureActivation {
  private static final Logger LOG = Logger.getLogger(FeatureActivation.class);

  private final ReplicatedStore store;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  FeatureActivation(ReplicatedStore store) {
    this.store = store;
  }

  /** Enables {@code BASELINE} last, so that a new cluster has its features once it is ready. */
  void tick(ClusterStatus status) {
    if (inFlight.isDone()) {
      inFlight =
          CompletableFuture.allOf(
              Arrays.stream(Feature.values())
                  .filter(feature -> !store.local().settings().has(feature))
                  .filter(feature -> status.membersWithout(feature).isEmpty())
                  .sorted(Comparator.reverseOrder())
                  .map(this::enable)
                  .toArray(CompletableFuture[]::new));
    }
  }

  private CompletableFuture<?> enable(Feature feature) {
    return store
        .submit(new Command.EnableFeature(feature))
        .thenRun(() -> LOG.infof("Enabled the feature %s, which every member supports", feature));
  }
}
