package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.muster.store.core.Feature;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades one of three nodes straight from the release before the last one. That node refuses the
 * others, and the tests follow the two ways that its message names.
 */
@Tag("upgrade")
class OutdatedPeerIT {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String ITEM = SHOP + "/configs/cart.yaml";
  private static final Duration WITHIN = Duration.ofSeconds(60);

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  private MusterCluster cluster;
  private MusterProcess upgraded;
  private MusterProcess second;
  private MusterProcess third;

  @BeforeEach
  void upgradeOneNode(@TempDir Path data, TestInfo test) throws IOException {
    String name = test.getTestMethod().orElseThrow().getName();
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", "OutdatedPeerIT", name));
    upgraded = cluster.nodes().get(0);
    second = cluster.nodes().get(1);
    third = cluster.nodes().get(2);
    cluster.nodes().forEach(node -> node.build(RollingUpgrade.jar("muster.outdated.jar")));
    cluster.start();
    client.put(upgraded.uri(), SHOP, null).expect(201);
    publish(upgraded, "size: 1");

    upgraded.stop();
    upgraded.build(MusterProcess.jar()).start();
    awaitRefusal(upgraded, second);
    awaitRefusal(upgraded, third);
    publish(second, "size: 2");
    assertFalse(upgraded.isReady());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theVersionsFormNoQuorumUntilAllNodesAreStoppedAndUpgraded() throws IOException {
    third.stop();
    assertNoQuorum(second, upgraded);

    upgraded.stop();
    second.stop();
    cluster.nodes().forEach(node -> node.build(MusterProcess.jar()));
    cluster.start();
    assertUpgradedWith("size: 2");
  }

  @Test
  void theRefusingNodeCanStillGoThroughTheLastRelease() throws IOException {
    int size = 2;
    for (Path jar : List.of(RollingUpgrade.jar("muster.release.jar"), MusterProcess.jar())) {
      for (MusterProcess node : cluster.nodes()) {
        node.stop();
        node.build(jar).start().awaitReady();
        assertEquals("size: " + size, read(node));
        size++;
        publish(node, "size: " + size);
      }
      RollingUpgrade.awaitFeatures(cluster, Feature.RELEASED);
    }
    assertUpgradedWith("size: " + size);
  }

  @Test
  void anUpgradedMajorityLeavesTheOutdatedNodeOut() throws IOException {
    second.stop();
    second.build(MusterProcess.jar()).start().awaitReady();
    awaitRefusal(second, third);
    assertEquals("size: 2", read(upgraded.awaitReady()));
    publish(upgraded, "size: 3");

    // The remaining leader would need the outdated node's acknowledgment, or its vote.
    RollingUpgrade.transferLeadership(cluster, upgraded);
    second.stop();
    assertNoQuorum(upgraded, third);
    assertEquals("size: 2", client.get(third.uri(), ITEM + "?consistency=local").text());

    third.stop();
    third.build(MusterProcess.jar());
    cluster.start();
    assertUpgradedWith("size: 3");
  }

  private static void awaitRefusal(MusterProcess node, MusterProcess peer) {
    String message =
        ("Refusing the member %1$s, which runs a release before %2$s. Either stop all members and"
                + " start them on this release, or upgrade them one at a time to %2$s first.")
            .formatted(peer.name(), Feature.PREVIOUS_RELEASE);
    Await.until(WITHIN, () -> message + node.output(), () -> node.output().contains(message));
  }

  /** Each request waits for a leader, for longer than an election takes. */
  private void assertNoQuorum(MusterProcess... nodes) throws IOException {
    for (int round = 0; round < 2; round++) {
      for (MusterProcess node : nodes) {
        client.put(node.uri(), SHOP + "/configs/other.yaml", "round: " + round).expect(503, 504);
      }
    }
  }

  private void assertUpgradedWith(String content) throws IOException {
    RollingUpgrade.awaitFeatures(cluster, EnumSet.allOf(Feature.class));
    for (MusterProcess node : cluster.nodes()) {
      assertEquals(content, read(node));
    }
    assertEquals(1, cluster.digests().size(), "the replicas differ");
  }

  /** Repeats the write, because an election may be under way. */
  private void publish(MusterProcess node, String content) {
    Await.until(
        WITHIN,
        () -> node.name() + " accepts " + content,
        () -> client.put(node.uri(), ITEM, content).status() < 300);
  }

  private String read(MusterProcess node) throws IOException {
    return client.get(node.uri(), ITEM + "?consistency=linearizable").expect(200).text();
  }
}
