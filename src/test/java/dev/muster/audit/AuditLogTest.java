package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the audit log writes and expires records. */
@Tag("extended")
class AuditLogTest extends AuditLogFixture {

  private static void assertChained(List<String> lines) {
    for (int i = 1; i < lines.size(); i++) {
      assertTrue(lines.get(i).endsWith(previousField(lines.get(i - 1))), lines.get(i));
    }
  }

  @Test
  void recordsALossOnceItIsWritableWithoutARequest() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      // The first file cannot be created, as on a full disk.
      Path obstacle = Files.createDirectory(AuditFile.at(directory, 1, clock.get()).path());
      record(log, entry("a", "", AuditOutcome.DONE));
      assertEquals(1, log.lostRecords());
      Files.delete(obstacle);

      Await.until("the loss is recorded", () -> log.lostRecords() == 0);
      assertEquals("", log.verify(null).fault());
      assertEquals(1, log.verify(null).gaps().size());
    }
  }

  @Test
  void failsItsCheckWhileItIsUnwritable() throws Exception {
    AuditLog log = open(UNLIMITED);
    record(log, entry("a", "", AuditOutcome.DONE));
    assertEquals("", log.verify(null).fault());

    log.close(); // Its files stay readable, as on a full disk.
    record(log, entry("b", "", AuditOutcome.DONE));
    assertEquals("The log cannot be written. Records lost so far: 1.", log.verify(null).fault());
  }

  @Test
  @Tag("gate")
  void writesJsonLines() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      record(log, entry("namespaces/shop/configs/a", "so \"they\" say", AuditOutcome.DONE));
      assertEquals(
          List.of(
              "{\"node\":\"n1\",\"number\":1,\"at\":\"2027-01-15T08:00:00.000Z\",\"who\":\"ci\","
                  + "\"kind\":\"token\",\"from\":\"10.0.0.7\",\"action\":\"config.put\","
                  + "\"subject\":\"namespaces/shop/configs/a\",\"outcome\":\"done\","
                  + "\"revision\":7,\"message\":\"so \\\"they\\\" say\",\"facts\":{},"
                  + "\"previous\":\"\"}"),
          searchAll(log, AuditFilter.ALL));
    }
  }

  @Test
  @Tag("gate")
  void numbersConcurrentRecordsWithoutGaps() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      List<CompletableFuture<Void>> written =
          IntStream.range(0, 5_000)
              .parallel()
              .mapToObj(i -> log.record(entry("a/" + i, "", AuditOutcome.DONE)))
              .toList();
      CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
      List<String> lines = searchAll(log, AuditFilter.ALL);
      assertEquals(
          IntStream.rangeClosed(1, 5_000).mapToObj(i -> (long) i).toList(), numbers(lines));
      assertChained(lines);
    }
  }

  @Test
  @Tag("gate")
  void resumesAfterTruncatingPartialLine() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      record(log, entry("a", "", AuditOutcome.DONE));
    }
    Path file = AuditFile.list(directory).get(0).path();
    Files.writeString(file, "{\"node\":\"n1\",\"num", StandardOpenOption.APPEND);
    clock.addAndGet(-60_000); // The clock goes backwards.
    try (AuditLog log = open(UNLIMITED)) {
      record(log, entry("b", "", AuditOutcome.DONE));
      List<String> lines = searchAll(log, AuditFilter.ALL);
      assertEquals(List.of(1L, 2L), numbers(lines));
      assertChained(lines);
      assertEquals(positionOf(lines.get(0)).atMillis(), positionOf(lines.get(1)).atMillis());
      assertEquals(1, AuditFile.list(directory).size());
    }
  }

  @Test
  void deletesFilesByAgeAndSize() throws Exception {
    String message = "x".repeat(1_000);
    try (AuditLog log =
        open(new AuditLog.Retention(Duration.ofDays(2), 3L * AuditLimits.FILE_BYTES_MAX))) {
      for (int day = 0; day < 4; day++) {
        fill(log, message);
        clock.addAndGet(Duration.ofDays(1).toMillis());
      }
      // Retention runs with a write. Without this one, batch sizes would decide what is left.
      record(log, entry("a", "", AuditOutcome.DONE));
      List<String> lines = searchAll(log, AuditFilter.ALL);
      assertTrue(
          positionOf(lines.get(0)).atMillis() >= clock.get() - Duration.ofDays(3).toMillis(),
          lines.get(0));
      assertTrue(positionOf(lines.get(0)).number() > 1);
      assertChained(lines);
      for (int i = 0; i < 5; i++) {
        fill(log, message);
      }
      assertTrue(AuditFile.list(directory).size() <= 4, directory.toString());
      assertEquals("", log.verify(log.head()).fault());
      assertEquals(
          "Record 1 is missing, although the cluster checkpointed it.",
          log.verify(new ChainHead(1, "hash of a deleted record")).fault());
      Files.delete(AuditFile.list(directory).get(0).path());
      long first = AuditFile.list(directory).get(0).firstNumber();
      assertEquals("The records before " + first + " are missing.", log.verify(null).fault());
    }
  }

  @Test
  void expiresRecordsOfQuietLog() throws Exception {
    try (AuditLog log = open(new AuditLog.Retention(Duration.ofDays(30), 1 << 30))) {
      for (int day = 0; day < 100; day++) {
        record(log, entry("a", "", AuditOutcome.DONE));
        checkpoint(log);
        clock.addAndGet(Duration.ofDays(1).toMillis());
      }
      Duration oldest =
          Duration.ofMillis(
              clock.get() - positionOf(searchAll(log, AuditFilter.ALL).get(0)).atMillis());
      assertTrue(oldest.toDays() >= 30 && oldest.toDays() <= 36, oldest.toString());
      assertEquals("", log.verify(null).fault());
    }
  }

  @Test
  void recordingDoesNotBlockOnDisk() throws Exception {
    CompletableFuture<Long> disk =
        new CompletableFuture<>(); // Blocks the writer, which reads the clock first.
    int total = 2 * AuditLimits.QUEUED_MAX + 1;
    try (AuditLog log = AuditLog.open(directory, "n1", UNLIMITED, disk::join)) {
      List<CompletableFuture<Void>> written =
          IntStream.range(0, total)
              .mapToObj(i -> log.record(entry("a/" + i, "", AuditOutcome.DONE)))
              .toList();
      assertFalse(written.get(0).isDone());
      disk.complete(1_800_000_000_000L);
      CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
      record(log, AuditEntry.system("audit.end", Map.of()));
      Matcher lost =
          Pattern.compile("\"records\":\"(\\d+)\"")
              .matcher(searchAll(log, AuditFilter.ALL).toString());
      assertTrue(lost.find());
      int recorded =
          searchAll(log, new AuditFilter(0, Long.MAX_VALUE, Map.of(AuditFilter.ACTION, "config")))
              .size();
      assertEquals(total, recorded + Integer.parseInt(lost.group(1)));
    }
  }

  @Test
  @Tag("gate")
  void countsUnwritableEntriesAsLost() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      Files.delete(directory); // Simulates a full disk.
      record(log, entry("a", "", AuditOutcome.DONE));
      record(log, entry("b", "", AuditOutcome.DONE));
      Files.createDirectory(directory);
      record(log, entry("c", "", AuditOutcome.DONE));
      List<String> lines = searchAll(log, AuditFilter.ALL);
      assertEquals(List.of(1L, 2L), numbers(lines));
      assertTrue(lines.get(0).contains("audit.lose"), lines.get(0));
      assertTrue(lines.get(0).contains("{\"records\":\"2\"}"), lines.get(0));
    }
  }

  @Test
  @Tag("gate")
  void durableWriteIsFsyncedOrFails() throws Exception {
    AuditLog log = open(UNLIMITED);
    List<AuditEntry> entries =
        List.of(entry("a", "", AuditOutcome.DONE), entry("b", "", AuditOutcome.DONE));
    Files.delete(directory);
    assertThrows(
        ExecutionException.class, () -> log.recordDurably(entries).get(60, TimeUnit.SECONDS));
    Files.createDirectory(directory);
    log.recordDurably(entries).get(60, TimeUnit.SECONDS);
    assertEquals(2, log.head().number(), "the failed write is not counted as lost");
    log.close();
    assertThrows(
        ExecutionException.class, () -> log.recordDurably(entries).get(60, TimeUnit.SECONDS));
  }

  /** Writes about one file of records. */
  private static void fill(AuditLog log, String message) throws Exception {
    List<CompletableFuture<Void>> written =
        IntStream.range(0, AuditLimits.FILE_BYTES_MAX / 1_200)
            .mapToObj(i -> log.record(entry("a", message, AuditOutcome.DONE)))
            .toList();
    CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
    checkpoint(log);
  }

  private static void checkpoint(AuditLog log) throws IOException {
    log.fsync();
    log.markCheckpointed(log.head());
  }

  @Test
  @Tag("gate")
  void limitsRecordedFailures() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      for (int i = 0; i < AuditLimits.FAILURES_PER_ADDRESS_MAX + 5; i++) {
        record(log, entry("a", "", AuditOutcome.REFUSED));
      }
      record(log, entry("a", "", AuditOutcome.DONE));
      log.endFailureWindow();
      record(log, entry("a", "", AuditOutcome.REFUSED));
      List<String> lines = searchAll(log, AuditFilter.ALL);
      assertEquals(AuditLimits.FAILURES_PER_ADDRESS_MAX + 3, lines.size());
      String summary = lines.get(lines.size() - 2);
      assertTrue(
          summary.contains("audit.leave-out") && summary.contains("{\"records\":\"5\"}"), summary);
    }
  }

  @Test
  @Tag("gate")
  void redactsTokensInEveryField() throws Exception {
    String secret = "0123456789abcdef0123456789abcdef01234567";
    String token = "muster_my_ci_" + secret;
    try (AuditLog log = open(UNLIMITED)) {
      record(
          log,
          new AuditEntry(
              token,
              "token",
              token,
              token,
              "token.delete",
              "access/tokens/" + token,
              "for " + token + " and eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2lnbmF0dXJl",
              AuditOutcome.FAILED,
              null,
              0,
              Map.of("why", token)));
      String line = searchAll(log, AuditFilter.ALL).get(0);
      assertFalse(line.contains(secret) || line.contains("c2lnbmF0dXJl"), line);
      assertTrue(line.contains("\"subject\":\"access/tokens/muster_my_ci_...\""), line);
    }
  }
}
