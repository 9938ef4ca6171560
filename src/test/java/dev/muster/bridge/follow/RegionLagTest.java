package dev.muster.bridge.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.replicated.peer.MemoryPeers;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RegionLagTest extends RegionFixture {
  @Test
  void isUnknownUntilTheSelectedItemsHaveBeenComplete() {
    assertEquals(0, standby.lag.largestSeconds());
    standby.follow(primary, null, "a/");
    assertNull(standby.lagMillis());
    assertEquals(Double.POSITIVE_INFINITY, standby.lag.largestSeconds());
    standby.poll();
    assertEquals(0, standby.lagMillis() / 1_000);
    standby.follow(primary, null, "a/", "b/");
    assertNull(standby.lagMillis());
  }

  @Test
  void survivesALeaderChangeDuringAPartitionWithoutIdleWrites() {
    standby.follow(primary, null);
    standby.poll();
    standby.assertIdle();
    var successor = new RegionLag(standby.store, standby.peers.join("successor"));
    successor.exchange();

    primary.isReachable = false;
    standby.peers.leave();
    standby.lag = successor;
    standby.elect();
    nowMillis += 7_000;
    assertStatus("failed", standby.poll());
    assertEquals(7, standby.lagMillis() / 1_000);

    // After a restart of all nodes, the value that was stored with the failure remains.
    standby.lag = new RegionLag(standby.store, new MemoryPeers("restarted"));
    nowMillis += 10_000;
    assertEquals(18, standby.lagMillis() / 1_000);
  }

  /** Checks the guarantee on a node that is not the leader, through partitions and restarts. */
  @Test
  void everyChangeOlderThanTheLagIsPublished() {
    var random = new Random(1);
    standby.follow(primary, null);
    standby.poll();
    var other = new RegionLag(standby.store, standby.peers.join("other"));
    List<Long> acknowledgedMillis = new ArrayList<>();
    int behind = 0;
    for (int step = 0; step < 400; step++) {
      nowMillis += random.nextInt(3_000);
      switch (random.nextInt(10)) {
        case 0, 1 -> {
          acknowledgedMillis.add(nowMillis);
          primary.publish("count", Integer.toString(acknowledgedMillis.size()));
        }
        case 2 -> primary.isReachable = random.nextBoolean();
        case 3 -> {
          standby.lag = new RegionLag(standby.store, standby.peers);
          standby.elect();
        }
        case 4, 5 -> List.of(other, standby.lag).forEach(RegionLag::exchange);
        default -> standby.poll();
      }
      int published =
          standby.node("count") == null ? 0 : Integer.parseInt(standby.contents("count"));
      if (published < acknowledgedMillis.size()) {
        behind++;
        for (RegionLag node : List.of(other, standby.lag)) {
          long lagMillis = node.millis(standby.store.local(), standby.bridge());
          assertTrue(nowMillis - acknowledgedMillis.get(published) <= lagMillis, "step " + step);
        }
      }
    }
    assertTrue(behind > 100, "The standby must often be behind");
  }
}
