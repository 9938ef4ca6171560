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
class JournalTest {
  private static final Journal.Retention ALL = new Journal.Retention(Duration.ofDays(9), 1 << 30);

  /** Held in a field, because the logger would lose its level if it were garbage-collected. */
  private static final Logger RECORDS = Logger.getLogger("muster.audit");

  @TempDir private Path directory;
  private final AtomicLong clock = new AtomicLong(1_800_000_000_000L);

  @BeforeAll
  static void keepRecordsOutOfTheLog() {
    RECORDS.setLevel(Level.OFF);
  }

  private Journal open(Journal.Retention retention) throws IOException {
    return Journal.open(directory, "n1", retention, clock::get);
  }

  private static Attempt attempt(String subject, String message, Outcome outcome) {
    return new Attempt(
        "ci", "token", "", "10.0.0.7", "config.put", subject, message, outcome, null, 7, Map.of());
  }

  private static void record(Journal journal, Attempt attempt) throws Exception {
    if (journal.admits(attempt.outcome(), attempt.from())) {
      journal.record(attempt).get(60, TimeUnit.SECONDS);
    }
  }

  private static List<String> all(Journal journal, Filter filter) throws IOException {
    List<String> lines = new ArrayList<>();
    Place beyond = null;
    do {
      Found found = journal.find(new Wish(filter, false, beyond, 1_000));
      lines.addAll(found.lines());
      beyond = found.reached();
    } while (beyond != null);
    return lines;
  }

  private static List<Long> numbers(List<String> lines) {
    return lines.stream().map(JournalTest::place).map(Place::number).toList();
  }

  private static Place place(String line) {
    @Nullable Place place = Line.place(line);
    assertNotNull(place, line);
    return place;
  }

  private static void assertChained(List<String> lines) {
    for (int i = 1; i < lines.size(); i++) {
      assertTrue(lines.get(i).endsWith(previous(lines.get(i - 1))), lines.get(i));
    }
  }

  @Test
  void writesLinesThatAnyoneCanRead() throws Exception {
    try (Journal journal = open(ALL)) {
      record(journal, attempt("namespaces/shop/configs/a", "so \"they\" say", Outcome.DONE));
      assertEquals(
          List.of(
              "{\"node\":\"n1\",\"number\":1,\"at\":\"2027-01-15T08:00:00.000Z\",\"who\":\"ci\","
                  + "\"kind\":\"token\",\"from\":\"10.0.0.7\",\"action\":\"config.put\","
                  + "\"subject\":\"namespaces/shop/configs/a\",\"outcome\":\"done\","
                  + "\"revision\":7,\"message\":\"so \\\"they\\\" say\",\"facts\":{},"
                  + "\"previous\":\"\"}"),
          all(journal, Filter.ALL));
    }
  }

  @Test
  void manyAtOnceLeaveNoGap() throws Exception {
    try (Journal journal = open(ALL)) {
      List<CompletableFuture<Void>> written =
          IntStream.range(0, 5_000)
              .parallel()
              .mapToObj(i -> journal.record(attempt("a/" + i, "", Outcome.DONE)))
              .toList();
      CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
      List<String> lines = all(journal, Filter.ALL);
      assertEquals(
          IntStream.rangeClosed(1, 5_000).mapToObj(i -> (long) i).toList(), numbers(lines));
      assertChained(lines);
    }
  }

  @Test
  void goesOnWhereItEndedAndCutsOffHalfALine() throws Exception {
    try (Journal journal = open(ALL)) {
      record(journal, attempt("a", "", Outcome.DONE));
    }
    Path file = JournalFile.list(directory).get(0).path();
    Files.writeString(file, "{\"node\":\"n1\",\"num", StandardOpenOption.APPEND);
    clock.addAndGet(-60_000); // The clock goes backwards.
    try (Journal journal = open(ALL)) {
      record(journal, attempt("b", "", Outcome.DONE));
      List<String> lines = all(journal, Filter.ALL);
      assertEquals(List.of(1L, 2L), numbers(lines));
      assertChained(lines);
      assertEquals(place(lines.get(0)).atMillis(), place(lines.get(1)).atMillis());
      assertEquals(1, JournalFile.list(directory).size());
    }
  }

  @Test
  void forgetsWholeFilesWhenTheirTimeIsOverOrThereAreTooMany() throws Exception {
    String message = "x".repeat(1_000);
    try (Journal journal =
        open(new Journal.Retention(Duration.ofDays(2), 3L * AuditLimits.FILE_BYTES_MAX))) {
      for (int day = 0; day < 4; day++) {
        fill(journal, message);
        clock.addAndGet(Duration.ofDays(1).toMillis());
      }
      List<String> lines = all(journal, Filter.ALL);
      assertTrue(
          place(lines.get(0)).atMillis() >= clock.get() - Duration.ofDays(3).toMillis(),
          lines.get(0));
      assertTrue(place(lines.get(0)).number() > 1);
      assertChained(lines);
      for (int i = 0; i < 5; i++) {
        fill(journal, message);
      }
      assertTrue(JournalFile.list(directory).size() <= 4, directory.toString());
      assertEquals("", journal.check(journal.head()).fault());
      assertEquals(
          "Record 1 is missing, although the cluster checkpointed it.",
          journal.check(new Head(1, "hash of a deleted record")).fault());
      Files.delete(JournalFile.list(directory).get(0).path());
      long first = JournalFile.list(directory).get(0).first();
      assertEquals("The records before " + first + " are missing.", journal.check(null).fault());
    }
  }

  @Test
  void aCheckIsNotMisledByFilesThatAreForgottenMeanwhile() throws Exception {
    try (Journal journal = open(new Journal.Retention(Duration.ofDays(1), 1 << 30))) {
      CompletableFuture<Void> written =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0;
                    i < 300;
                    i++) { // Each iteration starts a new file and deletes the oldest.
                  journal.record(attempt("a", "", Outcome.DONE)).join();
                  journal.force();
                  journal.remembered(journal.head());
                  clock.addAndGet(Duration.ofDays(1).toMillis() / AuditLimits.FILES_MIN);
                }
              });
      while (!written.isDone()) {
        assertEquals("", journal.check(null).fault());
      }
      written.join();
    }
  }

  @Test
  void forgetsInTimeAlsoWhereLittleIsDone() throws Exception {
    try (Journal journal = open(new Journal.Retention(Duration.ofDays(30), 1 << 30))) {
      for (int day = 0; day < 100; day++) {
        record(journal, attempt("a", "", Outcome.DONE));
        remember(journal);
        clock.addAndGet(Duration.ofDays(1).toMillis());
      }
      Duration oldest =
          Duration.ofMillis(clock.get() - place(all(journal, Filter.ALL).get(0)).atMillis());
      assertTrue(oldest.toDays() >= 30 && oldest.toDays() <= 36, oldest.toString());
      assertEquals("", journal.check(null).fault());
    }
  }

  @Test
  void whoRecordsDoesNotWaitForTheDisk() throws Exception {
    CompletableFuture<Long> disk =
        new CompletableFuture<>(); // Blocks the writer, which reads the clock first.
    int total = 2 * AuditLimits.WAITING_MAX + 1;
    try (Journal journal = Journal.open(directory, "n1", ALL, disk::join)) {
      List<CompletableFuture<Void>> written =
          IntStream.range(0, total)
              .mapToObj(i -> journal.record(attempt("a/" + i, "", Outcome.DONE)))
              .toList();
      assertFalse(written.get(0).isDone());
      disk.complete(1_800_000_000_000L);
      CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
      record(journal, Attempt.byNode("audit.end", Map.of()));
      Matcher lost =
          Pattern.compile("\"records\":\"(\\d+)\"").matcher(all(journal, Filter.ALL).toString());
      assertTrue(lost.find());
      int recorded =
          all(journal, new Filter(0, Long.MAX_VALUE, Map.of(Filter.ACTION, "config"))).size();
      assertEquals(total, recorded + Integer.parseInt(lost.group(1)));
    }
  }

  @Test
  void whatCannotBeWrittenIsCountedAndHoldsUpNobody() throws Exception {
    try (Journal journal = open(ALL)) {
      Files.delete(directory); // Simulates a full disk.
      record(journal, attempt("a", "", Outcome.DONE));
      record(journal, attempt("b", "", Outcome.DONE));
      Files.createDirectory(directory);
      record(journal, attempt("c", "", Outcome.DONE));
      List<String> lines = all(journal, Filter.ALL);
      assertEquals(List.of(1L, 2L), numbers(lines));
      assertTrue(lines.get(0).contains("audit.lose"), lines.get(0));
      assertTrue(lines.get(0).contains("{\"records\":\"2\"}"), lines.get(0));
    }
  }

  @Test
  void whatMustNotBeMissingIsOnTheDiskOrFails() throws Exception {
    Journal journal = open(ALL);
    List<Attempt> some = List.of(attempt("a", "", Outcome.DONE), attempt("b", "", Outcome.DONE));
    Files.delete(directory);
    assertThrows(ExecutionException.class, () -> journal.keep(some).get(60, TimeUnit.SECONDS));
    Files.createDirectory(directory);
    journal.keep(some).get(60, TimeUnit.SECONDS);
    assertEquals(2, journal.head().number(), "the failed write is not counted as lost");
    journal.close();
    assertThrows(ExecutionException.class, () -> journal.keep(some).get(60, TimeUnit.SECONDS));
  }

  /** Writes about one file of records. */
  private static void fill(Journal journal, String message) throws Exception {
    List<CompletableFuture<Void>> written =
        IntStream.range(0, AuditLimits.FILE_BYTES_MAX / 1_200)
            .mapToObj(i -> journal.record(attempt("a", message, Outcome.DONE)))
            .toList();
    CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
    remember(journal);
  }

  private static void remember(Journal journal) throws IOException {
    journal.force();
    journal.remembered(journal.head());
  }

  @Test
  void findsByFieldsAndTimesPageByPage() throws Exception {
    try (Journal journal = open(ALL)) {
      for (int i = 0; i < 10; i++) {
        record(
            journal,
            attempt("namespaces/" + (i % 2 == 0 ? "shop" : "shop2") + "/x", "", Outcome.DONE));
        clock.addAndGet(1_000);
      }
      record(journal, attempt("other", "\"subject\":\"namespaces/shop\"", Outcome.DONE));
      Filter shop = new Filter(0, Long.MAX_VALUE, Map.of(Filter.SUBJECT, "namespaces/shop"));
      assertEquals(List.of(1L, 3L, 5L, 7L, 9L), numbers(all(journal, shop)));

      Found newest = journal.find(new Wish(shop, true, null, 2));
      assertEquals(List.of(9L, 7L), numbers(newest.lines()));
      Found rest = journal.find(new Wish(shop, true, newest.reached(), 9));
      assertEquals(List.of(5L, 3L, 1L), numbers(rest.lines()));
      assertNull(rest.reached());

      long start = 1_800_000_000_000L;
      Filter some = new Filter(start + 2_000, start + 4_000, Map.of(Filter.ACTION, "config"));
      assertEquals(List.of(3L, 4L, 5L), numbers(all(journal, some)));
      assertEquals(
          List.of(), all(journal, new Filter(0, Long.MAX_VALUE, Map.of(Filter.ACTION, "conf"))));
    }
  }

  @Test
  void whatComesToNothingCannotFillIt() throws Exception {
    try (Journal journal = open(ALL)) {
      for (int i = 0; i < AuditLimits.UNDONE_PER_ADDRESS_MAX + 5; i++) {
        record(journal, attempt("a", "", Outcome.REFUSED));
      }
      record(journal, attempt("a", "", Outcome.DONE));
      journal.tellLeftOut();
      record(journal, attempt("a", "", Outcome.REFUSED));
      List<String> lines = all(journal, Filter.ALL);
      assertEquals(AuditLimits.UNDONE_PER_ADDRESS_MAX + 3, lines.size());
      String told = lines.get(lines.size() - 2);
      assertTrue(told.contains("audit.leave-out") && told.contains("{\"records\":\"5\"}"), told);
    }
  }

  @Test
  void tokensLoseTheirSecretWhereverTheyStand() throws Exception {
    String secret = "0123456789abcdef0123456789abcdef01234567";
    String token = "muster_my_ci_" + secret;
    try (Journal journal = open(ALL)) {
      record(
          journal,
          new Attempt(
              token,
              "token",
              token,
              token,
              "token.delete",
              "access/tokens/" + token,
              "for " + token + " and eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.c2lnbmF0dXJl",
              Outcome.FAILED,
              null,
              0,
              Map.of("why", token)));
      String line = all(journal, Filter.ALL).get(0);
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
  void whatWasDoneToItShows(String how, @Nullable String fault) throws Exception {
    Head head;
    try (Journal journal = open(ALL)) {
      for (int i = 0; i < 6; i++) {
        record(journal, attempt("a/" + i, "", Outcome.DONE));
      }
      head = new Head(6, Line.hash(all(journal, Filter.ALL).get(5)));
      assertEquals(new Verdict(1, 6, ""), journal.check(head));
    }
    Path file = JournalFile.list(directory).get(0).path();
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    switch (how) {
      case "changed" -> lines.set(3, lines.get(3).replace("10.0.0.7", "10.0.0.8"));
      case "removed" -> lines.remove(3);
      case "renamed" -> { // The fifth record replaces the fourth.
        lines.set(3, lines.get(4).replace("\"number\":5", "\"number\":4"));
        lines.set(3, lines.get(3).replaceAll("\"previous\":.*", previous(lines.get(2))));
      }
      case "reordered" -> Collections.swap(lines, 3, 4);
      case "garbled" -> lines.set(3, "{}");
      case "cut" -> lines.remove(5);
      case "forged" -> { // All hashes are consistent.
        lines.set(4, lines.get(4).replace("10.0.0.7", "10.0.0.8"));
        lines.set(5, lines.get(5).replaceAll("\"previous\":.*", previous(lines.get(4))));
      }
      default -> {}
    }
    Files.write(file, lines);
    try (Journal journal = open(ALL)) {
      assertEquals(fault == null ? "" : fault, journal.check(head).fault());
      journal.demand(head);
      record(journal, attempt("next", "", Outcome.DONE));
      boolean seen =
          all(journal, Filter.ALL).stream().anyMatch(line -> line.contains("audit.break"));
      assertEquals(how.equals("cut") || how.equals("forged"), seen);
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
  void whatIsDoneToTheNewestRecordShowsWhileTheNodeRuns(String how, @Nullable String fault)
      throws Exception {
    try (Journal journal = open(ALL)) {
      for (int i = 0; i < 3; i++) {
        record(journal, attempt("a/" + i, "", Outcome.DONE));
      }
      Path file = JournalFile.list(directory).get(0).path();
      List<String> lines = new ArrayList<>(Files.readAllLines(file));
      switch (how) {
        case "changed" -> lines.set(2, lines.get(2).replace("10.0.0.7", "10.0.0.8"));
        case "cut" -> lines.remove(2);
        case "added" ->
            lines.add(
                Line.write(
                    new Place(clock.get(), "n1", 4),
                    attempt("a", "", Outcome.DONE),
                    Line.hash(lines.get(2))));
        default -> {}
      }
      Files.write(file, lines);
      if (how.equals("deleted")) {
        Files.delete(file);
      }
      assertEquals(fault == null ? "" : fault, journal.check(null).fault());
    }
  }

  @Test
  void aCheckIsNotMisledByWhatIsWrittenMeanwhile() throws Exception {
    try (Journal journal = open(ALL)) {
      CompletableFuture<Void> written =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 2_000; i++) {
                  journal.record(attempt("a", "", Outcome.DONE)).join();
                }
              });
      while (!written.isDone()) {
        assertEquals("", journal.check(null).fault());
      }
      written.join();
    }
  }

  private static String previous(String line) {
    return "\"previous\":\"" + Line.hash(line) + "\"}";
  }

  /** A page must end where a node stopped searching, because that node may have more records. */
  @Test
  void pagesOfSeveralNodesLeaveNothingOut() throws Exception {
    List<String> ones = lines("n1", 1, 2, 3, 4, 5, 6);
    List<String> others = lines("n2", 10, 20, 30);
    List<String> seen = new ArrayList<>();
    Place before = null;
    do {
      AllJournals.Page page =
          AllJournals.merge(
              List.of(found(ones, before, 2), found(others, before, 2)),
              2,
              Collections.emptySortedSet());
      seen.addAll(page.lines());
      before = page.next();
    } while (before != null);
    List<Long> times = seen.stream().map(line -> place(line).atMillis()).toList();
    assertEquals(List.of(30L, 20L, 10L, 6L, 5L, 4L, 3L, 2L, 1L), times);
  }

  private static List<String> lines(String node, int... times) {
    return IntStream.range(0, times.length)
        .mapToObj(
            i -> Line.write(new Place(times[i], node, i + 1), attempt("a", "", Outcome.DONE), ""))
        .toList();
  }

  private static Found found(List<String> lines, @Nullable Place before, int max) {
    List<String> matching =
        lines.stream()
            .filter(line -> before == null || place(line).compareTo(before) < 0)
            .sorted((one, other) -> place(other).compareTo(place(one)))
            .collect(Collectors.toList());
    return matching.size() <= max
        ? new Found(matching, null)
        : new Found(matching.subList(0, max), place(matching.get(max - 1)));
  }

  @Test
  void everyFieldThatIsSearchedIsOneOfTheLine() {
    String line =
        Line.write(
            new Place(1, "n1", 1),
            new Attempt("a", "token", "b", "c", "d", "e", "f", Outcome.DONE, "g", 1, Map.of()),
            "");
    for (String field :
        Set.of(
            Filter.WHO,
            Filter.KIND,
            Filter.AUTHOR,
            Filter.FROM,
            Filter.ACTION,
            Filter.SUBJECT,
            Filter.OUTCOME)) {
      assertTrue(line.contains("\"" + field + "\":\""), field);
    }
  }
}
