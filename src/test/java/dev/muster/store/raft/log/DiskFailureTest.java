package dev.muster.store.raft.log;

import static dev.muster.store.raft.log.LogTesting.SMALL;
import static dev.muster.store.raft.log.LogTesting.entries;
import static dev.muster.store.raft.log.LogTesting.flipBit;
import static dev.muster.store.raft.log.LogTesting.one;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.log.LogTesting.RecordingHalt;
import dev.muster.store.raft.spi.Halt;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a nearly full disk rejects writes cleanly, and that a failing disk halts. */
class DiskFailureTest {
  @TempDir Path directory;

  @Test
  void rejectsWritesThatWouldUseReserve() throws Exception {
    AtomicLong free = new AtomicLong(1 << 20);
    LogOptions options = SMALL.withReserveBytes(100_000).withFreeSpace(path -> free.get());
    try (DurableLog log = DurableLog.open(directory, options)) {
      log.append(1, entries(1, 10, 50));
      log.commitIndex(10);
      assertTrue(log.isWritable());

      free.set(99_999);
      assertFalse(log.isWritable());
      Exception rejected = assertThrows(NoSpaceException.class, () -> log.append(11, one(2, 1)));
      assertTrue(rejected.getMessage().contains("99999 bytes free"), rejected.getMessage());
      assertThrows(NoSpaceException.class, () -> log.append(9 + 2, one(1, 1)));
      assertThrows(NoSpaceException.class, () -> log.beginSnapshot(5, 1));
      assertEquals(10, log.lastAppended());
      assertEquals(1, log.currentTerm(), "the rejected entry's term is not stored");

      // There is space for the preallocated segment, but not for another one.
      free.set(101_000);
      assertTrue(log.isWritable());
      log.append(11, one(2, 1));
      assertThrows(NoSpaceException.class, () -> log.append(12, entries(2, 100, 100)));
      assertEquals(11, log.lastAppended());

      try (SnapshotSink sink = log.beginSnapshot(5, 1)) {
        free.set(100);
        assertThrows(NoSpaceException.class, () -> sink.write(new byte[600_000]));
      }
      assertTrue(log.snapshot().isEmpty());
      free.set(1 << 20);
      log.append(12, entries(2, 100, 100));
    }
    try (DurableLog log = DurableLog.open(directory, SMALL)) {
      assertEquals(111, log.lastAppended());
    }
  }

  @Test
  void haltsOnIoErrorAndRejectsLaterOperations() throws Exception {
    RecordingHalt halts = new RecordingHalt();
    boolean[] broken = {false};
    LogOptions options =
        SMALL
            .withHalt(halts)
            .withFreeSpace(path -> {
              if (broken[0]) {
                throw new IOException("Input/output error");
              }
              return 1L << 40;
            });
    try (DurableLog log = DurableLog.open(directory, options)) {
      log.append(1, one(1, 1));
      broken[0] = true;
      Exception failed = assertThrows(UncheckedIOException.class, () -> log.append(2, one(1, 1)));
      assertTrue(failed.getMessage().contains("Input/output error"), failed.getMessage());
      broken[0] = false;
      assertEquals(List.of(Halt.Reason.DISK), halts.reasons);
      assertThrows(IllegalStateException.class, () -> log.append(2, one(1, 1)));
      assertThrows(IllegalStateException.class, () -> log.currentTerm(9));
      assertThrows(IllegalStateException.class, () -> log.get(1));
      assertFalse(log.isWritable());
    }
    assertEquals(List.of(Halt.Reason.DISK), halts.reasons);
    try (DurableLog log = DurableLog.open(directory, SMALL)) {
      assertEquals(1, log.lastAppended());
    }
  }

  @Test
  void haltsOnEntryCorruptedWhileRunning() throws Exception {
    RecordingHalt halts = new RecordingHalt();
    try (DurableLog log = DurableLog.open(directory, SMALL.withHalt(halts))) {
      log.append(1, entries(1, 200, 100));
      flipBit(LogTesting.files(directory, "segment-").get(0), 120);
      assertThrows(DamagedLogException.class, () -> log.get(1));
      assertEquals(List.of(Halt.Reason.UNREADABLE), halts.reasons);
    }
  }

  @Test
  void reportsOneFsyncPerBatch() throws Exception {
    AtomicLong fsyncs = new AtomicLong();
    AtomicLong totalNanos = new AtomicLong();
    LogOptions options =
        SMALL
            .withFsync(true)
            .withFsyncListener(nanos -> {
              fsyncs.incrementAndGet();
              totalNanos.addAndGet(nanos);
            });
    try (DurableLog log = DurableLog.open(directory, options)) {
      log.currentTerm(1);
      long before = fsyncs.get();
      log.append(1, entries(1, 20, 10));
      assertEquals(before + 1, fsyncs.get(), "one fsync per batch");
      assertTrue(totalNanos.get() > 0);
    }
  }
}
