package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.store.core.Feature;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The steps that the tests of a rolling upgrade from the last release share. */
final class RollingUpgrade {
  private static final Set<Feature> ALL_FEATURES = EnumSet.allOf(Feature.class);
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));

  private RollingUpgrade() {}

  /** Starts every node with the last release, and waits until its features are enabled. */
  static void startRelease(MusterCluster cluster) {
    cluster.nodes().forEach(node -> node.build(jar("muster.release.jar")));
    cluster.start();
    awaitFeatures(cluster, Feature.RELEASED);
  }

  /** Returns the build of a release that a system property names. */
  static Path jar(String property) {
    String path = System.getProperty(property);
    assertNotNull(path, property + " is not set. Run this test through its stage in .ci.");
    return Path.of(path);
  }

  /** Puts the leader second, so that its successor is elected by one node of each version. */
  static List<MusterProcess> order(MusterCluster cluster) {
    List<MusterProcess> order = new ArrayList<>(cluster.nodes());
    Collections.swap(order, 1, order.indexOf(cluster.leader()));
    return order;
  }

  /** Makes a node the leader. Repeats the request, because a transfer can time out. */
  static void transferLeadership(MusterCluster cluster, MusterProcess node) {
    Await.until(
        WITHIN,
        () -> node.name() + " leads",
        () -> {
          CLIENT.send(node.uri(), "POST", "/api/v1/cluster/leader?to=" + node.name(), null);
          return cluster.leader().equals(node);
        });
  }

  /**
   * Waits until an upgraded node knows which nodes are still to come. Checks that newer features,
   * if any, are enabled only after the last one.
   */
  static void awaitUpgraded(MusterCluster cluster, List<MusterProcess> order, MusterProcess node)
      throws IOException {
    List<String> old =
        order.stream().skip(order.indexOf(node) + 1).map(MusterProcess::name).sorted().toList();
    List<String> blocking = Feature.RELEASED.equals(ALL_FEATURES) ? List.of() : old;
    Await.until(
        WITHIN, () -> "the upgrade waits for " + blocking, () -> waitsFor(node).equals(blocking));
    if (old.isEmpty()) {
      awaitFeatures(cluster, ALL_FEATURES);
      return;
    }
    for (URI each : cluster.uris()) {
      assertEquals(
          Feature.RELEASED.size(),
          featureCount(each),
          "the features while " + old + " are not upgraded");
    }
  }

  static void awaitFeatures(MusterCluster cluster, Set<Feature> features) {
    int count = features.size();
    for (URI each : cluster.uris()) {
      Await.until(
          WITHIN, () -> each + " has " + count + " features", () -> featureCount(each) >= count);
    }
  }

  /** Returns 0 if the node refuses the request, as it does until it knows the first token. */
  private static int featureCount(URI node) throws IOException {
    return CLIENT.get(node, "/api/v1/cluster/settings").json().path("features").size();
  }

  private static List<String> waitsFor(MusterProcess node) throws IOException {
    JsonNode status = CLIENT.get(node.uri(), "/api/v1/cluster").expect(200).json();
    return status.path("upgradeWaitsFor").valueStream().map(JsonNode::asText).toList();
  }
}
