package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.transport.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the loss of nodes costs in TLS connections and in time, on a simulated clock. */
class ReconnectTest {
  private static void forEachSeed(int nodes, long leaseMillis, Consumer<ModelClient> scenario) {
    for (int seed = 0; seed < Integer.getInteger("seeds", 50); seed++) {
      ModelClient client = new ModelClient(seed, nodes, leaseMillis);
      assertEquals(0, client.newConnections());
      assertDoesNotThrow(() -> scenario.accept(client), "seed " + seed);
    }
  }

  private static void assertAtMost(long max, long actual) {
    assertTrue(actual <= max, actual + " exceeds " + max);
  }

  @Test
  void aKilledNodeCostsTwoConnections() {
    forEachSeed(
        3,
        15_000,
        client -> {
          client.polledNode().kill();
          client.timer.advance(200);
          ModelNode next = client.polledNode();
          client.timer.advance(60_000);
          assertSame(next, client.polledNode());
          assertEquals(2, client.newConnections());
          assertAtMost(5_200, client.longestGapMillis());
        });
  }

  @Test
  void aClientThatIsShortOfCpuSpendsItsFirstHandshakeOnItsLease() {
    forEachSeed(
        3,
        15_000,
        client -> {
          client.handshakeCpuMillis = 5_000;
          client.polledNode().kill();
          client.timer.advance(60_000);
          assertAtMost(11_200, client.longestGapMillis());
          assertTrue(client.nodes.stream().anyMatch(ModelNode::hasPoll));
        });
  }

  @Test
  void aRollingRestartCostsTwoConnectionsPerMove() {
    forEachSeed(
        3,
        15_000,
        client -> {
          int moves = 0;
          for (ModelNode node : client.nodes) {
            moves += node.hasPoll() ? 1 : 0;
            node.drain();
            client.timer.advance(200);
            assertNotSame(node, client.polledNode());
            node.kill();
            client.timer.advance(client.random.nextLong(1_000, 15_000));
            node.start();
          }
          assertAtMost(2L * moves, client.newConnections());
          assertAtMost(5_200, client.longestGapMillis());
        });
  }

  @ParameterizedTest
  @ValueSource(longs = {2_000, 5_000, 15_000, 60_000})
  void leavesAFrozenNodeWellWithinTheLease(long leaseMillis) {
    forEachSeed(
        3,
        leaseMillis,
        client -> {
          ModelNode frozen = client.polledNode();
          frozen.freeze(600_000);
          client.timer.advance(leaseMillis);
          assertNotSame(frozen, client.polledNode());
          assertAtMost(leaseMillis * 2 / 3 + 200, client.longestGapMillis());
          assertEquals(2, client.newConnections());
        });
  }

  @Test
  void aPauseOfTheLeaderCostsAtMostFourConnections() {
    forEachSeed(
        3,
        15_000,
        client -> {
          client.nodes.get(0).freeze(8_000);
          client.nodes.forEach(node -> node.responseMillis = 3_000);
          client.timer.advance(3_000);
          client.nodes.forEach(node -> node.responseMillis = 5);
          client.timer.advance(60_000);
          assertAtMost(4, client.newConnections());
          assertAtMost(11_000, client.longestGapMillis());
        });
  }

  @Test
  void slowResponsesCostOneConnectionToEachOtherNode() {
    forEachSeed(
        3,
        15_000,
        client -> {
          client.nodes.forEach(node -> node.responseMillis = 4_000);
          client.timer.advance(120_000);
          assertAtMost(2, client.newConnections());
          assertAtMost(9_000, client.longestGapMillis());
        });
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "3, 0", "1, 5", "3, 5"})
  void keepsItsPlaceInALongQueueOfHandshakes(int nodes, int reads) {
    forEachSeed(
        nodes,
        15_000,
        client -> {
          long queueMillis = client.random.nextLong(15_000, 40_000);
          client.nodes.forEach(ModelNode::kill);
          for (int i = 0; i < reads; i++) {
            client.read();
          }
          client.timer.advance(client.random.nextLong(1_000, 20_000));
          client.nodes.forEach(node -> node.handshakeMillis = queueMillis);
          client.nodes.forEach(ModelNode::start);
          long upMillis = client.timer.nowMillis();

          client.timer.advance(5_100 + queueMillis);
          assertTrue(client.renewedMillis > upMillis, "the first connection carries the heartbeat");
          client.timer.advance(16_100);
          assertAtMost(5_100, client.timer.nowMillis() - client.renewedMillis);
          assertTrue(
              client.polledMillis > upMillis || client.nodes.stream().anyMatch(ModelNode::hasPoll));
          client.timer.advance(queueMillis);
          assertTrue(
              client.timer.nowMillis() - client.polledMillis <= 16_100
                  || client.nodes.stream().anyMatch(ModelNode::hasPoll),
              "short polls stand in for a long poll that cannot connect");
          client.nodes.forEach(node -> node.handshakeMillis = 20);
          client.timer.advance(16_100);
          assertTrue(client.nodes.stream().anyMatch(ModelNode::hasPoll));
          // Concurrent reads take the first connection in turns, and the others each try a new one.
          int forReads = reads * (reads + 1) / 2;
          assertAtMost(
              (client.timer.nowMillis() - upMillis) / 3_000 + forReads, client.newConnections());
        });
  }

  @Test
  void aGrowingOverloadCostsFewConnections() {
    forEachSeed(
        3,
        15_000,
        client -> {
          for (long millis : new long[] {1_500, 3_000, 6_500, 5}) {
            client.nodes.forEach(node -> node.responseMillis = millis);
            client.timer.advance(15_000);
          }
          assertAtMost(5, client.newConnections());
        });
  }

  @Test
  void leavesASlowNodeThatFreezesWithinTheLease() {
    forEachSeed(
        3,
        15_000,
        client -> {
          client.polledNode().responseMillis = 2_000;
          client.timer.advance(8_000);
          client.polledNode().freeze(600_000);
          client.timer.advance(60_000);
          assertAtMost(13_000, client.longestGapMillis());
        });
  }

  @Test
  void theWatchesOfAStartShareTheFirstPoll() {
    ManualTimer timer = new ManualTimer();
    List<Integer> sizes = new ArrayList<>();
    SharedLongPoll poll = recordingPoll(timer, sizes);
    for (String path : List.of("a", "b")) {
      poll.add(new CombinedPoll.Part(Call.poll(path, 1, 30), null));
      timer.advance(SharedLongPoll.GATHER_MILLIS / 2);
    }
    assertEquals(List.of(2), sizes);
  }

  @ParameterizedTest
  @CsvSource({"3000, 2", "60000, 1"})
  void theFirstPollWaitsForASlowReadButNotForever(long readMillis, int watches) {
    ManualTimer timer = new ManualTimer();
    List<Integer> sizes = new ArrayList<>();
    SharedLongPoll poll = recordingPoll(timer, sizes);
    var read = new CombinedPoll.Part(Call.get("b"), null);
    read.response.thenRun(() -> poll.add(new CombinedPoll.Part(Call.poll("b", 1, 30), null)));
    timer.after(readMillis, () -> read.response.complete(null));

    poll.add(new CombinedPoll.Part(Call.poll("a", 1, 30), null));
    poll.awaitRead(read);
    timer.advance(SharedLongPoll.READS_MILLIS_MAX + SharedLongPoll.GATHER_MILLIS);

    assertEquals(List.of(watches), sizes);
  }

  private static SharedLongPoll recordingPoll(ManualTimer timer, List<Integer> sizes) {
    return new SharedLongPoll(
        timer,
        true,
        parts -> {
          sizes.add(parts.size());
          return new CompletableFuture<>();
        });
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 15000, 13600", "3, 0, 15000, 13600", "3, 1, 15000, 13600", "1, 0, 3000, 2100"})
  void attemptsThatWereLostInTheNetworkDoNotCostALease(
      int nodes, int refusing, long leaseMillis, long outageMillis) {
    forEachSeed(
        nodes,
        leaseMillis,
        client -> {
          client.nodes.forEach(ModelNode::kill);
          client.nodes.forEach(node -> node.handshakeMillis = 600_000);
          client.nodes.stream().skip(refusing).forEach(ModelNode::start);
          client.timer.advance(client.renewedMillis + outageMillis - client.timer.nowMillis());
          client.nodes.forEach(node -> node.handshakeMillis = 20);
          client.timer.advance(10_000);
          assertAtMost(leaseMillis, client.longestGapMillis());
        });
  }

  @Test
  void leavesAStoppingNodeAgainAfterItHasWonARace() {
    forEachSeed(
        2,
        15_000,
        client -> {
          ModelNode stopping = client.polledNode();
          client.nodes.forEach(node -> node.handshakeMillis = node == stopping ? 20 : 3_000);
          stopping.drain();
          client.timer.advance(2_000);
          client.nodes.forEach(node -> node.handshakeMillis = 20);
          client.timer.advance(40_000);
          assertNotSame(stopping, client.polledNode());
        });
  }

  @Test
  void backoffDoesNotCostALease() {
    forEachSeed(
        3,
        15_000,
        client -> {
          client.nodes.forEach(ModelNode::kill);
          client.timer.advance(client.renewedMillis + 14_700 - client.timer.nowMillis());
          client.nodes.get(1).start();
          client.timer.advance(1_000);
          assertAtMost(15_000, client.longestGapMillis());
          assertSame(client.nodes.get(1), client.polledNode());
        });
  }

  @Test
  void watchesShareOneBackoffDuringAnOutage() {
    forEachSeed(
        1,
        15_000,
        client -> {
          client.nodes.get(0).kill();
          for (int i = 0; i < 20; i++) {
            client.read();
          }
          client.timer.advance(60_000);
          assertAtMost(50, client.readMillis.size());
        });
  }

  @Test
  void aLoadBalancerGetsASecondAttemptWhileTheFirstHangs() {
    forEachSeed(
        1,
        15_000,
        client -> {
          ModelNode balancer = client.nodes.get(0);
          balancer.kill();
          balancer.handshakeMillis = 600_000;
          balancer.start();
          client.timer.advance(1_000);
          balancer.handshakeMillis = 20;
          client.timer.advance(15_000);
          assertAtMost(9_000, client.longestGapMillis());
          assertAtMost(4, client.newConnections());
        });
  }
}
