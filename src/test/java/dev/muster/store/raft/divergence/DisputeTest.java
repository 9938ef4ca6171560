package dev.muster.store.raft.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.raft.divergence.Dispute.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DisputeTest {

  /** Each letter is a member's hash, starting with this node's. A dot is a missing report. */
  @ParameterizedTest(name = "{0}, number {1} leads: {2}, finally {3}")
  @CsvSource({
    "AA.,   1, RIGHT, RIGHT",
    "ABB,   1, WRONG, WRONG",
    "ABA,   2, RIGHT, RIGHT",
    "ABC,   1, OPEN,  LOST",
    "ABC,   2, OPEN,  LOST",
    "ABC,   0, OPEN,  LOST",
    "AB.,   1, OPEN,  OPEN",
    "AB.,   2, OPEN,  LOST",
    "AB.,   0, OPEN,  OPEN",
    "A..,   2, OPEN,  OPEN",
    "AABBB, 1, WRONG, WRONG",
    "AABBC, 1, OPEN,  LOST",
    "AABB., 1, OPEN,  OPEN",
    "AABB., 3, OPEN,  LOST",
    "ABB.., 1, OPEN,  LOST",
    "AAB.., 3, OPEN,  OPEN",
    "ABC.., 1, OPEN,  OPEN",
    "ABC.., 3, OPEN,  LOST",
    "AABBC, 5, OPEN,  LOST",
    "AB,    1, OPEN,  LOST",
    "AABB,  1, OPEN,  LOST",
  })
  void requiresMajorityOfAllMembers(
      String hashes, int leader, Verdict interim, Verdict afterTimeout) {
    Dispute dispute =
        new Dispute("m1", hashes.length(), new DivergenceDetector.Report(9, hashes.charAt(0)), 0);
    for (int i = 1; i < hashes.length(); i++) {
      if (hashes.charAt(i) == hashes.charAt(0)) {
        dispute.recordAgreement("m" + (i + 1));
      } else if (hashes.charAt(i) != '.') {
        dispute.record("m" + (i + 1), hashes.charAt(i));
      }
    }
    assertEquals(interim, dispute.verdict());
    assertEquals(afterTimeout, dispute.finalVerdict(leader == 0 ? null : "m" + leader));
  }
}
