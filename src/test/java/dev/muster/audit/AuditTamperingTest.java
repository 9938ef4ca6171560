package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that verification detects changed records, and accepts concurrent writes and retention. */
@Tag("extended")
class AuditTamperingTest extends AuditLogFixture {

  @Test
  void verifiesWhileRetentionDeletesFiles() throws Exception {
    try (AuditLog log = open(new AuditLog.Retention(Duration.ofDays(1), 1 << 30))) {
      CompletableFuture<Void> written =
          CompletableFuture.runAsync(() -> {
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
  @Tag("gate")
  void detectsTampering(String tampering, @Nullable String fault) throws Exception {
    ChainHead head;
    try (AuditLog log = open(UNLIMITED)) {
      for (int i = 0; i < 6; i++) {
        record(log, entry("a/" + i, "", AuditOutcome.DONE));
      }
      head = new ChainHead(6, AuditLine.hash(searchAll(log, AuditFilter.ALL).get(5)));
      assertEquals(new ChainVerification(1, 6, "", List.of()), log.verify(head));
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
  @Tag("gate")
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
          CompletableFuture.runAsync(() -> {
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
}
