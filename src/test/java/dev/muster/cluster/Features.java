package dev.muster.cluster;

import dev.muster.store.core.Feature;
import java.time.Duration;

/**
 * Separate from {@link MusterCluster}, which other modules compile without the server's classes.
 */
final class Features {
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

  private Features() {}

  /** Waits until the leader has enabled every feature, which it does soon after the first start. */
  static void awaitAll(MusterCluster cluster) {
    Await.until(
        "all features are enabled",
        () ->
            CLIENT
                    .get(cluster.leader().uri(), "/api/v1/cluster/settings")
                    .json()
                    .path("features")
                    .size()
                == Feature.values().length);
  }
}
