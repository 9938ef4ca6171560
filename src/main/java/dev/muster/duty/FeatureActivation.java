package dev.muster.duty;

import dev.muster.core.Command;
import dev.muster.core.Feature;
import dev.muster.ledger.ClusterStatus;
import dev.muster.ledger.Ledger;
import java.util.Arrays;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;

/** Enables each feature once every member supports it. Runs on the leader. */
final class FeatureActivation {
  private static final Logger LOG = Logger.getLogger(FeatureActivation.class);

  private final Ledger ledger;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  FeatureActivation(Ledger ledger) {
    this.ledger = ledger;
  }

  /** Enables {@code BASELINE} last, so that a new cluster has its features once it is ready. */
  void tick(ClusterStatus status) {
    if (inFlight.isDone()) {
      inFlight =
          CompletableFuture.allOf(
              Arrays.stream(Feature.values())
                  .filter(feature -> !ledger.local().settings().has(feature))
                  .filter(feature -> status.membersWithout(feature).isEmpty())
                  .sorted(Comparator.reverseOrder())
                  .map(this::enable)
                  .toArray(CompletableFuture[]::new));
    }
  }

  private CompletableFuture<?> enable(Feature feature) {
    return ledger
        .submit(new Command.EnableFeature(feature))
        .thenRun(() -> LOG.infof("Enabled the feature %s, which every member supports", feature));
  }
}
