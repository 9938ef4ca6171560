package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.divergence.DivergedDirectory;
import dev.muster.store.raft.spi.Halt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests incarnations, the handling of diverged directories and the watchdog. */
class StartAndStopTest {
  @TempDir Path parent;
  private final List<Halt.Reason> halts = new ArrayList<>();
  private final Halt halt = (reason, message, cause) -> halts.add(reason);

  @Test
  void increasesIncarnationRegardlessOfClock() throws IOException {
    assertEquals(1_000, Incarnation.next(parent, 1_000));
    assertEquals(1_001, Incarnation.next(parent, 1_000));
    assertEquals(1_002, Incarnation.next(parent, 5));
    assertEquals(9_000, Incarnation.next(parent, 9_000));
  }

  @Test
  void explainsDamagedIncarnationFile() throws IOException {
    Files.writeString(parent.resolve("incarnation"), "x1");
    IOException rejected = assertThrows(IOException.class, () -> Incarnation.next(parent, 1_000));
    assertTrue(rejected.getMessage().contains("Delete the file"), rejected.getMessage());
  }

  @Test
  void movesOnlyDivergedDirectoryAside() throws IOException {
    Path directory = Files.createDirectory(parent.resolve("raft"));
    Files.writeString(directory.resolve("log"), "kept");
    Halt marking = DivergedDirectory.markOnDivergence(directory, halt);
    marking.halt(Halt.Reason.DISK, "full", new IOException());
    DivergedDirectory.moveAsideIfMarked(directory);
    assertTrue(Files.exists(directory));
    marking.halt(Halt.Reason.DIVERGED, "differs", new IllegalStateException());
    assertEquals(List.of(Halt.Reason.DISK, Halt.Reason.DIVERGED), halts);
    DivergedDirectory.moveAsideIfMarked(directory);
    assertFalse(Files.exists(directory));
    Path aside = divergedCopies().get(0);
    assertEquals("kept", Files.readString(aside.resolve("log")));
    assertEquals("differs\n", Files.readString(aside.resolve(DivergedDirectory.MARKER)));
    DivergedDirectory.moveAsideIfMarked(directory); // The directory no longer exists.
  }

  @Test
  void failsToStartAfterRepeatedDivergence() throws Exception {
    Path directory = parent.resolve("raft");
    for (int i = 0; i < DivergedDirectory.COPIES_MAX; i++) {
      Files.createDirectory(parent.resolve("raft.diverged-" + i));
    }
    Files.createDirectory(directory);
    DivergedDirectory.moveAsideIfMarked(directory); // Without a marker, nothing happens.
    Files.writeString(directory.resolve(DivergedDirectory.MARKER), "differs");
    assertThrows(IOException.class, () -> DivergedDirectory.moveAsideIfMarked(directory));
    assertTrue(Files.exists(directory.resolve(DivergedDirectory.MARKER)));
    Files.delete(parent.resolve("raft.diverged-0"));
    DivergedDirectory.moveAsideIfMarked(directory);
    assertFalse(Files.exists(directory));
  }

  private List<Path> divergedCopies() throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.filter(path -> path.toString().contains(".diverged-")).toList();
    }
  }

  @Test
  void watchdogHaltsOnlyWithoutProgress() {
    AtomicLong progress = new AtomicLong();
    RaftWatchdog watchdog = new RaftWatchdog(progress::get, halt);
    for (int i = 0; i < 200; i++) {
      if (i % 29 == 0) {
        progress.incrementAndGet();
      }
      watchdog.check();
    }
    assertEquals(List.of(), halts);
    for (int i = 0; i <= RaftWatchdog.STUCK_AFTER.toSeconds() && halts.isEmpty(); i++) {
      watchdog.check();
    }
    assertEquals(List.of(Halt.Reason.STUCK), halts);
  }
}
