package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditedOperation;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangeRequests.Actor;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.supervision.controller.CanaryProgress;
import dev.muster.supervision.controller.RolloutProgress;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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
  private long termMillis;
  private Selector where = Selector.all();
  private final LocalStore store = new LocalStore(() -> clockMillis, Runnable::run);
  private final DirectChanges configs = new DirectChanges(store);
  private final RolloutWriter rollouts = new RolloutWriter(store);
  private final ChangeRequests requests = new ChangeRequests(store);
  private final RolloutProgress progress =
      new RolloutProgress(store, new RegisteredInstances(), () -> clockMillis, any -> {});

  @BeforeEach
  void requireApproval() {
    requireApprovals(0);
    configs.put("n", "x", "text/plain", Bytes.utf8("1"), ANN, NONE).join();
    requireApprovals(1);
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
    progress.begin(new LeaderTerm(((Reply.Done) store.submit(claim).join()).revision()));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void requireApprovals(int approvals) {
    ChangeRule.Update rule = new ChangeRule.Update(approvals, List.of());
    new Namespaces(store)
        .put(
            "n",
            new Namespaces.NamespaceUpdate(
                "", Retention.Update.NONE, null, NamespaceQuota.Update.NONE, rule, null),
            NONE)
        .join();
  }

  private WriteResult createRequest(String item, MetadataChange metadata) {
    RolloutPlan plan = RolloutPlan.of(RolloutSteps.parse("5:10m,25:1h,100"), where, 0);
    Content content = new Content("text/plain", Bytes.utf8("2"));
    Proposal proposal = new Proposal(item, content, metadata, null, plan);
    return requests.create("n", List.of(proposal), "ann", ANN).join();
  }

  private void startApprovedRollout() {
    WriteResult created = createRequest("x", MetadataChange.NONE);
    long number =
        assertInstanceOf(WriteResult.RequestUpdated.class, created, created::toString).number();
    assertRejected(ErrorCode.REVIEW_NEEDED, publish(number));
    new ChangeReviews(requests).approve("n", number, 1, new Actor("bob", any -> {}), "").join();
    assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
  }

  private WriteResult publish(long number) {
    return requests.publish("n", number, new Actor("ann", any -> {}), null).join();
  }

  private void advanceTime(long millis) {
    clockMillis += millis;
    termMillis += millis;
    progress.tick(termMillis);
    progress.tick(termMillis);
  }

  private RolloutPlan plan() {
    Rollout rollout = Rollouts.find(store.local(), "n", "x");
    assertNotNull(rollout);
    return rollout.plan();
  }

  private WriteResult setStatus(RolloutStatus status) {
    return rollouts.updatePlan("n", "x", plan -> plan.withStatus(status, ""), NONE).join();
  }

  private static void assertRejected(ErrorCode code, WriteResult result) {
    WriteResult.Rejected rejected =
        assertInstanceOf(WriteResult.Rejected.class, result, result::toString);
    assertEquals(code, rejected.code(), rejected::detail);
  }

  @Test
  void approvalCoversAllStepsAndThePromotion() {
    startApprovedRollout();
    assertEquals(5, plan().audience().percent());
    assertEquals(1, Releases.page(store.local(), "n", "x", 9, 9).entries().size());
    advanceTime(10 * MINUTE);
    assertEquals(25, plan().audience().percent());
    advanceTime(60 * MINUTE);
    assertNull(Rollouts.find(store.local(), "n", "x"));
    Releases.Release release = Releases.page(store.local(), "n", "x", 9, 9).entries().get(0);
    assertEquals("2", release.itemContent().data().utf8());
    assertEquals(new Publication("ann", "more\nchange request 1"), release.publication());
  }

  @Test
  void pausesHaltsAndResumesWithoutNewApproval() {
    startApprovedRollout();
    for (RolloutStatus status :
        List.of(
            RolloutStatus.PAUSED,
            RolloutStatus.RUNNING,
            RolloutStatus.HALTED,
            RolloutStatus.RUNNING)) {
      assertInstanceOf(WriteResult.Written.class, setStatus(status), status::text);
    }
    advanceTime(10 * MINUTE);
    assertEquals(25, plan().audience().percent());
  }

  @Test
  void rejectsUnapprovedChangesToThePlan() {
    startApprovedRollout();
    assertRejected(
        ErrorCode.REVIEW_NEEDED,
        rollouts
            .updatePlan("n", "x", plan -> plan.withAudience(plan.audience().withPercent(50)), NONE)
            .join());
    WriteResult promotion =
        rollouts
            .promote("n", "x", ANN, NONE, CanaryProgress.trialCheck(new RegisteredInstances()))
            .join();
    assertRejected(ErrorCode.REVIEW_NEEDED, promotion);
    assertTrue(((WriteResult.Rejected) promotion).detail().contains("cannot be published early"));
    assertEquals(5, plan().audience().percent());
  }

  @Test
  void waitsWhenRequiredApprovalsAreRaised() {
    startApprovedRollout();
    requireApprovals(2);
    advanceTime(10 * MINUTE);
    assertEquals(5, plan().audience().percent());
    assertTrue(plan().reason().contains("need 2 approvals"), plan()::reason);
    assertRejected(ErrorCode.REVIEW_NEEDED, setStatus(RolloutStatus.RUNNING));
  }

  @Test
  void rebaseAdoptsCurrentMetadata() {
    long number = ((WriteResult.RequestUpdated) createRequest("x", MetadataChange.NONE)).number();
    requireApprovals(0);
    MetadataChange owner = new MetadataChange("team-web", null, null, null);
    configs.put("n", "x", new Content("text/plain", Bytes.utf8("1")), owner, ANN, NONE).join();
    Actor ann = new Actor("ann", any -> {});
    requests.rebase("n", number, ann).join();
    assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
    rollouts
        .promote("n", "x", ANN, NONE, CanaryProgress.trialCheck(new RegisteredInstances()))
        .join();
    assertEquals(
        "team-web", ItemMetadata.of(Configs.find(store.local(), "n", "x").attributes()).owner());
  }

  @Test
  void aForcedPublicationNeedsItsApprovalsAndKeepsItsCanary() {
    long number = ((WriteResult.RequestUpdated) createRequest("x", MetadataChange.NONE)).number();
    AuditedOperation auditEvent =
        new AuditedOperation("change-request.force-publish", "x", "ann", "", "", Map.of());
    Actor ann = new Actor("ann", any -> {});
    assertRejected(ErrorCode.REVIEW_NEEDED, requests.publish("n", number, ann, auditEvent).join());

    new ChangeReviews(requests).approve("n", number, 1, new Actor("bob", any -> {}), "").join();
    requests.publish("n", number, ann, auditEvent).join();
    assertEquals(5, plan().audience().percent());
    assertTrue(plan().isForced());
  }

  /**
   * While no approvals are required, the plan can be changed directly. That discards its approvals.
   */
  @Test
  void changingThePlanDiscardsApprovals() {
    startApprovedRollout();
    requireApprovals(0);
    rollouts
        .updatePlan("n", "x", plan -> plan.withAudience(plan.audience().withPercent(10)), NONE)
        .join();
    requireApprovals(1);
    advanceTime(10 * MINUTE);
    assertTrue(plan().isWaiting());
  }

  @Test
  void aRolloutWithoutVersionSpellingsGetsThemOnlyWithAnotherSelector() {
    Map<String, String> snapshot = Map.of("version", "2.1.0-SNAPSHOT");
    where = Selector.parse("version >= 2.1");
    startApprovedRollout();
    requireApprovals(0);
    var audience = new Audience(5, where.withVersionSpellings(false), new TreeSet<>(), List.of());
    RolloutPlan stored = plan().withAudience(audience);
    List<Change> changes = ChangeRollout.find(store.local(), "n", "x").setPlan(stored);
    store.submit(new Command.Transact(List.of(), changes)).join();

    select("version >= 2.1");
    assertFalse(plan().audience().admits(snapshot));
    select("version >= 2");
    assertTrue(plan().audience().admits(snapshot));
    setStatus(RolloutStatus.PAUSED);
    assertTrue(plan().audience().admits(snapshot));
  }

  @Test
  void aNewRolloutReadsVersionSpellings() {
    where = Selector.parse("version >= 2").withVersionSpellings(false);
    startApprovedRollout();
    assertTrue(plan().audience().admits(Map.of("version", "v2.1.0")));
  }

  private void select(String selector) {
    var audience = new Audience(5, Selector.parse(selector), new TreeSet<>(), List.of());
    rollouts.updatePlan("n", "x", plan -> plan.withAudience(audience), NONE).join();
  }
}
