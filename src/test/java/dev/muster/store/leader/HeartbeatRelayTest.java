package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Reply;
import dev.muster.store.core.Session;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.peer.PeerRequestException;
import dev.muster.store.replicated.peer.Peers.Topic;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the follower n2 relays renewals of session 1 to the leader n1. */
class HeartbeatRelayTest {
  private static final long TTL = 15_000;

  private final LocalStore log = new LocalStore(() -> 1_000, Runnable::run);
  private final SimulatedLeaderStore n1 = new SimulatedLeaderStore(log, "n1");
  private final SimulatedLeaderStore n2 = new SimulatedLeaderStore(log, "n2");
  private final SessionExpiry expiry = new SessionExpiry(n1);
  private final Network network = new Network();
  private final Queue<Runnable> retries = new ArrayDeque<>();
  private final Queue<Runnable> gatherings = new ArrayDeque<>();
  private long now;
  private final HeartbeatRelay leader =
      new HeartbeatRelay(n1, network, expiry, () -> now, retries::add, gatherings::add);
  private final HeartbeatRelay follower =
      new HeartbeatRelay(
          n2, network, new SessionExpiry(n2), () -> now, retries::add, gatherings::add);

  @BeforeEach
  void start() {
    n2.setLeader("n1", 1);
    n1.openSession(1, TTL);
    leader.start();
    expiry.begin(claim("n1"));
    expiry.tick(0);
  }

  @AfterEach
  void close() {
    log.close();
  }

  @Test
  void acknowledgesOnceTheLeaderHasRecordedTheRenewal() {
    expiry.tick(TTL - 500);
    long revision = log.local().revision();
    CompletableFuture<Void> renewal = renew(1);
    assertFalse(renewal.isDone());
    assertEquals(OptionalLong.of(500), leader.millisLeft(1));

    network.deliver();
    assertAcknowledged(renewal);
    assertEquals(OptionalLong.of(TTL), leader.millisLeft(1));
    assertEquals(OptionalLong.empty(), follower.millisLeft(1));
    assertEquals(revision, log.local().revision());
  }

  @Test
  void waitsForAnExpiryInFlightAndReportsTheSessionGone() {
    n1.delayCommands();
    expiry.tick(TTL + 250);
    expiry.tick(TTL + 500);
    assertEquals(1, n1.closeCommands().size());

    CompletableFuture<Void> renewal = renew(1);
    network.deliver();
    assertFalse(renewal.isDone());
    n1.deliverDelayed();
    retry();
    assertTrue(renewal.isDone() && !renewal.isCompletedExceptionally());
    assertNull(log.local().sessions().get(1L));
  }

  @Test
  void aFollowersOverloadStopsTheLeadersClockForAWhile() {
    follower.reportOverload(Duration.ofSeconds(3));
    network.deliver();
    expiry.tick(3_000);
    assertEquals(OptionalLong.of(TTL), leader.millisLeft(1));
    expiry.tick(8_000);
    assertEquals(OptionalLong.of(TTL - 5_000), leader.millisLeft(1));
    assertEquals(5_000, expiry.silenceClockMillis());
    assertTrue(follower.isOverloaded());
    assertFalse(leader.isOverloaded());
    now += SilenceClock.OVERLOAD_MILLIS;
    assertFalse(follower.isOverloaded());
    retry();
    assertEquals(1, network.batchSizes.size(), "a report is sent once");
    assertTrue(retries.isEmpty());
  }

  @Test
  void anOverloadWithoutItsWaitCountsAsALongOne() {
    send(new byte[Long.BYTES]);
    expiry.tick(11_000);
    assertEquals(1_000, expiry.silenceClockMillis());
  }

  @Test
  void aDeposedLeaderCannotAcknowledge() {
    claim("n3");
    CompletableFuture<Void> renewal = renew(1);
    network.deliver();
    assertFalse(renewal.isDone());
    now += TTL / 3;
    retry();
    assertUnavailable(renewal);
  }

  @Test
  void successorHonorsRenewalsAcknowledgedByPartitionedLeader() {
    renew(1);
    network.deliver();
    log.stall();
    now += HeartbeatRelay.CONFIRMATION_MILLIS - 1;
    CompletableFuture<Void> last = renew(1);
    network.deliver();
    assertAcknowledged(last);
    now++;
    CompletableFuture<Void> tooLate = renew(1);
    network.deliver();
    assertFalse(tooLate.isDone());

    try (var majority = new LocalStore(() -> 1_000, Runnable::run)) {
      var n3 = new SimulatedLeaderStore(majority, "n3");
      var successor = new SessionExpiry(n3);
      n3.openSession(1, TTL);
      successor.begin(new LeaderTerm(1));
      successor.tick(0);
      successor.tick(TTL + 1);
      assertEquals(List.of(), n3.closeCommands());
      successor.tick(TTL + 1 + LeaderTasks.TICK_MILLIS);
      assertEquals(1, n3.closeCommands().size());
    }
  }

  @Test
  void leaderAcknowledgesAtOnceOnlyWhileItIsConfirmed() {
    Session session = log.local().sessions().get(1L);
    renew(1);
    network.deliver();
    expiry.tick(TTL - 500);
    now += HeartbeatRelay.CONFIRMATION_MILLIS - 1;
    assertAcknowledged(leader.renew(session));
    assertEquals(OptionalLong.of(TTL), leader.millisLeft(1));

    now++;
    assertFalse(leader.renew(session).isDone());
  }

  @Test
  void deposedLeaderDoesNotUseItsConfirmation() {
    renew(1);
    network.deliver();
    claim("n3");
    assertFalse(leader.renew(log.local().sessions().get(1L)).isDone());
  }

  @Test
  void aPartitionedFollowerCannotAcknowledge() {
    network.failure = PeerRequestException.Reason.TIMEOUT;
    CompletableFuture<Void> renewal = renew(1);
    now += TTL / 3;
    network.deliver();
    assertUnavailable(renewal);
  }

  @Test
  void waitsThroughAnElection() {
    expiry.end();
    n2.setLeader(null, 2);
    CompletableFuture<Void> renewal = renew(1);
    n2.setLeader("n1", 2);
    retry();
    assertFalse(renewal.isDone(), "the new leader has not claimed its tasks");
    expiry.begin(claim("n1"));
    retry();
    assertAcknowledged(renewal);
  }

  @Test
  void failsImmediatelyAfterLongLeaderlessPeriod() {
    n2.setLeader(null, 2);
    assertFalse(renew(1).isDone());
    now += HeartbeatRelay.LEADERLESS_MILLIS_MAX;
    assertUnavailable(renew(1));
  }

  @Test
  void renewalsThatArriveDuringABatchShareTheNextOnes() {
    List<CompletableFuture<Void>> renewals = new ArrayList<>();
    for (int i = 0; i < HeartbeatRelay.BATCH_MAX + 3; i++) {
      renewals.add(renew(1));
    }
    network.deliver();
    assertEquals(List.of(1, HeartbeatRelay.BATCH_MAX, 2), network.batchSizes);
    renewals.forEach(this::assertAcknowledged);
  }

  @Test
  void aSteadyStreamOfRenewalsIsGatheredIntoFewBatches() {
    renew(1);
    renew(1);
    renew(1);
    network.deliver();
    List<CompletableFuture<Void>> later = List.of(renew(1), renew(1), renew(1));
    retry();
    later.forEach(this::assertAcknowledged);

    retry(); // The stream has ended.
    renew(1);
    assertEquals(List.of(1, 2, 3, 1), network.batchSizes);
  }

  @Test
  void routineRenewalsShareOneBatchAndHoldUpNoOther() {
    Session session = log.local().sessions().get(1L);
    expiry.tick(5_000);
    List<CompletableFuture<Void>> routine =
        List.of(follower.renewRoutinely(session), follower.renewRoutinely(session));
    CompletableFuture<Void> urgent = renew(1);
    network.deliver();
    assertAcknowledged(urgent);

    expiry.tick(6_000);
    gatherings.remove().run();
    assertFalse(routine.get(0).isDone());
    network.deliver();
    routine.forEach(this::assertAcknowledged);
    assertEquals(OptionalLong.of(TTL), leader.millisLeft(1));
    assertEquals(List.of(1, 2), network.batchSizes);
    assertTrue(gatherings.isEmpty());
  }

  @Test
  void aGatheredRenewalFailsInTheUsualTimeWithoutALeader() {
    CompletableFuture<Void> renewal = follower.renewRoutinely(log.local().sessions().get(1L));
    claim("n3");
    now += TTL / 3;
    gatherings.remove().run();
    network.deliver();
    assertUnavailable(renewal);
  }

  @Test
  void neitherAShortLeaseNorTheLeaderGathers() {
    n1.openSession(2, 5_000);
    CompletableFuture<Void> brief = follower.renewRoutinely(log.local().sessions().get(2L));
    network.deliver();
    assertAcknowledged(brief);
    assertAcknowledged(leader.renewRoutinely(log.local().sessions().get(1L)));
  }

  @Test
  void aLeaderWithoutAHandlerAcknowledgesNothing() {
    network.failure = PeerRequestException.Reason.UNSUPPORTED;
    CompletableFuture<Void> renewal = renew(1);
    network.deliver();
    assertFalse(renewal.isDone());
    network.failure = null;
    retry();
    assertAcknowledged(renewal);
  }

  @Test
  void ignoresMalformedMessagesAndUnknownSessions() {
    send(new byte[] {1, 2, 3});
    send(new byte[] {0, 0, 0, 0, 0, 0, 0, 5, 0});
    assertEquals(1, expiry.trackedCount());
  }

  private void send(byte[] request) {
    var unused = network.request("n1", Topic.HEARTBEATS, request, Duration.ofSeconds(30));
    network.deliver();
  }

  private CompletableFuture<Void> renew(long session) {
    return follower.renew(log.local().sessions().get(session));
  }

  private void retry() {
    retries.remove().run();
    network.deliver();
  }

  private LeaderTerm claim(String node) {
    Reply reply = log.submitFromOtherNode(LeaderTerm.claim(log.local(), node, 1, List.of()));
    return new LeaderTerm(((Reply.Done) reply).revision());
  }

  private void assertAcknowledged(CompletableFuture<Void> renewal) {
    assertTrue(renewal.isDone() && !renewal.isCompletedExceptionally(), renewal::toString);
    assertTrue(log.local().sessions().containsKey(1L));
  }

  private static void assertUnavailable(CompletableFuture<Void> renewal) {
    assertInstanceOf(
        UnavailableException.class, renewal.handle((done, failure) -> failure).getNow(null));
  }

  /** Holds requests to n1 until the test delivers them. */
  private static final class Network extends MemoryPeers {
    final List<Integer> batchSizes = new ArrayList<>();
    private final Queue<CompletableFuture<Void>> inFlight = new ArrayDeque<>();

    PeerRequestException.Reason failure;

    Network() {
      super("n1");
    }

    void deliver() {
      while (!inFlight.isEmpty()) {
        inFlight.remove().complete(null);
      }
    }

    @Override
    public CompletableFuture<byte[]> request(
        String node, Topic topic, byte[] request, Duration timeout) {
      batchSizes.add(request.length / Long.BYTES);
      var delivery = new CompletableFuture<Void>();
      inFlight.add(delivery);
      return delivery.thenCompose(delivered ->
          failure == null
              ? super.request(node, topic, request, timeout)
              : CompletableFuture.failedFuture(new PeerRequestException(node, failure)));
    }
  }
}
