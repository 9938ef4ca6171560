package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class AuditLogTest {
  private static final AuditLog.Retention UNLIMITED =
      new AuditLog.Retention(Duration.ofDays(9), 1 << 30);

  /** Held in a field, because the logger would lose its level if it were garbage-collected. */
  private static final Logger RECORDS = Logger.getLogger("muster.audit");

  @TempDir private Path directory;
  private final AtomicLong clock = new AtomicLong(1_800_000_000_000L);

  @BeforeAll
  static void silenceRecordLogger() {
    RECORDS.setLevel(Level.OFF);
  }

  private AuditLog open(AuditLog.Retention retention) throws IOException {
    return AuditLog.open(directory, "n1", retention, clock::get);
  }

  private static AuditEntry entry(String subject, String message, AuditOutcome outcome) {
    return new AuditEntry(
        "ci", "token", "", "10.0.0.7", "config.put", subject, message, outcome, null, 7, Map.of());
  }

  private static void record(AuditLog log, AuditEntry entry) throws Exception {
    if (log.shouldRecord(entry.outcome(), entry.from())) {
      log.record(entry).get(60, TimeUnit.SECONDS);
    }
  }

  private static List<String> searchAll(AuditLog log, AuditFilter filter) throws IOException {
    List<String> lines = new ArrayList<>();
    AuditPosition after = null;
    do {
      AuditSearchResult result = log.search(new AuditQuery(filter, false, after, 1_000));
      lines.addAll(result.lines());
      after = result.resumeAfter();
    } while (after != null);
    return lines;
  }

  private static List<Long> numbers(List<String> lines) {
    return lines.stream().map(AuditLogTest::positionOf).map(AuditPosition::number).toList();
  }

  private static AuditPosition positionOf(String line) {
    @Nullable AuditPosition position = AuditLine.parsePosition(line);
    assertNotNull(position, line);
    return position;
  }

  private static void assertChained(List<String> lines) {
    for (int i = 1; i < lines.size(); i++) {
      assertTrue(lines.get(i).endsWith(previousField(lines.get(i - 1))), lines.get(i));
    }
  }

  @Test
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
  void verifiesWhileRetentionDeletesFiles() throws Exception {
    try (AuditLog log = open(new AuditLog.Retention(Duration.ofDays(1), 1 << 30))) {
      CompletableFuture<Void> written =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0;
                    i < 300;
                    i++) { // Each iteration starts a new file and deletes the oldest.
                  log.record(entry("a", "", AuditOutcome.DONE)).join();
                  log.fsync();
                  log.markCheckpointed(log.head());
                  clock.addAndGet(Duration.ofDays(1).toMillis() / AuditLimits.FILES_MIN);
                }
              });
      while (!written.isDone()) {
        assertEquals("", log.verify(null).fault());
      }
      written.join();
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
  void searchesByFieldAndTimeWithPaging() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      for (int i = 0; i < 10; i++) {
        record(
            log,
            entry("namespaces/" + (i % 2 == 0 ? "shop" : "shop2") + "/x", "", AuditOutcome.DONE));
        clock.addAndGet(1_000);
      }
      record(log, entry("other", "\"subject\":\"namespaces/shop\"", AuditOutcome.DONE));
      AuditFilter shop =
          new AuditFilter(0, Long.MAX_VALUE, Map.of(AuditFilter.SUBJECT, "namespaces/shop"));
      assertEquals(List.of(1L, 3L, 5L, 7L, 9L), numbers(searchAll(log, shop)));

      AuditSearchResult newest = log.search(new AuditQuery(shop, true, null, 2));
      assertEquals(List.of(9L, 7L), numbers(newest.lines()));
      AuditSearchResult rest = log.search(new AuditQuery(shop, true, newest.resumeAfter(), 9));
      assertEquals(List.of(5L, 3L, 1L), numbers(rest.lines()));
      assertNull(rest.resumeAfter());

      long start = 1_800_000_000_000L;
      AuditFilter timeRange =
          new AuditFilter(start + 2_000, start + 4_000, Map.of(AuditFilter.ACTION, "config"));
      assertEquals(List.of(3L, 4L, 5L), numbers(searchAll(log, timeRange)));
      assertEquals(
          List.of(),
          searchAll(log, new AuditFilter(0, Long.MAX_VALUE, Map.of(AuditFilter.ACTION, "conf"))));
    }
  }

  @Test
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "changed   | Record 4 was modified after record 5 was written.",
        "removed   | Record 3 is followed by record 5.",
        "renamed   | Record 4 was modified after record 5 was written.",
        "reordered | Record 3 is followed by record 5.",
        "garbled   | The line after record 3 is not a valid record.",
        "cut       | Record 6 is missing, although the cluster checkpointed it.",
        "forged    | Record 6 differs from the one that the cluster checkpointed.",
        "untouched | ",
      })
  void detectsTampering(String tampering, @Nullable String fault) throws Exception {
    ChainHead head;
    try (AuditLog log = open(UNLIMITED)) {
      for (int i = 0; i < 6; i++) {
        record(log, entry("a/" + i, "", AuditOutcome.DONE));
      }
      head = new ChainHead(6, AuditLine.hash(searchAll(log, AuditFilter.ALL).get(5)));
      assertEquals(new ChainVerification(1, 6, ""), log.verify(head));
    }
    Path file = AuditFile.list(directory).get(0).path();
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    switch (tampering) {
      case "changed" -> lines.set(3, lines.get(3).replace("10.0.0.7", "10.0.0.8"));
      case "removed" -> lines.remove(3);
      case "renamed" -> { // The fifth record replaces the fourth.
        lines.set(3, lines.get(4).replace("\"number\":5", "\"number\":4"));
        lines.set(3, lines.get(3).replaceAll("\"previous\":.*", previousField(lines.get(2))));
      }
      case "reordered" -> Collections.swap(lines, 3, 4);
      case "garbled" -> lines.set(3, "{}");
      case "cut" -> lines.remove(5);
      case "forged" -> { // All hashes are consistent.
        lines.set(4, lines.get(4).replace("10.0.0.7", "10.0.0.8"));
        lines.set(5, lines.get(5).replaceAll("\"previous\":.*", previousField(lines.get(4))));
      }
      default -> {}
    }
    Files.write(file, lines);
    try (AuditLog log = open(UNLIMITED)) {
      assertEquals(fault == null ? "" : fault, log.verify(head).fault());
      log.verifyCheckpoint(head);
      record(log, entry("next", "", AuditOutcome.DONE));
      boolean breakRecorded =
          searchAll(log, AuditFilter.ALL).stream().anyMatch(line -> line.contains("audit.break"));
      assertEquals(tampering.equals("cut") || tampering.equals("forged"), breakRecorded);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "changed   | Record 3 differs from the one that the node wrote.",
        "cut       | Record 3 is missing, although the node wrote it.",
        "deleted   | Record 3 is missing, although the node wrote it.",
        "added     | Record 4 was not written by this node.",
        "untouched | ",
      })
  void detectsTamperingWithNewestRecordWhileRunning(String tampering, @Nullable String fault)
      throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      for (int i = 0; i < 3; i++) {
        record(log, entry("a/" + i, "", AuditOutcome.DONE));
      }
      Path file = AuditFile.list(directory).get(0).path();
      List<String> lines = new ArrayList<>(Files.readAllLines(file));
      switch (tampering) {
        case "changed" -> lines.set(2, lines.get(2).replace("10.0.0.7", "10.0.0.8"));
        case "cut" -> lines.remove(2);
        case "added" ->
            lines.add(
                AuditLine.encode(
                    new AuditPosition(clock.get(), "n1", 4),
                    entry("a", "", AuditOutcome.DONE),
                    AuditLine.hash(lines.get(2))));
        default -> {}
      }
      Files.write(file, lines);
      if (tampering.equals("deleted")) {
        Files.delete(file);
      }
      assertEquals(fault == null ? "" : fault, log.verify(null).fault());
    }
  }

  @Test
  void verifiesDuringWrites() throws Exception {
    try (AuditLog log = open(UNLIMITED)) {
      CompletableFuture<Void> written =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 2_000; i++) {
                  log.record(entry("a", "", AuditOutcome.DONE)).join();
                }
              });
      while (!written.isDone()) {
        assertEquals("", log.verify(null).fault());
      }
      written.join();
    }
  }

  private static String previousField(String line) {
    return "\"previous\":\"" + AuditLine.hash(line) + "\"}";
  }

  /** A page must end where a node stopped searching, because that node may have more records. */
  @Test
  void mergesPagesWithoutSkippingRecords() throws Exception {
    List<String> firstNode = lines("n1", 1, 2, 3, 4, 5, 6);
    List<String> secondNode = lines("n2", 10, 20, 30);
    List<String> collected = new ArrayList<>();
    AuditPosition before = null;
    do {
      ClusterAuditLog.MergedPage page =
          ClusterAuditLog.merge(
              List.of(searchResult(firstNode, before, 2), searchResult(secondNode, before, 2)),
              2,
              Collections.emptySortedSet());
      collected.addAll(page.lines());
      before = page.next();
    } while (before != null);
    List<Long> times = collected.stream().map(line -> positionOf(line).atMillis()).toList();
    assertEquals(List.of(30L, 20L, 10L, 6L, 5L, 4L, 3L, 2L, 1L), times);
  }

  private static List<String> lines(String node, int... times) {
    return IntStream.range(0, times.length)
        .mapToObj(
            i ->
                AuditLine.encode(
                    new AuditPosition(times[i], node, i + 1),
                    entry("a", "", AuditOutcome.DONE),
                    ""))
        .toList();
  }

  private static AuditSearchResult searchResult(
      List<String> lines, @Nullable AuditPosition before, int max) {
    List<String> matching =
        lines.stream()
            .filter(line -> before == null || positionOf(line).compareTo(before) < 0)
            .sorted((one, other) -> positionOf(other).compareTo(positionOf(one)))
            .collect(Collectors.toList());
    return matching.size() <= max
        ? new AuditSearchResult(matching, null)
        : new AuditSearchResult(matching.subList(0, max), positionOf(matching.get(max - 1)));
  }

  @Test
  void everyFilterFieldIsWritten() {
    String line =
        AuditLine.encode(
            new AuditPosition(1, "n1", 1),
            new AuditEntry(
                "a", "token", "b", "c", "d", "e", "f", AuditOutcome.DONE, "g", 1, Map.of()),
            "");
    for (String field :
        Set.of(
            AuditFilter.WHO,
            AuditFilter.KIND,
            AuditFilter.AUTHOR,
            AuditFilter.FROM,
            AuditFilter.ACTION,
            AuditFilter.SUBJECT,
            AuditFilter.OUTCOME)) {
      assertTrue(line.contains("\"" + field + "\":\""), field);
    }
  }
}
