package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditOutbox;
import dev.muster.cluster.Await;
import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.SchemaWriter;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.format.selector.Selector;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.CapacityReserve;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RolloutProgressTest {
  private static final Precondition NONE = new Precondition.None();
  private static final long MINUTE = TimeUnit.MINUTES.toMillis(1);

  private long clockMillis = 1_000_000;
  private long termMillis;
  private final LocalStore store = new LocalStore(() -> clockMillis, Runnable::run);
  private final DirectChanges configs = new DirectChanges(store);
  private final RolloutWriter rollouts = new RolloutWriter(store);
  private final DeliveryRecorder deliveries =
      new DeliveryRecorder(
          store,
          "here",
          () -> clockMillis,
          (task, delayMillis) -> task.run(),
          () -> {},
          DeliveryRecorder.FailureHandler.NONE);
  private final List<String> auditEvents = new ArrayList<>();
  private final RolloutProgress progress = progress();
  private final JobRunner outbox =
      new JobRunner(
          store,
          Runnable::run,
          leadership ->
              new AuditOutbox(
                  leadership,
                  attempts -> {
                    attempts.forEach(this::recordEvent);
                    return CompletableFuture.completedFuture(null);
                  }));

  private RolloutProgress progress() {
    return new RolloutProgress(
        store, new RegisteredInstances(), () -> clockMillis, this::recordEvent);
  }

  private void recordEvent(AuditEntry attempt) {
    auditEvents.add(
        "%s %s %s".formatted(attempt.action(), attempt.subject(), attempt.facts().get("percent")));
  }

  @BeforeEach
  void begin() {
    new Namespaces(store).put("n", "", NONE).join();
    publish("1");
    becomeLeader(progress);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void becomeLeader(RolloutProgress leader) {
    Command claim =
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of()))));
    LeaderTerm leaderTerm = new LeaderTerm(((Reply.Done) store.submit(claim).join()).revision());
    leader.begin(leaderTerm);
    outbox.begin(leaderTerm);
  }

  private WriteResult publish(String content) {
    return configs
        .put("n", "x", "application/yaml", Bytes.utf8(content), Publication.ANONYMOUS, NONE)
        .join();
  }

  private void startRollout(String steps, int failuresMax) {
    RolloutSteps parsed = RolloutSteps.parse(steps);
    Audience first =
        new Audience(
            parsed.nextPercentAfter(0), Selector.all(), Collections.emptySortedSet(), List.of());
    Content content = new Content("application/yaml", Bytes.utf8("2"));
    Publication publication = new Publication("ann", "more of it");
    RolloutPlan plan = RolloutPlan.of(first, parsed, failuresMax);
    assertInstanceOf(
        WriteResult.Written.class,
        rollouts.put("n", "x", content, plan, 0, publication, NONE).join());
  }

  private void advanceTime(long millis) {
    clockMillis += millis;
    termMillis += millis;
    progress.tick(termMillis);
    progress.tick(termMillis);
  }

  private Rollout rollout() {
    return Rollouts.find(store.local(), "n", "x");
  }

  private int percent() {
    return rollout().plan().audience().percent();
  }

  private String content() {
    Node item = Configs.find(store.local(), "n", "x");
    assertNotNull(item);
    return item.data().utf8();
  }

  @Test
  void aFailureReportHaltsWithoutATickOrATimer() {
    DeliveryRecorder.Timer frozen =
        (task, delayMillis) -> {
          if (delayMillis == 0) {
            task.run();
          }
        };
    // This node is not the leader, and the leader never ticks.
    var follower =
        new DeliveryRecorder(
            store,
            "there",
            () -> clockMillis,
            frozen,
            () -> {},
            new RolloutUpdates(store, new RegisteredInstances(), this::recordEvent)::haltIfFailed);
    startRollout("5:10m,100", 1);
    long canary = rollout().revision();
    follower.recordReport("n", "x", "a", canary, "tolerated").join();
    assertFalse(rollout().isHalted());
    follower.recordReport("n", "x", "b", canary, "one too many").join();
    assertTrue(rollout().isHalted());

    follower.recordReport("n", "x", "c", canary, "late").join();
    advanceTime(0);
    outbox.tick(0);
    assertEquals(List.of("rollout.halt namespaces/n/rollouts/x 5"), auditEvents);
  }

  @Test
  void advancesOnScheduleAndPromotes() {
    startRollout("5:10m,25:1h,100", 0);
    advanceTime(10 * MINUTE - 1_000);
    assertEquals(5, percent());
    advanceTime(1_000);
    assertEquals(25, percent());
    advanceTime(59 * MINUTE);
    assertEquals(25, percent());
    advanceTime(MINUTE);
    assertNull(rollout());
    assertEquals("2", content());
    outbox.tick(0);
    assertEquals(
        List.of(
            "rollout.step namespaces/n/rollouts/x 25",
            "rollout.promote namespaces/n/rollouts/x null"),
        auditEvents);
    Releases.Release release = Releases.page(store.local(), "n", "x", 100, 1).entries().get(0);
    assertEquals(new Publication("ann", "more of it"), release.publication());
  }

  @Test
  void staysAtLastStepBelowHundredPercent() {
    startRollout("5:10m,25", 0);
    advanceTime(10 * MINUTE);
    advanceTime(1_000 * MINUTE);
    assertEquals(25, percent());
  }

  @Test
  void resumingRestartsTheStepDuration() {
    startRollout("5:10m,25:1h,100", 0);
    advanceTime(9 * MINUTE);
    setStatus(RolloutStatus.PAUSED);
    advanceTime(100 * MINUTE);
    assertEquals(5, percent());
    setStatus(RolloutStatus.RUNNING);
    advanceTime(9 * MINUTE);
    assertEquals(5, percent());
    advanceTime(MINUTE);
    assertEquals(25, percent());
  }

  private void setStatus(RolloutStatus status) {
    rollouts.updatePlan("n", "x", plan -> plan.withStatus(status, "by hand"), NONE).join();
  }

  /** An operator who sets the percentage to 0 wants the rollout to stop. */
  @Test
  void doesNotAdvanceFromZeroPercent() {
    startRollout("5:10m,25:1h,100", 0);
    rollouts
        .updatePlan("n", "x", plan -> plan.withAudience(plan.audience().withPercent(0)), NONE)
        .join();
    advanceTime(100 * MINUTE);
    assertEquals(0, percent());
  }

  @Test
  void resumedRolloutIgnoresEarlierFailures() {
    startRollout("50:10m,100", 0);
    long revision = rollout().revision();
    deliveries.recordReport("n", "x", "a", revision, "no port").join();
    advanceTime(0);
    assertEquals(RolloutStatus.HALTED, rollout().plan().status());
    setStatus(RolloutStatus.RUNNING);
    advanceTime(0);
    assertEquals(RolloutStatus.RUNNING, rollout().plan().status());
    assertTrue(rollout().revision() > revision, "clients receive the canary again");
  }

  @Test
  void haltsAfterTooManyFailures() {
    startRollout("50:10m,100", 1);
    long revision = rollout().revision();
    deliveries.recordReport("n", "x", "a", revision, "no port").join();
    deliveries.recordReport("n", "x", "b", revision, null).join();
    deliveries.recordReport("n", "x", "c", revision - 1, "of another content").join();
    advanceTime(0);
    assertEquals(RolloutStatus.RUNNING, rollout().plan().status());
    deliveries.recordReport("n", "x", "b", revision, "no\nport").join();
    advanceTime(0);
    assertEquals(RolloutStatus.HALTED, rollout().plan().status());
    assertEquals(
        "2 processes failed to apply the new content. a: no port.", rollout().plan().reason());
    assertEquals(0, Rollouts.revision(store.local(), Configs.path("n", "x")));
    advanceTime(100 * MINUTE);
    assertEquals("1", content());
  }

  /** Halting must not depend on there being space for the audit event. */
  @Test
  void haltsAndAuditsWhenDataBudgetAndReserveAreFull() {
    startRollout("50:10m,100", 0);
    deliveries.recordReport("n", "x", "a", rollout().revision(), "no port").join();
    store.submit(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN)).join();
    fillDataBudget();
    exhaustReserve();
    advanceTime(0);
    assertEquals(RolloutStatus.HALTED, rollout().plan().status());
    assertEquals("", rollout().plan().reason());
    assertEquals(List.of("rollout.halt namespaces/n/rollouts/x 50"), auditEvents);
  }

  /** Fills the data budget to the last byte. */
  private void fillDataBudget() {
    Path path = Path.of("/filler");
    Change empty = Change.Create.persistent(path, Bytes.EMPTY);
    store.submit(new Command.Transact(List.of(), List.of(empty))).join();
    long left = Limits.DATA_BUDGET_BYTES_MIN - store.local().tree().root().subtreeBytes();
    Change.SetData all = new Change.SetData(path, Bytes.utf8("x".repeat((int) left)));
    Reply reply = store.submit(new Command.Transact(List.of(), List.of(all))).join();
    assertInstanceOf(Reply.Done.class, reply, reply::toString);
  }

  /** The reserve starts at the size at which a leader task first finds the budget exceeded. */
  private void exhaustReserve() {
    for (int i = 0; i < 2; i++) {
      Change mark = Change.Create.persistent(Path.of("/mark-" + i), Bytes.EMPTY);
      var fenced = new Command.Transact(List.of(new Guard.Exists(LeaderTerm.PATH)), List.of(mark));
      assertInstanceOf(Reply.Done.class, store.submit(fenced).join());
    }
    Bytes half = Bytes.utf8("x".repeat((int) CapacityReserve.BYTES_MIN / 2));
    for (int i = 0; i < 2; i++) {
      Change filler = Change.Create.persistent(Path.of("/filler-" + i), half);
      var write = new Command.Transact(List.of(), List.of(filler));
      store.submitFromOtherNode(new Command.UseReserve(write, Long.MAX_VALUE));
    }
  }

  /** An operator can publish a fix without aborting the halted rollout first. */
  @Test
  void haltedRolloutDoesNotBlockWrites() {
    startRollout("50:10m,100", 0);
    assertInstanceOf(WriteResult.Rejected.class, publish("3"));
    setStatus(RolloutStatus.HALTED);
    assertInstanceOf(WriteResult.Written.class, publish("3"));
    assertEquals("3", content());
    assertNull(rollout());
    startRollout("50:10m,100", 0);
    setStatus(RolloutStatus.HALTED);
    assertInstanceOf(
        WriteResult.Deleted.class, configs.delete("n", "x", Publication.ANONYMOUS, NONE).join());
    assertNull(rollout());
  }

  @Test
  void pausesIfPromotionIsRejected() throws Exception {
    startRollout("5:10m,100", 0);
    Bytes schema = Bytes.utf8("{\"type\":\"object\"}");
    new SchemaWriter(store).put("n", "x", Schemas.Scope.ITEM, schema, true, NONE).join();
    advanceTime(10 * MINUTE);
    Await.until(
        "the rollout is paused",
        () -> rollout().plan().status() == RolloutStatus.PAUSED); // Validation runs on a worker.
    assertTrue(rollout().plan().reason().contains("object"), rollout().plan()::reason);
    assertEquals("1", content());
  }

  @Test
  void deposedLeaderChangesNothing() {
    startRollout("5:10m,25:1h,100", 0);
    RolloutProgress successor = progress();
    becomeLeader(successor);
    advanceTime(10 * MINUTE);
    assertEquals(5, percent());
    successor.tick(termMillis);
    successor.tick(termMillis);
    progress.tick(termMillis);
    assertEquals(25, percent(), "the step is applied once");
  }

  /** The leader is replaced between the failure's report and its own next tick. */
  @Test
  void nextLeaderHaltsOnceAndTakesNoStep() {
    startRollout("5:10m,25:1h,100", 0);
    deliveries.recordReport("n", "x", "a", rollout().revision(), "no port").join();
    RolloutProgress successor = progress();
    becomeLeader(successor);
    for (int i = 0; i < 2; i++) {
      advanceTime(10 * MINUTE);
      successor.tick(termMillis);
      outbox.tick(termMillis);
    }
    assertTrue(rollout().isHalted());
    assertEquals(5, percent());
    assertEquals(
        List.of("rollout.halt"),
        auditEvents.stream().map(event -> event.split(" ", -1)[0]).toList());
  }

  /** Simulates a leader that crashes between a step and writing its audit event. */
  @Test
  void nextLeaderAuditsStepsOfItsPredecessor() {
    startRollout("5:10m,25:1h,100", 0);
    advanceTime(10 * MINUTE);
    assertEquals(List.of(), auditEvents);
    becomeLeader(progress());
    outbox.tick(0);
    assertEquals(List.of("rollout.step namespaces/n/rollouts/x 25"), auditEvents);
  }

  /** The step is planned before an operator pauses the rollout, and submitted afterwards. */
  @Test
  void concurrentPauseCancelsStep() {
    startRollout("5:10m,25:1h,100", 0);
    store.stall();
    clockMillis += 10 * MINUTE;
    progress.tick(10 * MINUTE); // The step's command is stalled.
    store.submitFromOtherNode(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.SetAttributes(
                    Rollouts.path("n", "x"),
                    rollout()
                        .plan()
                        .withStatus(RolloutStatus.PAUSED, "")
                        .addTo(Change.attributes(Map.of()))))));
    store.resume();
    assertEquals(5, percent());
  }
}
