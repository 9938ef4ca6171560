package dev.muster.raft.membership;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.core.State;
import dev.muster.ledger.ClusterMembership;
import dev.muster.ledger.ForwardingLedger;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.LocalLedger;
import dev.muster.ledger.MembershipException;
import dev.muster.ledger.MembershipException.Reason;
import dev.muster.ledger.MemoryPeers;
import dev.muster.ledger.UnavailableException;
import dev.muster.ledger.UnavailableException.Outcome;
import dev.muster.raft.membership.MembershipChange.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A request of two steps never reports that nothing happened once the first has committed. */
class ForwardingMembershipTest {
  private final LocalLedger local = new LocalLedger();

  @AfterEach
  void close() {
    local.close();
  }

  @Test
  void aReplacementThatLosesItsLeaderAfterThePromotionIsIncomplete() {
    assertIncomplete(failing(Kind.REMOVE, ChangeFailures.notApplied()).replace("n2", "n4"));
  }

  @Test
  void aReplacementWhoseRemovalIsRejectedIsIncomplete() {
    RuntimeException rejected = ChangeFailures.inProgress();
    String message = assertIncomplete(failing(Kind.REMOVE, rejected).replace("n2", "n4"));
    assertTrue(message.contains(rejected.getMessage()), message);
  }

  @Test
  void aReplacementIsCompleteIfAnotherRequestRemovedTheVoter() {
    var gone = new MembershipException(Reason.UNKNOWN_MEMBER, "n2 is not a member.");
    assertDoesNotThrow(failing(Kind.REMOVE, gone).replace("n2", "n4")::join);
  }

  @Test
  void aReplacementWhosePromotionIsRejectedStaysRejected() {
    var request =
        failing(Kind.PROMOTE_REPLACEMENT, ChangeFailures.inProgress()).replace("n2", "n4");
    assertEquals(
        Reason.CHANGE_IN_PROGRESS,
        assertInstanceOf(MembershipException.class, failureOf(request)).reason());
  }

  @Test
  void aTransferIsNotReportedAsNotDoneAfterTheLeaderSteppedDown() {
    Ledger leaderless =
        new ForwardingLedger(local) {
          @Override
          public CompletableFuture<State> fresh() {
            return failedFuture(new UnavailableException(Outcome.NOT_DONE, "No leader."));
          }
        };
    assertIncomplete(
        new ForwardingMembership(leaderless, leader(), change -> completedFuture(null))
            .transferLeadership("n2"));
  }

  private ClusterMembership failing(Kind step, RuntimeException failure) {
    return new ForwardingMembership(
        local,
        leader(),
        change -> change.kind() == step ? failedFuture(failure) : completedFuture(null));
  }

  private MemoryPeers leader() {
    return new MemoryPeers(local.status().node());
  }

  private static String assertIncomplete(CompletableFuture<?> request) {
    var failure = assertInstanceOf(UnavailableException.class, failureOf(request));
    assertEquals(Outcome.UNKNOWN, failure.outcome());
    return failure.getMessage();
  }

  private static Throwable failureOf(CompletableFuture<?> request) {
    return assertThrows(CompletionException.class, request::join).getCause();
  }
}
