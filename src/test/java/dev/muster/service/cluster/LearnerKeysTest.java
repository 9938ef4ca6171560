package dev.muster.service.cluster;

import static dev.muster.store.replicated.peer.TestReports.withKeys;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.peer.MasterKeyUse;
import dev.muster.store.replicated.peer.NodeReport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LearnerKeysTest {
  private static final MasterKeyUse CURRENT = new MasterKeyUse("a", "1", true, 3, 1);
  private static final MasterKeyUse RETIRED = new MasterKeyUse("b", "2", false, 0, 0);
  private static final MasterKeyUse LOST = new MasterKeyUse("c", "", false, 1, 0);

  private static String verdict(@Nullable NodeReport learner, NodeReport voter) {
    try {
      LearnerKeys.require("n4", learner, List.of(voter));
      return "promoted";
    } catch (MembershipException refused) {
      return refused.reason().name();
    }
  }

  @Test
  void needsNeitherARetiredKeyNorOneThatEveryVoterHasLost() {
    assertEquals(
        "promoted",
        verdict(withKeys(List.of(CURRENT, LOST)), withKeys(List.of(CURRENT, RETIRED, LOST))));
    assertEquals("promoted", verdict(withKeys(null), withKeys(List.of(CURRENT))));
  }

  @Test
  void refusesALearnerThatLacksAKeyEvenIfItHasNotSeenTheDataKeys() {
    NodeReport voter = withKeys(List.of(CURRENT));
    var namesake = new MasterKeyUse("a", "9", true, 0, 0);
    assertEquals("MISSING_MASTER_KEY", verdict(withKeys(List.of(namesake)), voter));
    assertEquals("MISSING_MASTER_KEY", verdict(withKeys(null, "a"), voter));
    assertEquals("NOT_CAUGHT_UP", verdict(null, voter));
  }
}
