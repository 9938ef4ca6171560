package dev.muster.store.raft.membership;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.State;
import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.MembershipException.Reason;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.UnavailableException.Outcome;
import dev.muster.store.replicated.peer.MemoryPeers;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks that a two-step request never reports "not done" once its first step has committed. */
class ForwardingMembershipTest {
  private final LocalStore local = new LocalStore();

  @AfterEach
  void close() {
    local.close();
  }

  @Test
  void aReplacementThatLosesItsLeaderAfterThePromotionIsIncomplete() {
    assertOutcomeUnknown(
        () -> failing(ChangeType.REMOVE, ChangeFailures.notApplied()).replace("n2", "n4"));
  }

  @Test
  void aReplacementWhoseRemovalIsRejectedIsIncomplete() {
    RuntimeException rejected = ChangeFailures.inProgress();
    String message =
        assertOutcomeUnknown(() -> failing(ChangeType.REMOVE, rejected).replace("n2", "n4"));
    assertTrue(message.contains(rejected.getMessage()), message);
  }

  @Test
  void aReplacementIsCompleteIfAnotherRequestRemovedTheVoter() {
    var gone = new MembershipException(Reason.UNKNOWN_MEMBER, "n2 is not a member.");
    assertDoesNotThrow(() -> failing(ChangeType.REMOVE, gone).replace("n2", "n4"));
  }

  @Test
  void aReplacementWhosePromotionIsRejectedStaysRejected() {
    Executable request =
        () ->
            failing(ChangeType.PROMOTE_REPLACEMENT, ChangeFailures.inProgress())
                .replace("n2", "n4");
    assertEquals(
        Reason.CHANGE_IN_PROGRESS, assertThrows(MembershipException.class, request).reason());
  }

  @Test
  void aTransferIsNotReportedAsNotDoneAfterTheLeaderSteppedDown() {
    ReplicatedStore leaderless =
        new ForwardingStore(local) {
          @Override
          public CompletableFuture<State> barrier() {
            return failedFuture(new UnavailableException(Outcome.NOT_DONE, "No leader."));
          }
        };
    assertOutcomeUnknown(() ->
        new ForwardingMembership(leaderless, leader(), change -> completedFuture(null))
            .transferLeadership("n2"));
  }

  private ClusterMembership failing(ChangeType step, RuntimeException failure) {
    return new ForwardingMembership(
        local,
        leader(),
        change -> change.kind() == step ? failedFuture(failure) : completedFuture(null));
  }

  private MemoryPeers leader() {
    return new MemoryPeers(local.status().node());
  }

  private static String assertOutcomeUnknown(Executable request) {
    var failure = assertThrows(UnavailableException.class, request);
    assertEquals(Outcome.UNKNOWN, failure.outcome());
    return failure.getMessage();
  }
}
