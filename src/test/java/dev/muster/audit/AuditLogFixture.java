package dev.muster.audit;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Opens, fills and searches an audit log in a temporary directory. */
abstract class AuditLogFixture {
  static final AuditLog.Retention UNLIMITED = new AuditLog.Retention(Duration.ofDays(9), 1 << 30);

  /** Held in a field, because the logger would lose its level if it were garbage-collected. */
  private static final Logger RECORDS = Logger.getLogger("muster.audit");

  @TempDir Path directory;
  final AtomicLong clock = new AtomicLong(1_800_000_000_000L);

  @BeforeAll
  static void silenceRecordLogger() {
    RECORDS.setLevel(Level.OFF);
  }

  AuditLog open(AuditLog.Retention retention) throws IOException {
    return AuditLog.open(directory, "n1", retention, clock::get);
  }

  static AuditEntry entry(String subject, String message, AuditOutcome outcome) {
    return new AuditEntry(
        "ci", "token", "", "10.0.0.7", "config.put", subject, message, outcome, null, 7, Map.of());
  }

  static void record(AuditLog log, AuditEntry entry) throws Exception {
    if (log.shouldRecord(entry.outcome(), entry.from())) {
      log.record(entry).get(60, TimeUnit.SECONDS);
    }
  }

  static List<String> searchAll(AuditLog log, AuditFilter filter) throws IOException {
    List<String> lines = new ArrayList<>();
    AuditPosition after = null;
    do {
      AuditSearchResult result = log.search(new AuditQuery(filter, false, after, 1_000));
      lines.addAll(result.lines());
      after = result.resumeAfter();
    } while (after != null);
    return lines;
  }

  static List<Long> numbers(List<String> lines) {
    return lines.stream().map(AuditLogFixture::positionOf).map(AuditPosition::number).toList();
  }

  static AuditPosition positionOf(String line) {
    @Nullable AuditPosition position = AuditLine.parsePosition(line);
    assertNotNull(position, line);
    return position;
  }

  static String previousField(String line) {
    return "\"previous\":\"" + AuditLine.hash(line) + "\"}";
  }

  static List<String> lines(String node, int... times) {
    return IntStream.range(0, times.length)
        .mapToObj(i ->
            AuditLine.encode(
                new AuditPosition(times[i], node, i + 1), entry("a", "", AuditOutcome.DONE), ""))
        .toList();
  }
}
