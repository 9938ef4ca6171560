package dev.muster.store.raft.log;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.function.ThrowingSupplier;
import org.junit.jupiter.api.io.TempDir;

/** Checks that whatever the log has shown to its caller survives a power cut. */
class PowerCutTest {
  private static final Address CANDIDATE = new org.jgroups.util.UUID(1, 2);

  private static final List<ThrowingConsumer<DurableLog>> WRITES =
      List.of(
          log -> log.vote(1, CANDIDATE),
          log -> log.append(1, entries(1, 2)),
          log -> log.append(3, entries(1, 9)),
          log -> log.currentTerm(2),
          log -> log.append(3, entries(2, 8)),
          log -> {
            log.commitIndex(8);
            snapshot(log, 8, 2).commit();
          },
          log -> log.compact(8),
          log -> log.installSnapshot(snapshot(log, 20, 3)),
          log -> log.append(21, entries(3, 1)));

  private SimulatedDisk disk;
  private ThrowingSupplier<Boolean> onSync = () -> true;

  @BeforeEach
  void createDisk(@TempDir Path directory) {
    disk = new SimulatedDisk(directory, () -> assertDoesNotThrow(onSync));
  }

  @Test
  void everyWriteIsDurableWhenItReturns() throws Throwable {
    DurableLog log = open();
    for (var write : WRITES) {
      write.accept(log);
      log = assertSurvivesPowerCut(log);
    }
    assertEquals(21, log.lastAppended());
    log.close();
  }

  /** The restarted process reads such a write from the page cache, and then acknowledges it. */
  @Test
  void aWriteThatAKillKeptFromBeingSyncedIsDurableAfterTheRestart() throws Throwable {
    int kills = 0;
    for (boolean finished = false; !finished; kills++) {
      disk.erase();
      DurableLog log = open();
      AtomicInteger syncsLeft = new AtomicInteger(kills);
      onSync =
          () -> {
            if (syncsLeft.getAndDecrement() == 0) {
              throw new InterruptedException("killed");
            }
            return true;
          };
      try {
        for (var write : WRITES) {
          write.accept(log);
        }
        finished = true;
      } catch (AssertionError killed) {
        assertInstanceOf(InterruptedException.class, killed.getCause());
      }
      kill(log);
      assertSurvivesPowerCut(open()).close();
    }
    assertTrue(kills > WRITES.size());
  }

  @Test
  void theCopiesOfAVoteAreSyncedOneAfterTheOther() throws IOException {
    try (DurableLog log = open()) {
      List<List<Integer>> synced = new ArrayList<>();
      onSync = () -> synced.add(disk.unsyncedSectors(disk.root().resolve("vote")));
      log.vote(1, CANDIDATE);
      assertEquals(List.of(List.of(TwoSlotFile.SLOT_BYTES), List.of(0)), synced);
    }
  }

  @Test
  void aLargeSnapshotIsSyncedInParts() throws IOException {
    try (DurableLog log = open();
        SnapshotSink sink = log.beginSnapshot(1, 1)) {
      AtomicInteger syncs = new AtomicInteger();
      onSync = () -> syncs.incrementAndGet() > 0;
      sink.write(new byte[9 << 20]);
      assertEquals(1, syncs.get());
    }
  }

  /** The control. */
  @Test
  void aDiskThatIgnoresSyncsFailsTheCheck() throws IOException {
    DurableLog log = open();
    onSync = () -> false;
    log.append(1, entries(1, 1));
    assertThrows(AssertionError.class, () -> assertSurvivesPowerCut(log));
  }

  private DurableLog assertSurvivesPowerCut(DurableLog log) throws IOException {
    List<Object> before = content(log);
    kill(log);
    disk.cutPower(() -> false);
    try (DurableLog restarted = open()) {
      assertEquals(before, content(restarted));
    }
    return open();
  }

  private void kill(DurableLog log) {
    onSync = () -> false;
    log.close();
    onSync = () -> true;
  }

  private static List<Object> content(DurableLog log) {
    return Arrays.asList(
        log.currentTerm(),
        log.votedFor(),
        log.firstAppended(),
        LongStream.rangeClosed(log.firstAppended(), log.lastAppended())
            .mapToObj(log::termAt)
            .toList());
  }

  private DurableLog open() throws IOException {
    return DurableLog.open(
        disk.root(), LogOptions.defaults().withSegmentBytes(4 << 10).withReserveBytes(0));
  }

  private static LogEntries entries(long term, int count) {
    return LogEntries.create(
        Stream.generate(() -> new LogEntry(term, new byte[900]))
            .limit(count)
            .toArray(LogEntry[]::new));
  }

  private static SnapshotSink snapshot(DurableLog log, long index, long term) throws IOException {
    SnapshotSink sink = log.beginSnapshot(index, term);
    sink.write(new byte[100]);
    return sink;
  }
}
