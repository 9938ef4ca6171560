package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.raft.log.DurableLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows why GuardedRaft overrides the threading and lifecycle methods of unmodified ("stock")
 * jgroups-raft (faults 10, 11 and 14 in docs/internals/raft.md).
 */
class StockThreadingTest {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private final Address a = RaftHarness.address("a");
  private final Address b = RaftHarness.address("b");
  @TempDir Path directory;

  private static Message message() {
    return new EmptyMessage().putHeader(RAFT.RAFT_ID, new AppendEntriesResponse());
  }

  @Test
  void stockBlocksTheTransportThreadWhenItsQueueIsFull() throws Exception {
    RAFT stock = new RAFT().raftId("a");
    stock.processing_queue_max_size = 1;
    stock.init();
    stock.up(message());
    Thread transport = new Thread(() -> stock.up(message()));
    transport.start();
    Await.until("the transport thread blocks", () -> transport.getState() == Thread.State.WAITING);
    stock.processing_queue.clear();
    transport.join();
  }

  @Test
  void guardedDropsMessagesWhenItsQueueIsFull() {
    GuardedRaft guarded = new GuardedRaft();
    for (int i = 0; i <= RaftInbox.MESSAGES_MAX; i++) {
      guarded.up(message());
    }
    assertEquals(
        RaftInbox.MESSAGES_MAX,
        Stream.generate(guarded.inbox::poll).takeWhile(Objects::nonNull).count());
  }

  @Test
  void stockChangesReplicationStateOnTheViewThread() throws Exception {
    try (RaftHarness node = RaftHarness.stock(a, "a", MEMBERS)) {
      node.raft.runner.stop();
      node.raft.synchronous(false).setLeaderAndTerm(a, 1);
      node.view(1, a, b);
      assertNotNull(node.raft.commitTable().get(b));
    }
  }

  @Test
  void stockWritesASnapshotInsideAnAppendAndGuardedDoesNot() throws Exception {
    try (RaftHarness stock = RaftHarness.stock(a, "a", MEMBERS);
        RaftHarness guarded = RaftHarness.guarded(directory, a, "a", MEMBERS)) {
      for (RaftHarness node : List.of(stock, guarded)) {
        node.raft.append(1, LogEntries.create(new LogEntry(1, new byte[1])));
        node.raft.commitLogTo(1, false).maxLogSize(1);
        node.raft.append(2, LogEntries.create(new LogEntry(1, new byte[1])));
      }
      assertEquals(1, stock.raft.numSnapshots());
      assertEquals(0, guarded.raft.numSnapshots());
    }
  }

  @Test
  void onlyGuardedKeepsItsLogOpenForAnotherJoinAttempt() throws Exception {
    try (RaftHarness stock = RaftHarness.stock(a, "a", MEMBERS);
        RaftHarness guarded = RaftHarness.guarded(directory.resolve("guarded"), a, "a", MEMBERS)) {
      DurableLog log = RaftHarness.log(directory.resolve("stock"));
      stock.raft.log(log).stop();
      guarded.raft.stop();
      assertFalse(log.isWritable());
      assertTrue(guarded.guarded().durableLog().isWritable());
    }
  }
}
