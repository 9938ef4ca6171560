package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus.Member;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderTasksTest {
  private final LocalStore log = new LocalStore(() -> 1_000, Runnable::run);
  private final SimulatedLeaderStore one = new SimulatedLeaderStore(log, "n1");
  private final SimulatedLeaderStore two = new SimulatedLeaderStore(log, "n2");
  private final Recorder first = new Recorder();
  private final Recorder second = new Recorder();
  private final LeaderTasks leaderTasks = new LeaderTasks(one, List.of(first));
  private final LeaderTasks others = new LeaderTasks(two, List.of(second));
  private long clockMillis = 5_000;

  @AfterEach
  void close() {
    leaderTasks.close();
    others.close();
    log.close();
  }

  private void tick(LeaderTasks ticking, long elapsedMillis) {
    clockMillis += elapsedMillis;
    ticking.tick(TimeUnit.MILLISECONDS.toNanos(clockMillis));
  }

  @Test
  void leaderClaimsAndStartsTasks() {
    tick(leaderTasks, 0);
    assertEquals(List.of("begin", "tick 0"), first.calls);
    assertTrue(log.local().settings().has(Feature.BASELINE));
    assertEquals("n1 term 1", claimed().data().utf8().strip(), "the claim names the leader");
    tick(leaderTasks, 250);
    assertEquals("tick 250", first.last());
  }

  @Test
  void enablesAFeatureOnceEveryMemberSupportsIt() {
    var old = new Member("n2", null, Role.LEARNER, true, null, Set.of(Feature.BASELINE));
    one.members = List.of(new Member("n1", true, null), old);
    tick(leaderTasks, 0);
    assertEquals(Set.of(Feature.BASELINE), log.local().settings().features());

    one.members = List.of(new Member("n1", true, null), new Member("n2", true, null));
    tick(leaderTasks, 250);
    assertEquals(Set.of(Feature.values()), log.local().settings().features());
    int submitted = one.submitted.size();
    tick(leaderTasks, 250);
    assertEquals(submitted, one.submitted.size());
  }

  private Node claimed() {
    Node node = log.local().tree().find(LeaderTerm.PATH);
    assertNotNull(node);
    return node;
  }

  @Test
  void followerRunsNoTasks() {
    one.setLeader("n2", 1);
    tick(leaderTasks, 0);
    one.setLeader(null, 2);
    tick(leaderTasks, 250);
    assertEquals(List.of(), first.calls);
    assertEquals(List.of(), one.submitted);
  }

  @Test
  void termClockSkipsProcessPause() {
    tick(leaderTasks, 0);
    tick(leaderTasks, 250);
    tick(leaderTasks, 60_000);
    assertEquals("tick " + (250 + LeaderTasks.TICK_ADVANCE_MILLIS_MAX), first.last());
  }

  @Test
  void newRaftTermRestartsTasks() {
    tick(leaderTasks, 0);
    LeaderTerm before = first.leaderTerm;
    one.setLeader("n1", 2);
    tick(leaderTasks, 250);
    assertEquals(List.of("begin", "tick 0", "end", "begin", "tick 0"), first.calls);
    assertTrue(first.leaderTerm.claimedRevision() > before.claimedRevision());
  }

  @Test
  void rejectsDeposedLeadersInFlightCommand() {
    tick(leaderTasks, 0);
    one.openSession(7, 2_000);
    Command late = new Command.CloseSessions(List.of(first.leaderTerm.fence()), List.of(7L));
    two.setLeader("n2", 2);
    tick(others, 0);
    Reply.Rejected rejected = assertInstanceOf(Reply.Rejected.class, log.submitFromOtherNode(late));
    assertEquals(RejectionReason.REVISION_CONFLICT, rejected.reason());
    assertTrue(log.local().sessions().containsKey(7L));
    one.setLeader("n2", 2);
    tick(leaderTasks, 250);
    assertEquals("end", first.last());
  }

  @Test
  void aClaimThatArrivesLateDoesNotLockOutTheNextLeader() {
    one.delayCommands();
    tick(leaderTasks, 0);
    one.setLeader("n2", 2);
    two.setLeader("n2", 2);
    tick(others, 0);
    one.deliverDelayed();
    tick(leaderTasks, 250);
    tick(others, 250);
    assertEquals(List.of(), first.calls);
    one.openSession(7, 2_000);
    assertInstanceOf(
        Reply.Done.class,
        log.submitFromOtherNode(
            new Command.CloseSessions(List.of(second.leaderTerm.fence()), List.of(7L))));
  }

  @Test
  void retriesConflictingClaim() {
    one.delayCommands();
    tick(leaderTasks, 0);
    tick(others, 0); // n2's claim commits before n1's
    one.deliverDelayed();
    tick(leaderTasks, 250); // n1 sees its claim rejected
    tick(leaderTasks, 250);
    assertEquals(List.of("begin", "tick 0"), first.calls);
  }

  @Test
  void aLeaderWhoseClaimIsGoneClaimsAgain() {
    tick(leaderTasks, 0);
    log.submitFromOtherNode(
        new Command.Transact(List.of(), List.of(new Change.Delete(LeaderTerm.PATH))));
    tick(leaderTasks, 250);
    assertEquals(List.of("begin", "tick 0", "end", "begin", "tick 0"), first.calls);
  }

  @Test
  void retriesClaimAfterTimeout() {
    log.stall();
    tick(leaderTasks, 0);
    tick(leaderTasks, 250);
    assertEquals(1, claims(), "one claim at a time");
    log.failStalled(UnavailableException.Outcome.UNKNOWN);
    tick(leaderTasks, 250);
    tick(leaderTasks, 250);
    log.resume(); // both claims are applied, and the second is rejected
    tick(leaderTasks, 250);
    tick(leaderTasks, 250);
    tick(leaderTasks, 250);
    assertEquals("begin", first.calls.get(0));
    assertEquals(first.leaderTerm.claimedRevision(), claimed().stat().modifiedRevision());
  }

  private long claims() {
    return one.submitted.stream().filter(Command.Transact.class::isInstance).count();
  }

  @Test
  void claimSucceedsAtDataBudget() {
    tick(leaderTasks, 0);
    log.submitFromOtherNode(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN));
    one.put("/full");
    long freeBytes = Limits.DATA_BUDGET_BYTES_MIN - log.local().tree().root().subtreeBytes();
    one.commit(
        new Command.Transact(
            List.of(),
            List.of(new Change.SetData(Path.of("/full"), Bytes.wrap(new byte[(int) freeBytes])))));
    SimulatedLeaderStore longName = new SimulatedLeaderStore(log, "a-node-with-a-longer-name");
    longName.setLeader("a-node-with-a-longer-name", 123_456_789);
    try (LeaderTasks next = new LeaderTasks(longName, List.of(second))) {
      tick(next, 0);
    }
    assertEquals(List.of("begin", "tick 0"), second.calls);
  }

  @Test
  void failingTaskDoesNotStopOthers() {
    LeaderTask failing =
        new LeaderTask() {
          @Override
          public void begin(LeaderTerm leaderTerm) {
            throw new IllegalStateException("on purpose");
          }

          @Override
          public void tick(long termMillis) {
            throw new StackOverflowError("on purpose");
          }

          @Override
          public void end() {
            throw new IllegalStateException("on purpose");
          }
        };
    try (LeaderTasks both = new LeaderTasks(one, List.of(failing, first))) {
      tick(both, 0);
      one.setLeader("n2", 2);
      tick(both, 250);
    }
    assertEquals(List.of("begin", "tick 0", "end"), first.calls);
  }

  private static final class Recorder implements LeaderTask {
    final List<String> calls = new ArrayList<>();
    LeaderTerm leaderTerm = new LeaderTerm(-1);

    @Override
    public void begin(LeaderTerm newTerm) {
      calls.add("begin");
      leaderTerm = newTerm;
    }

    @Override
    public void tick(long termMillis) {
      calls.add("tick " + termMillis);
    }

    @Override
    public void end() {
      calls.add("end");
    }

    String last() {
      return calls.get(calls.size() - 1);
    }
  }
}
