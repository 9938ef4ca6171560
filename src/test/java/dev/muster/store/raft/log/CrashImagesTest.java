package dev.muster.store.raft.log;

import static dev.muster.store.raft.log.LogTesting.SMALL;
import static dev.muster.store.raft.log.LogTesting.entries;
import static dev.muster.store.raft.log.LogTesting.one;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates a crash after every fsync of an operation, by copying the directory at that point. Each
 * copy must open as the log before or after the operation.
 */
class CrashImagesTest {
  @TempDir Path temporary;

  private final List<Path> images = new ArrayList<>();
  private boolean recording;

  private DurableLog open() throws IOException {
    return DurableLog.open(
        temporary.resolve("log"), SMALL.withFsync(true).withFsyncListener(nanos -> captureImage()));
  }

  private void captureImage() {
    if (recording) {
      Path image = temporary.resolve("image-" + images.size());
      try {
        LogTesting.copy(temporary.resolve("log"), image);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      images.add(image);
    }
  }

  private interface Operation {
    void on(DurableLog log) throws Exception;
  }

  /** Runs the operation, and returns the distinct states that its crash images recover to. */
  private Set<String> recoveredStates(DurableLog log, Operation operation) throws Exception {
    String before = describe(log);
    images.clear();
    recording = true;
    captureImage();
    operation.on(log);
    captureImage();
    recording = false;
    Set<String> seen = new LinkedHashSet<>();
    for (Path image : images) {
      try (DurableLog opened = DurableLog.open(image, SMALL)) {
        String found = describe(opened);
        seen.add(found);
        long next = opened.lastAppended() + 1;
        opened.append(next, one(opened.currentTerm(), 3));
      }
      try (DurableLog again = DurableLog.open(image, SMALL)) {
        assertTrue(again.lastAppended() > again.firstAppended());
      }
    }
    assertTrue(images.size() > 2, "the operation made no fsync");
    assertEquals(before, seen.iterator().next());
    assertTrue(seen.contains(describe(log)));
    return seen;
  }

  /** Describes the log, except for the commit index, which a crash may lower. */
  private static String describe(DurableLog log) {
    StringBuilder text = new StringBuilder();
    text.append("snapshot ").append(log.firstAppended());
    for (long i = Math.max(1, log.firstAppended()); i <= log.lastAppended(); i++) {
      text.append(' ').append(i).append(':').append(log.termAt(i));
    }
    return text.toString();
  }

  @Test
  void truncationIsAtomic() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 300, 50));
      log.commitIndex(20);
      assertEquals(2, recoveredStates(log, l -> l.deleteAllEntriesStartingFrom(30)).size());
      assertEquals(29, log.lastAppended());
    }
  }

  @Test
  void replacingTailRecoversConsistently() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 100, 50));
      log.commitIndex(20);
      Set<String> seen = recoveredStates(log, l -> l.append(30, one(2, 4)));
      assertTrue(seen.size() <= 3, "before, cut, after: " + seen.size());
    }
  }

  @Test
  void snapshotAndCompactionAreAtomic() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 300, 50));
      log.commitIndex(250);
      Operation operation =
          l -> {
            try (SnapshotSink sink = l.beginSnapshot(220, 1)) {
              sink.write(new byte[100]);
              sink.commit();
            }
            l.compact(250);
          };
      assertEquals(2, recoveredStates(log, operation).size());
      assertEquals(220, log.firstAppended());
    }
  }

  @Test
  void installOverShorterLogIsAtomic() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 300, 50));
      log.commitIndex(250);
      assertEquals(2, recoveredStates(log, l -> install(l, 1_000, 3)).size());
      assertEquals(1_000, log.lastAppended());
    }
  }

  @Test
  void installOverConflictingLogIsAtomic() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 100, 50));
      log.commitIndex(90);
      log.append(101, entries(2, 300, 50));
      assertEquals(2, recoveredStates(log, l -> install(l, 200, 3)).size());
      assertEquals(200, log.lastAppended());
    }
  }

  @Test
  void installOverMatchingLogIsAtomic() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 300, 50));
      assertEquals(2, recoveredStates(log, l -> install(l, 200, 1)).size());
      assertEquals(300, log.lastAppended());
    }
  }

  @Test
  void storesStockSnapshotOnlyWithItsIndex() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 300, 50));
      log.commitIndex(250);
      Operation operation =
          l -> {
            l.setSnapshot(java.nio.ByteBuffer.wrap(new byte[] {1}));
            l.truncate(250);
          };
      Set<String> seen = recoveredStates(log, operation);
      assertEquals(2, seen.size());
      assertTrue(seen.stream().anyMatch(s -> s.startsWith("snapshot 250 250:1")), "" + seen);
    }
  }

  @Test
  void keepsEarlierEntriesWhenAddingSegments() throws Exception {
    try (DurableLog log = open()) {
      log.append(1, entries(1, 10, 50));
      Set<String> seen = recoveredStates(log, l -> l.append(11, entries(1, 300, 50)));
      for (String state : seen) {
        assertTrue(state.startsWith("snapshot 0 1:1 2:1 3:1 4:1 5:1 6:1 7:1 8:1 9:1 10:1"));
      }
    }
  }

  private static void install(DurableLog log, long index, long term) throws IOException {
    try (SnapshotSink sink = log.beginSnapshot(index, term)) {
      sink.write(new byte[100]);
      log.installSnapshot(sink);
    }
  }
}
