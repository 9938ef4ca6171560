package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.RejectionReason;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterIdentity;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderTasksTest {
  private final LocalStore log = new LocalStore(() -> 1_000, Runnable::run);
  private final SimulatedLeaderStore n1 = new SimulatedLeaderStore(log, "n1");
  private final SimulatedLeaderStore n2 = new SimulatedLeaderStore(log, "n2");
  private final Recorder n1Task = new Recorder();
  private final Recorder n2Task = new Recorder();
  private final LeaderTasks leaderTasks = new LeaderTasks(n1, List.of(n1Task));
  private final LeaderTasks n2LeaderTasks = new LeaderTasks(n2, List.of(n2Task));
  private long clockMillis = 5_000;

  @AfterEach
  void close() {
    leaderTasks.close();
    n2LeaderTasks.close();
    log.close();
  }

  private void tick(LeaderTasks ticking, long elapsedMillis) {
    clockMillis += elapsedMillis;
    ticking.tick(TimeUnit.MILLISECONDS.toNanos(clockMillis));
  }

  @Test
  void leaderClaimsAndStartsTasks() {
    tick(leaderTasks, 0);
    assertEquals(List.of("begin", "tick 0"), n1Task.calls);

    assertEquals("n1 term 1", claimNode().data().utf8().strip(), "the claim names the leader");
    tick(leaderTasks, 250);
    assertEquals("tick 250", n1Task.last());
  }

  @Test
  void tasksBeginOnlyAfterAPreparationHasSucceeded() {
    List<CompletableFuture<?>> preparations = new ArrayList<>();
    Function<LeaderTerm, CompletableFuture<?>> prepare =
        term -> {
          assertTrue(term.isCurrent(log.local()));
          var preparation = new CompletableFuture<>();
          preparations.add(preparation);
          return preparation;
        };
    try (var prepared = new LeaderTasks(n1, prepare, List.of(n1Task))) {
      tick(prepared, 0);
      tick(prepared, 250);
      assertEquals(1, preparations.size());
      preparations.get(0).completeExceptionally(new IllegalStateException());
      tick(prepared, 250);
      tick(prepared, 250);
      assertEquals(List.of(), n1Task.calls);

      preparations.get(1).complete(null);
      tick(prepared, 250);
      assertEquals(List.of("begin", "tick 0"), n1Task.calls);
    }
  }

  @Test
  void theIdentityOutlastsLeadersButNotARestore() {
    assertEquals("", ClusterIdentity.of(log.local()));
    tick(leaderTasks, 0);
    String identity = ClusterIdentity.of(log.local());
    assertEquals(36, identity.length());

    tick(n2LeaderTasks, 0);
    assertEquals("begin", n2Task.calls.get(0));
    assertEquals(identity, ClusterIdentity.of(log.local()));

    State restored = log.local().restoredAt(1_000, 1_000_000);
    assertEquals("", ClusterIdentity.of(restored));
    assertEquals(1, ClusterIdentity.assignIfMissing(restored).size());
  }

  private Node claimNode() {
    Node node = log.local().tree().find(LeaderTerm.PATH);
    assertNotNull(node);
    return node;
  }

  @Test
  void followerRunsNoTasks() {
    n1.setLeader("n2", 1);
    tick(leaderTasks, 0);
    n1.setLeader(null, 2);
    tick(leaderTasks, 250);
    assertEquals(List.of(), n1Task.calls);
    assertEquals(List.of(), n1.submitted);
  }

  @Test
  void termClockSkipsProcessPause() {
    tick(leaderTasks, 0);
    tick(leaderTasks, 250);
    tick(leaderTasks, 60_000);
    assertEquals("tick " + (250 + LeaderTasks.TICK_ADVANCE_MILLIS_MAX), n1Task.last());
  }

  @Test
  void newRaftTermRestartsTasks() {
    tick(leaderTasks, 0);
    LeaderTerm before = n1Task.leaderTerm;
    n1.setLeader("n1", 2);
    tick(leaderTasks, 250);
    assertEquals(List.of("begin", "tick 0", "end", "begin", "tick 0"), n1Task.calls);
    assertTrue(n1Task.leaderTerm.claimedRevision() > before.claimedRevision());
  }

  @Test
  void rejectsDeposedLeadersInFlightCommand() {
    tick(leaderTasks, 0);
    n1.openSession(7, 2_000);
    Command late = new Command.CloseSessions(List.of(n1Task.leaderTerm.fence()), List.of(7L));
    n2.setLeader("n2", 2);
    tick(n2LeaderTasks, 0);
    Reply.Rejected rejected = assertInstanceOf(Reply.Rejected.class, log.submitFromOtherNode(late));
    assertEquals(RejectionReason.REVISION_CONFLICT, rejected.reason());
    assertTrue(log.local().sessions().containsKey(7L));
    n1.setLeader("n2", 2);
    tick(leaderTasks, 250);
    assertEquals("end", n1Task.last());
  }

  @Test
  void aClaimThatArrivesLateDoesNotLockOutTheNextLeader() {
    n1.delayCommands();
    tick(leaderTasks, 0);
    n1.setLeader("n2", 2);
    n2.setLeader("n2", 2);
    tick(n2LeaderTasks, 0);
    n1.deliverDelayed();
    tick(leaderTasks, 250);
    tick(n2LeaderTasks, 250);
    assertEquals(List.of(), n1Task.calls);
    n1.openSession(7, 2_000);
    assertInstanceOf(
        Reply.Done.class,
        log.submitFromOtherNode(
            new Command.CloseSessions(List.of(n2Task.leaderTerm.fence()), List.of(7L))));
  }

  @Test
  void retriesConflictingClaim() {
    n1.delayCommands();
    tick(leaderTasks, 0);
    tick(n2LeaderTasks, 0); // n2's claim commits before n1's
    n1.deliverDelayed();
    tick(leaderTasks, 250); // n1 sees its claim rejected
    tick(leaderTasks, 250);
    assertEquals(List.of("begin", "tick 0"), n1Task.calls);
  }

  @Test
  void aLeaderWhoseClaimIsGoneClaimsAgain() {
    tick(leaderTasks, 0);
    log.submitFromOtherNode(
        new Command.Transact(List.of(), List.of(new Change.Delete(LeaderTerm.PATH))));
    tick(leaderTasks, 250);
    assertEquals(List.of("begin", "tick 0", "end", "begin", "tick 0"), n1Task.calls);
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
    assertEquals("begin", n1Task.calls.get(0));
    assertEquals(n1Task.leaderTerm.claimedRevision(), claimNode().stat().modifiedRevision());
  }

  private long claims() {
    return n1.submitted.stream().filter(Command.Transact.class::isInstance).count();
  }

  @Test
  void claimSucceedsAtDataBudget() {
    tick(leaderTasks, 0);
    log.submitFromOtherNode(new Command.SetDataBudget(Limits.DATA_BUDGET_BYTES_MIN));
    n1.put("/full");
    long freeBytes = Limits.DATA_BUDGET_BYTES_MIN - log.local().tree().root().subtreeBytes();
    n1.commit(
        new Command.Transact(
            List.of(),
            List.of(new Change.SetData(Path.of("/full"), Bytes.wrap(new byte[(int) freeBytes])))));
    SimulatedLeaderStore longName = new SimulatedLeaderStore(log, "a-node-with-a-longer-name");
    longName.setLeader("a-node-with-a-longer-name", 123_456_789);
    try (LeaderTasks next = new LeaderTasks(longName, List.of(n2Task))) {
      tick(next, 0);
    }
    assertEquals(List.of("begin", "tick 0"), n2Task.calls);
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
    try (LeaderTasks both = new LeaderTasks(n1, List.of(failing, n1Task))) {
      tick(both, 0);
      n1.setLeader("n2", 2);
      tick(both, 250);
    }
    assertEquals(List.of("begin", "tick 0", "end"), n1Task.calls);
  }

  @Test
  void failingTaskBacksOffWithItsClockStopped() {
    n1Task.fails = true;
    for (int i = 0; i <= 13; i++) {
      tick(leaderTasks, 250);
    }
    // The attempts were 0, 250, 1250 and 3250 ms into the term.
    assertEquals(List.of("begin", "tick 0", "tick 250", "tick 500", "tick 750"), n1Task.calls);
  }

  private static final class Recorder implements LeaderTask {
    final List<String> calls = new ArrayList<>();
    boolean fails;
    LeaderTerm leaderTerm = new LeaderTerm(-1);

    @Override
    public void begin(LeaderTerm newTerm) {
      calls.add("begin");
      leaderTerm = newTerm;
    }

    @Override
    public void tick(long termMillis) {
      calls.add("tick " + termMillis);
      if (fails) {
        throw new IllegalStateException("on purpose");
      }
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
