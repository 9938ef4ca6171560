package dev.muster.config.review;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.Act;
import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.Quota;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRequests.Actor;
import dev.muster.config.review.ChangeRequests.Proposal;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.Pace;
import dev.muster.config.rollout.RolloutProgress;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.RolloutWriter;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.Precondition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests rollouts that a change request starts. Only the approved plan runs without new review. */
class RequestedRolloutsTest {
  private static final Precondition NONE = new Precondition.None();
  private static final Publication ANN = new Publication("ann", "more");
  private static final long MINUTE = TimeUnit.MINUTES.toMillis(1);

  private long clockMillis = 1_000_000;
  private final LocalStore store = new LocalStore(() -> clockMillis, Runnable::run);
  private final ItemWriter configs = new ItemWriter(store);
  private final RolloutWriter rollouts = new RolloutWriter(store);
  private final ChangeRequests requests = new ChangeRequests(store);
  private final RolloutProgress progress =
      new RolloutProgress(store, new RegisteredInstances(), () -> clockMillis, any -> {});

  @BeforeEach
  void demandApproval() {
    demand(0);
    configs.put("n", "x", "text/plain", Bytes.utf8("1"), ANN, NONE).join();
    demand(1);
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
    progress.begin(new LeaderTerm(((Reply.Done) store.submit(claim).join()).revision()));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void demand(int approvals) {
    ChangeRule.Update rule = new ChangeRule.Update(approvals, List.of());
    new Namespaces(store)
        .put(
            "n",
            new Namespaces.Wish("", Retention.Update.NONE, null, Quota.Wish.NONE, rule, null),
            NONE)
        .join();
  }

  private Outcome make(String item, MetadataChange metadata) {
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("5:10m,25:1h,100"), Selector.all(), 0);
    Content content = new Content("text/plain", Bytes.utf8("2"));
    Proposal wish = new Proposal(item, content, metadata, null, plan);
    return requests.create("n", List.of(wish), "ann", ANN).join();
  }

  private void begin() {
    Outcome made = make("x", MetadataChange.NONE);
    long number = assertInstanceOf(Outcome.Requested.class, made, made::toString).number();
    assertRefused(ErrorCode.REVIEW_NEEDED, publish(number));
    new ChangeReviews(requests).approve("n", number, 1, new Actor("bob", any -> {}), "").join();
    assertInstanceOf(Outcome.Requested.class, publish(number));
  }

  private Outcome publish(long number) {
    return requests.publish("n", number, new Actor("ann", any -> {}), null).join();
  }

  private void pass(long millis) {
    clockMillis += millis;
    progress.tick(0);
    progress.tick(0);
  }

  private RolloutPlan plan() {
    Rollout rollout = Rollouts.find(store.local(), "n", "x");
    assertNotNull(rollout);
    return rollout.plan();
  }

  private Outcome change(Pace pace) {
    return rollouts.change("n", "x", plan -> plan.at(pace, ""), NONE).join();
  }

  private static void assertRefused(ErrorCode reason, Outcome outcome) {
    Outcome.Refused refused = assertInstanceOf(Outcome.Refused.class, outcome, outcome::toString);
    assertEquals(reason, refused.code(), refused::detail);
  }

  @Test
  void allStepsAreApprovedUpToThePublication() {
    begin();
    assertEquals(5, plan().audience().percent());
    assertEquals(1, Releases.page(store.local(), "n", "x", 9, 9).entries().size());
    pass(10 * MINUTE);
    assertEquals(25, plan().audience().percent());
    pass(60 * MINUTE);
    assertNull(Rollouts.find(store.local(), "n", "x"));
    Releases.Release release = Releases.page(store.local(), "n", "x", 9, 9).entries().get(0);
    assertEquals("2", release.held().data().utf8());
    assertEquals(new Publication("ann", "more\nchange request 1"), release.publication());
  }

  @Test
  void itIsPausedHaltedAndResumedWithoutAnotherApproval() {
    begin();
    for (Pace pace : List.of(Pace.PAUSED, Pace.RUNNING, Pace.HALTED, Pace.RUNNING)) {
      assertInstanceOf(Outcome.Written.class, change(pace), pace::text);
    }
    pass(10 * MINUTE);
    assertEquals(25, plan().audience().percent());
  }

  @Test
  void whatNobodyHasApprovedIsRefused() {
    begin();
    assertRefused(
        ErrorCode.REVIEW_NEEDED,
        rollouts.change("n", "x", plan -> plan.with(plan.audience().with(50)), NONE).join());
    assertRefused(ErrorCode.REVIEW_NEEDED, rollouts.promote("n", "x", ANN, NONE).join());
    assertEquals(5, plan().audience().percent());
  }

  @Test
  void itPausesWhereMoreApprovalsAreDemandedSince() {
    begin();
    demand(2);
    pass(10 * MINUTE);
    assertEquals(Pace.PAUSED, plan().pace());
    assertTrue(plan().why().contains("need 2 approvals"), plan()::why);
    assertRefused(ErrorCode.REVIEW_NEEDED, change(Pace.RUNNING));
  }

  @Test
  void rebasedItDescribesTheItemAsItIs() {
    long number = ((Outcome.Requested) make("x", MetadataChange.NONE)).number();
    demand(0);
    MetadataChange owner = new MetadataChange("team-web", null, null, null);
    configs.put("n", "x", new Content("text/plain", Bytes.utf8("1")), owner, ANN, NONE).join();
    Actor ann = new Actor("ann", any -> {});
    requests.rebase("n", number, ann).join();
    assertInstanceOf(Outcome.Requested.class, publish(number));
    rollouts.promote("n", "x", ANN, NONE).join();
    assertEquals(
        "team-web", ItemMetadata.of(Configs.find(store.local(), "n", "x").attributes()).owner());
  }

  @Test
  void itIsNotForced() {
    long number = ((Outcome.Requested) make("x", MetadataChange.NONE)).number();
    Act act = new Act("change-request.force-publish", "x", "ann", "", "", Map.of());
    assertRefused(
        ErrorCode.INAPPLICABLE_CHANGE,
        requests.publish("n", number, new Actor("ann", any -> {}), act).join());
  }

  /** Without a rule the plan can be changed directly, which discards its approvals. */
  @Test
  void anApprovalIsLostWithThePlanThatItWasOf() {
    begin();
    demand(0);
    rollouts.change("n", "x", plan -> plan.with(plan.audience().with(10)), NONE).join();
    demand(1);
    pass(10 * MINUTE);
    assertEquals(Pace.PAUSED, plan().pace());
  }

  @Test
  void onlyAContentOfAnItemThatIsThereIsRolledOut() {
    assertRefused(ErrorCode.UNKNOWN_ITEM, make("new", MetadataChange.NONE));
    assertRefused(
        ErrorCode.INAPPLICABLE_CHANGE, make("x", new MetadataChange("team-web", null, null, null)));
  }
}
