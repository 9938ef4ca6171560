package dev.muster.store.raft.log;

import static dev.muster.store.raft.log.LogTesting.SMALL;
import static dev.muster.store.raft.log.LogTesting.entries;
import static dev.muster.store.raft.log.LogTesting.entry;
import static dev.muster.store.raft.log.LogTesting.flipBit;
import static dev.muster.store.raft.log.LogTesting.one;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jgroups.Address;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows faults 3 and 4 (docs/internals/raft.md) in jgroups-raft 1.1.6's FileBasedLog, and their
 * absence from DurableLog. If a check of the stock log fails after an upgrade, the library has been
 * fixed.
 */
class StockLogFaultsTest {
  private static final int STOCK_HEADER = 26;
  private static final int PAYLOAD = 31;

  @TempDir Path temporary;

  private FileBasedLog openStockLog() throws Exception {
    FileBasedLog log = new FileBasedLog();
    log.useFsync(true);
    log.init(temporary.resolve("stock").toString(), null);
    return log;
  }

  private Path stockEntries() {
    return temporary.resolve("stock").resolve("entries.raft");
  }

  private DurableLog openDurableLog() throws Exception {
    return DurableLog.open(temporary.resolve("ours"), SMALL);
  }

  private Path durableEntries() throws Exception {
    return LogTesting.files(temporary.resolve("ours"), "segment-").get(0);
  }

  private void commitTenEntriesInBothLogs() throws Exception {
    try (FileBasedLog log = openStockLog()) {
      log.append(1, entries(1, 10, PAYLOAD));
      log.commitIndex(10);
    }
    try (DurableLog log = openDurableLog()) {
      log.append(1, entries(1, 10, PAYLOAD));
      log.commitIndex(10);
    }
  }

  @Test
  void onlyStockAcceptsCorruptCommand() throws Exception {
    commitTenEntriesInBothLogs();
    flipBit(stockEntries(), 4 * (STOCK_HEADER + PAYLOAD) + STOCK_HEADER + 3);
    try (FileBasedLog log = openStockLog()) {
      assertEquals(10, log.lastAppended());
      byte[] expected = entry(1, PAYLOAD).command();
      expected[3] ^= 0x10;
      assertArrayEquals(expected, log.get(5).command(), "another command would be applied");
    }
    flipBit(durableEntries(), 64 + 4 * 64 + 33 + 3);
    assertThrows(DamagedLogException.class, this::openDurableLog);
  }

  @Test
  void onlyStockAcceptsTornCommittedEntry() throws Exception {
    commitTenEntriesInBothLogs();
    truncate(stockEntries(), 10L * (STOCK_HEADER + PAYLOAD) - 5);
    try (FileBasedLog log = openStockLog()) {
      assertEquals(10, log.lastAppended(), "the torn entry is counted");
      assertNull(log.get(10), "the torn entry is unreadable");
    }
    truncate(durableEntries(), 64 + 10 * 64 - 5);
    assertThrows(DamagedLogException.class, this::openDurableLog, "the torn entry was committed");
  }

  @Test
  void onlyStockDropsCommittedEntriesAfterDamagedHeader() throws Exception {
    commitTenEntriesInBothLogs();
    // The magic byte of the fifth record.
    flipBit(stockEntries(), 4 * (STOCK_HEADER + PAYLOAD));
    try (FileBasedLog log = openStockLog()) {
      assertEquals(4, log.lastAppended());
      assertEquals(10, log.commitIndex());
    }
    flipBit(durableEntries(), 64 + 4 * 64);
    assertThrows(DamagedLogException.class, this::openDurableLog);
  }

  @Test
  void onlyStockLowersTerm() throws Exception {
    try (FileBasedLog log = openStockLog()) {
      log.currentTerm(7);
      log.append(1, one(3, 1));
      assertEquals(3, log.currentTerm(), "an old entry, sent again by a new leader");
      log.currentTerm(9);
      log.append(2, one(9, 1));
      log.deleteAllEntriesStartingFrom(2);
      assertEquals(3, log.currentTerm(), "a deleted tail");
      log.currentTerm(1);
    }
    try (FileBasedLog log = openStockLog()) {
      assertEquals(1, log.currentTerm(), "the member could vote twice in a term");
    }
    try (DurableLog log = openDurableLog()) {
      log.currentTerm(7);
      log.append(1, one(3, 1));
      assertEquals(7, log.currentTerm());
      log.currentTerm(9);
      log.append(2, one(9, 1));
      log.deleteAllEntriesStartingFrom(2);
      assertEquals(9, log.currentTerm());
      assertThrows(IllegalArgumentException.class, () -> log.currentTerm(1));
    }
    try (DurableLog log = openDurableLog()) {
      assertEquals(9, log.currentTerm());
    }
  }

  @Test
  void onlyStockChangesVoteWithinTerm() throws Exception {
    Address a = new UUID(1, 1);
    Address b = new UUID(2, 2);
    try (FileBasedLog log = openStockLog()) {
      log.currentTerm(3);
      log.votedFor(a);
      log.votedFor(b);
      assertEquals(b, log.votedFor());
    }
    try (DurableLog log = openDurableLog()) {
      log.currentTerm(3);
      log.votedFor(a);
      assertThrows(IllegalStateException.class, () -> log.votedFor(b));
    }
  }

  /** Simulates a crash between the snapshot and the truncation. */
  @Test
  void onlyStockReplaysEntriesCoveredBySnapshot() throws Exception {
    try (FileBasedLog log = openStockLog()) {
      log.append(1, entries(1, 10, PAYLOAD));
      log.commitIndex(10);
      log.setSnapshot(ByteBuffer.wrap(new byte[] {10}));
    }
    try (FileBasedLog log = openStockLog()) {
      assertNotNull(log.getSnapshot(), "the snapshot covers entries 1 to 10");
      long replayedFrom = Math.max(1, log.firstAppended() + 1);
      assertEquals(1, replayedFrom, "the same entries are replayed");
      assertEquals(10, log.commitIndex());
    }
    try (DurableLog log = openDurableLog()) {
      log.append(1, entries(1, 10, PAYLOAD));
      log.commitIndex(10);
      try (SnapshotSink sink = log.beginSnapshot(10, 1)) {
        sink.write(10);
        sink.commit();
      }
    }
    try (DurableLog log = openDurableLog()) {
      assertNotNull(log.getSnapshot());
      assertEquals(11, log.firstAppended() + 1, "where a replay would begin");
    }
  }

  @Test
  void onlyStockAcceptsDamagedSnapshot() throws Exception {
    commitTenEntriesInBothLogs();
    try (FileBasedLog log = openStockLog()) {
      log.setSnapshot(ByteBuffer.wrap(new byte[100]));
      log.truncate(10);
    }
    flipBit(temporary.resolve("stock").resolve("state_snapshot.raft"), 50);
    try (FileBasedLog log = openStockLog()) {
      assertFalse(ByteBuffer.wrap(new byte[100]).equals(log.getSnapshot()));
    }
    try (DurableLog log = openDurableLog()) {
      log.append(11, entries(1, 200, 100));
      log.commitIndex(200);
      log.setSnapshot(ByteBuffer.wrap(new byte[100]));
      log.truncate(200);
      assertTrue(log.firstStored() > 1);
    }
    flipBit(LogTesting.files(temporary.resolve("ours"), "snapshot-").get(0), 50);
    assertThrows(DamagedLogException.class, this::openDurableLog);
  }

  private static void truncate(Path file, long length) throws Exception {
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      opened.setLength(length);
    }
  }
}
