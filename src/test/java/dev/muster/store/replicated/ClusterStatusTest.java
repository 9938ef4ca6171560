package dev.muster.store.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterStatusTest {

  @ParameterizedTest
  @CsvSource({
    "1,1,1,0", "2,2,2,0", "3,3,2,1", "3,2,2,0", "3,1,2,0", "4,4,3,1", "5,5,3,2", "5,4,3,1"
  })
  void computesQuorumAndFailureTolerance(int members, int reachable, int quorum, int tolerated) {
    List<ClusterStatus.Member> all = new ArrayList<>();
    for (int i = 0; i < members; i++) {
      all.add(new ClusterStatus.Member("n" + i, i < reachable, null));
    }
    ClusterStatus status = new ClusterStatus("n0", null, 1, 0, 0, 0, 0, false, all);
    assertEquals(quorum, status.quorum());
    assertEquals(tolerated, status.failuresTolerated());
  }
}
