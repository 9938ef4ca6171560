package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.replicated.LocalStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeadKeeperTest {
  private final LocalStore store = new LocalStore();

  @TempDir private Path directory;

  private Journal open() throws IOException {
    return Journal.open(
        directory,
        "n1",
        new Journal.Retention(Duration.ofDays(1), 1 << 24),
        System::currentTimeMillis);
  }

  private static void record(Journal journal, String action) throws Exception {
    journal.record(Attempt.byNode(action, Map.of())).get(60, TimeUnit.SECONDS);
    journal.force();
  }

  private void keep(Journal journal) {
    new HeadKeeper(store, "n1", journal, Runnable::run).keep();
  }

  private static List<String> lines(Journal journal) throws IOException {
    return journal.find(new Wish(Filter.ALL, false, null, 100)).lines();
  }

  @Test
  void theClusterRemembersTheEnd() throws Exception {
    try (Journal journal = open()) {
      keep(journal);
      assertNull(Head.of(store.local(), "n1"));
      record(journal, "one");
      record(journal, "two");
      keep(journal);
      Head expected = new Head(2, Line.hash(lines(journal).get(1)));
      assertEquals(expected, Head.of(store.local(), "n1"));
    }
  }

  @Test
  void aTrailThatWasThrownAwayTellsSo() throws Exception {
    try (Journal journal = open()) {
      record(journal, "one");
      record(journal, "two");
      keep(journal);
    }
    for (JournalFile file : JournalFile.list(directory)) {
      Files.delete(file.path());
    }
    try (Journal journal = open()) {
      record(journal, "start");
      assertEquals(
          "Record 2 is missing, although the cluster checkpointed it.",
          journal.check(Head.of(store.local(), "n1")).fault());
      keep(journal);
      String told = lines(journal).get(1);
      assertTrue(told.contains("\"audit.break\""), told);
      // The break record is itself checkpointed, so it cannot be removed unnoticed.
      assertEquals(new Head(2, Line.hash(told)), Head.of(store.local(), "n1"));
      record(journal, "next");
      keep(journal);
      assertEquals("", journal.check(Head.of(store.local(), "n1")).fault());
      assertEquals(3, lines(journal).size());
    }
  }
}
