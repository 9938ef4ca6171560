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

class AuditCheckpointerTest {
  private final LocalStore store = new LocalStore();

  @TempDir private Path directory;

  private AuditLog open() throws IOException {
    return AuditLog.open(
        directory,
        "n1",
        new AuditLog.Retention(Duration.ofDays(1), 1 << 24),
        System::currentTimeMillis);
  }

  private static void record(AuditLog log, String action) throws Exception {
    log.record(AuditEntry.system(action, Map.of())).get(60, TimeUnit.SECONDS);
    log.fsync();
  }

  private void checkpoint(AuditLog log) {
    new AuditCheckpointer(store, "n1", log, Runnable::run).checkpoint();
  }

  private static List<String> lines(AuditLog log) throws IOException {
    return log.search(new AuditQuery(AuditFilter.ALL, false, null, 100)).lines();
  }

  @Test
  void checkpointsNewestRecord() throws Exception {
    try (AuditLog log = open()) {
      checkpoint(log);
      assertNull(ChainHead.readCheckpoint(store.local(), "n1"));
      record(log, "one");
      record(log, "two");
      checkpoint(log);
      ChainHead expected = new ChainHead(2, AuditLine.hash(lines(log).get(1)));
      assertEquals(expected, ChainHead.readCheckpoint(store.local(), "n1"));
    }
  }

  @Test
  void recordsBreakAfterLogIsDeleted() throws Exception {
    try (AuditLog log = open()) {
      record(log, "one");
      record(log, "two");
      checkpoint(log);
    }
    for (AuditFile file : AuditFile.list(directory)) {
      Files.delete(file.path());
    }
    try (AuditLog log = open()) {
      record(log, "start");
      assertEquals(
          "Record 2 is missing, although the cluster checkpointed it.",
          log.verify(ChainHead.readCheckpoint(store.local(), "n1")).fault());
      checkpoint(log);
      String breakRecord = lines(log).get(1);
      assertTrue(breakRecord.contains("\"audit.break\""), breakRecord);
      // The break record is itself checkpointed, so it cannot be removed unnoticed.
      assertEquals(
          new ChainHead(2, AuditLine.hash(breakRecord)),
          ChainHead.readCheckpoint(store.local(), "n1"));
      record(log, "next");
      checkpoint(log);
      assertEquals("", log.verify(ChainHead.readCheckpoint(store.local(), "n1")).fault());
      assertEquals(3, lines(log).size());
    }
  }
}
