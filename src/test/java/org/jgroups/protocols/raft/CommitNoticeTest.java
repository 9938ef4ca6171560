package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.ObjectMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which of the leader's requests without entries a follower takes without a response. */
class CommitNoticeTest {
  private static final long TERM = 5;

  private final Address leader = RaftHarness.address("a");
  private RaftHarness follower;

  @BeforeEach
  void storeTwoEntries(@TempDir Path directory) throws Exception {
    Address own = RaftHarness.address("b");
    follower = RaftHarness.guarded(directory, own, "b", List.of("a", "b", "c"));
    follower.view(1, leader, own);
    var entries =
        LogEntries.create(new LogEntry(TERM, new byte[1]), new LogEntry(TERM, new byte[1]));
    assertEquals(1, responsesTo(TERM, 0, 0, entries));
  }

  @AfterEach
  void close() {
    follower.close();
  }

  @Test
  void commitsWithoutAResponseButRespondsToTheNextHeartbeat() {
    assertEquals(0, responsesTo(TERM, 2, 2, null));
    assertEquals(2, follower.raft.commitIndex());

    assertEquals(1, responsesTo(TERM, 2, 2, null));
  }

  @Test
  void respondsWhileTheLeaderMayNeedItsAcknowledgment() {
    assertEquals(1, responsesTo(TERM, 2, 1, null));
    assertEquals(1, follower.raft.commitIndex());
  }

  @Test
  void respondsIfItLacksEntries() {
    assertEquals(1, responsesTo(TERM, 3, 2, null));
    assertEquals(0, follower.raft.commitIndex());
  }

  @Test
  void doesNotCommitEntriesThatMatchedInAnEarlierTerm() {
    assertEquals(1, responsesTo(TERM + 1, 2, 2, null));
    assertEquals(0, follower.raft.commitIndex());
  }

  private long responsesTo(long term, long previous, long commit, LogEntries entries) {
    follower.sent.clear();
    var request =
        new AppendEntriesRequest(leader, term, previous, previous == 0 ? 0 : term, term, commit);
    follower.receive(leader, new ObjectMessage(null, entries).putHeader(RAFT.RAFT_ID, request));
    return follower.sent.stream()
        .filter(message -> message.getHeader(RAFT.RAFT_ID) instanceof AppendEntriesResponse)
        .count();
  }
}
