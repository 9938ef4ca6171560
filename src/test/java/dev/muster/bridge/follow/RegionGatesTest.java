package dev.muster.bridge.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.concurrent.Threads;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.ChangeReviews;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower's own reviews, canaries, freezes and rollbacks. */
class RegionGatesTest extends RegionFixture {
  private static final PlannedRollout CANARY = new PlannedRollout("10:1h,100", null, null, null);
  private static final ChangeRequests.Actor REVIEWER = new ChangeRequests.Actor("bob", any -> {});

  private final ChangeRequests requests = new ChangeRequests(standby.store, standby.secrets);
  private final RolloutWriter rollouts = new RolloutWriter(standby.store, standby.secrets);

  @BeforeEach
  void follow() {
    primary.publish("a", "1", "b", "1");
    standby.follow(primary, null);
    assertStatus("synced", standby.poll());
  }

  @Test
  void aReviewedSecretKeepsItsApprovalsUnderANewLeader() {
    standby.setRule(1);
    primary.publish("a", "2", "secret", "2");
    assertEquals(1, assertStatus("in-review", standby.poll()).request());
    standby.assertIdle();
    approveAndPublish(1);
    assertStatus("synced", standby.poll());
    assertEquals("2 2", standby.contents("a", "secret"));
  }

  @Test
  void aLaterChangeRevisesTheRequestAndARevertWithdrawsIt() {
    standby.setRule(1);
    primary.publish("a", "2");
    standby.poll();
    primary.publish("a", "3");
    standby.poll();
    assertEquals(2, request(1).version());
    primary.publish("a", "1");
    assertStatus("synced", standby.poll());
    assertEquals("withdrawn", request(1).state());
  }

  @Test
  void aRejectedChangeWaitsUntilOneOfItsItemsChanges() {
    standby.setRule(1);
    primary.publish("a", "2", "b", "2");
    standby.poll();
    done(new ChangeReviews(requests).reject(NS, 1, 1, REVIEWER, "no"));
    assertEquals(1, assertStatus("rejected", standby.poll(), "a", "b").request());
    standby.assertIdle();

    primary.publish("c", "1");
    assertStatus("in-review", standby.poll(), "a", "b");
    approveAndPublish(2);
    assertStatus("rejected", standby.poll(), "a", "b");
    assertEquals("1 1 1", standby.contents("a", "b", "c"));

    primary.publish("a", "3");
    assertStatus("in-review", standby.poll());
    approveAndPublish(3);
    assertStatus("synced", standby.poll());
    assertEquals("3 2", standby.contents("a", "b"));
  }

  @Test
  void theLagGrowsDuringAReviewAndShrinksWithEachPublishedRequest() {
    standby.setRule(1);
    primary.publish("a", "2");
    nowMillis += 10_000;
    standby.poll();
    nowMillis += 20_000;
    standby.poll();
    assertEquals(30, standby.lagMillis() / 1_000);

    nowMillis += 5_000;
    approveAndPublish(1);
    primary.publish("a", "3");
    assertStatus("in-review", standby.poll());
    assertEquals(5, standby.lagMillis() / 1_000);
  }

  @Test
  void theFirstCopyIntoAnEmptyNamespaceTakesNoCanary() {
    Region fresh = new Region("c", 0);
    fresh.follow(primary, CANARY);
    assertStatus("synced", fresh.poll());
    assertEquals("1 1", fresh.contents("a", "b"));

    primary.publish("a", "2");
    assertStatus("rolling-out", fresh.poll());
  }

  @Test
  void aTeamsChangeMustBeTriedBeforeItOvertakesASharedOne() {
    primary.publish("application.yml", "a: 1", "till.yml", "b: 1");
    standby.poll();
    standby.follow(primary, CANARY);
    primary.publish("application.yml", "a: 2");
    standby.poll();
    primary.publish("till.yml", "b: 2");
    assertStatus("rolling-out", standby.poll());
    State state = standby.store.local();
    assertEquals(
        List.of(Map.of(), Map.of("till", "application.yml")),
        ChangeRollout.list(state, NS).stream()
            .map(each -> new Overtaking(state, each).overtaken(state))
            .toList());
  }

  @Test
  void independentChangesAreInTheirCanariesAtTheSameTime() {
    standby.follow(primary, CANARY);
    primary.publish("a", "2", "b", null);
    assertStatus("rolling-out", standby.poll());
    primary.publish("c", "1");
    assertEquals(3, assertStatus("rolling-out", standby.poll()).pending());
    assertEquals(2, ChangeRollout.list(standby.store.local(), NS).size());
    standby.assertIdle();

    promote();
    assertEquals(1, assertStatus("rolling-out", standby.poll()).request());
    assertEquals("1 1 1", standby.contents("a", "b", "c"));
    primary.publish("c", "2");
    standby.poll();
    promote();
    primary.rollBack("c");
    standby.poll();
    assertEquals("1 1 1", standby.contents("a", "b", "c"), "a revert waits for no other canary");

    primary.publish("a", "3");
    standby.poll();
    assertEquals(List.of("a", "b"), rollout().itemNames());
    promote();
    assertStatus("synced", standby.poll());
    assertEquals("3 -", standby.contents("a", "b"));
  }

  @Test
  void aRevertEndsTheCanaryAndNeedsNoneOfItsOwn() {
    standby.follow(primary, CANARY);
    primary.publish("a", "2");
    standby.poll();
    primary.rollBack("a");
    assertStatus("synced", standby.poll());
    assertEquals(List.of(), ChangeRollout.list(standby.store.local(), NS));

    primary.publish("a", "3");
    standby.poll();
    promote();
    standby.poll();
    primary.rollBack("a");
    assertStatus("synced", standby.poll());
    assertEquals("1", standby.contents("a"));
  }

  @Test
  void aHaltedCanaryIsNotRetriedWithAnUnrelatedChange() {
    standby.follow(primary, CANARY);
    primary.publish("a", "2", "b", "2");
    standby.poll();
    setStatus(RolloutStatus.HALTED);
    assertTrue(assertStatus("halted", standby.poll(), "a", "b").needsAttention());
    standby.assertIdle();

    primary.publish("c", "1");
    assertStatus("rolling-out", standby.poll(), "a", "b");
    assertEquals(List.of("c"), rollout().itemNames());
    promote();
    assertStatus("halted", standby.poll(), "a", "b");

    primary.publish("b", "3");
    assertStatus("rolling-out", standby.poll());
    assertEquals(List.of("a", "b"), rollout().itemNames());
  }

  @Test
  void aHaltedCanaryCanBeResumedAbortedOrForced() {
    standby.follow(primary, CANARY);
    primary.publish("a", "2");
    standby.poll();
    setStatus(RolloutStatus.HALTED);
    standby.poll();
    setStatus(RolloutStatus.RUNNING);
    assertStatus("rolling-out", standby.poll());
    done(rollouts.abort(NS, "a", Publication.ANONYMOUS, NONE));
    assertStatus("halted", standby.poll(), "a");
    standby.assertIdle();

    assertEquals(2, assertStatus("rolling-out", standby.force()).request());
    setStatus(RolloutStatus.HALTED);
    assertEquals(3, assertStatus("rolling-out", standby.force()).request());
  }

  @Test
  void aRollbackStaysUntilOneOfItsItemsChanges() {
    primary.publish("a", "2", "new", "2");
    standby.poll();
    standby.rollBack("a");
    assertStatus("halted", standby.poll(), "a", "new");
    primary.publish("b", "2");
    assertStatus("halted", standby.poll(), "a", "new");
    assertEquals("1 2 -", standby.contents("a", "b", "new"));
    standby.assertIdle();

    standby.setRule(1);
    primary.publish("new", "3");
    assertStatus("in-review", standby.poll());
    standby.assertIdle();
    approveAndPublish(1);
    assertStatus("synced", standby.poll());
    assertEquals("2 3", standby.contents("a", "new"));
  }

  @Test
  void theLeaderNoticesARollbackBeforeTheNextInterval() {
    primary.publish("a", "2");
    List<Change> election =
        List.of(
            new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
            new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())));
    var elected =
        (Reply.Done) standby.store.submit(new Command.Transact(List.of(), election)).join();
    var leader =
        FollowJob.runner(
            standby.store,
            standby.secrets,
            (state, bridge) -> new Keys(primary, List.of()),
            standby.lag,
            Threads.perTask("follow"));
    leader.begin(new LeaderTerm(elected.revision()));
    leader.tick(0);
    Await.until("the change arrives", () -> standby.contents("a").equals("2"));
    standby.rollBack("a");
    Await.until(
        "the status shows the rollback",
        () -> {
          leader.tick(0);
          return FollowedServers.status(standby.store.local(), standby.bridge()).needsAttention();
        });
  }

  @Test
  void aRolledBackDeletionStaysUntilTheItemReturns() {
    primary.publish("a", "2", "b", null);
    standby.poll();
    standby.poll();
    standby.rollBack("a");
    assertStatus("halted", standby.poll(), "a", "b");
    primary.publish("b", "3");
    assertStatus("synced", standby.poll());
    assertEquals("2 3", standby.contents("a", "b"));
  }

  @Test
  void onlyAChangeToTheItemThatFailedReleasesAHaltedCanary() {
    standby.follow(primary, CANARY);
    primary.publish("a", "2", "b", "2");
    standby.poll();
    var deliveries =
        new DeliveryRecorder(
            standby.store,
            "here",
            () -> nowMillis,
            (task, delay) -> task.run(),
            () -> {},
            DeliveryRecorder.FailureHandler.NONE);
    done(deliveries.recordReport(NS, "a", "victim", rollout().first().revision(), "cannot start"));
    setStatus(RolloutStatus.HALTED);
    primary.publish("b", "3");
    assertStatus("halted", standby.poll(), "a", "b");
    done(rollouts.abort(NS, "a", Publication.ANONYMOUS, NONE));
    assertStatus("halted", standby.poll(), "a", "b");
    primary.publish("a", "3");
    assertStatus("rolling-out", standby.poll());
  }

  @Test
  void anApplicationNeverGetsAMixOfAStoppedChangeAndALaterOne() {
    primary.publish("application.properties", "x=1", "cart.properties", "y=1");
    standby.poll();
    primary.publish("application.properties", "x=2");
    standby.poll();
    standby.rollBack("application.properties");
    primary.publish("cart.properties", "y=2");
    assertStatus("blocked", standby.poll(), "application.properties", "cart.properties");
    assertEquals("y=1", standby.contents("cart.properties"));
  }

  @Test
  void aFreezeBlocksTheCanary() {
    standby.follow(primary, CANARY);
    standby.setRule(0, new ChangeRule.Freeze(0, Long.MAX_VALUE / 2, "sale"));
    primary.publish("a", "2");
    assertTrue(assertStatus("blocked", standby.poll()).error().contains("sale"));
    assertEquals("open", request(1).state(), "an administrator can force it");
    standby.setRule(0);
    assertStatus("rolling-out", standby.poll());
  }

  private ChangeRequest request(long number) {
    return ChangeRequest.find(standby.store.local(), NS, number);
  }

  private void approveAndPublish(long number) {
    done(new ChangeReviews(requests).approve(NS, number, request(number).version(), REVIEWER, ""));
    done(requests.publish(NS, number, REVIEWER, null));
  }

  private ChangeRollout rollout() {
    return Collections.max(
        ChangeRollout.list(standby.store.local(), NS),
        Comparator.comparingLong(rollout -> rollout.first().request()));
  }

  private void promote() {
    String item = rollout().first().item();
    done(rollouts.promote(NS, item, Publication.ANONYMOUS, NONE, (state, rollout) -> true));
  }

  private void setStatus(RolloutStatus status) {
    done(
        rollouts.updatePlan(
            NS, rollout().first().item(), plan -> plan.withStatus(status, ""), NONE));
  }
}
