package dev.muster.audit;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A search of one node's log files, which may run during writes. It stops at a size limit and
 * returns the position to continue from.
 */
final class AuditSearch {
  private final AuditQuery query;
  private final Predicate<String> matcher;
  private final List<String> matches = new ArrayList<>();
  private @Nullable AuditPosition resumeAfter;
  private long matchedChars;
  private long scannedChars;

  private AuditSearch(AuditQuery query) {
    this.query = query;
    this.matcher = query.filter().matcher();
    this.resumeAfter = query.after();
  }

  static AuditSearchResult search(Path directory, AuditQuery query) throws IOException {
    return new AuditSearch(query).scan(AuditFile.list(directory));
  }

  private AuditSearchResult scan(List<AuditFile> files) throws IOException {
    for (int i = 0; i < files.size(); i++) {
      int index = query.newestFirst() ? files.size() - 1 - i : i;
      if (!mayContainMatches(
          files.get(index), index + 1 < files.size() ? files.get(index + 1) : null)) {
        continue;
      }
      if (scannedChars >= AuditLimits.SEARCH_BYTES_MAX) {
        return new AuditSearchResult(matches, resumeAfter);
      }
      for (String line : lines(files.get(index))) {
        if (!scanLine(line)) {
          return new AuditSearchResult(matches, resumeAfter);
        }
      }
    }
    return new AuditSearchResult(matches, null);
  }

  private boolean mayContainMatches(AuditFile file, @Nullable AuditFile next) {
    AuditPosition after = query.after();
    long newestMillis = next == null ? Long.MAX_VALUE : next.sinceMillis();
    if (file.sinceMillis() > query.filter().untilMillis()
        || newestMillis < query.filter().sinceMillis()) {
      return false;
    }
    return after == null
        || (query.newestFirst()
            ? file.sinceMillis() <= after.atMillis()
            : newestMillis >= after.atMillis());
  }

  /** Reads a file's lines in the query's order. A file that retention has deleted has none. */
  private List<String> lines(AuditFile file) throws IOException {
    try {
      List<String> lines = file.lines();
      if (query.newestFirst()) {
        Collections.reverse(lines);
      }
      return lines;
    } catch (NoSuchFileException deleted) {
      return List.of();
    }
  }

  /** Examines a line. Returns false if the line matches but the result is full. */
  private boolean scanLine(String line) {
    AuditPosition position = AuditLine.parsePosition(line);
    if (position == null || !query.isAfterStart(position)) {
      return true;
    }
    long atMillis = position.atMillis();
    if (atMillis >= query.filter().sinceMillis()
        && atMillis <= query.filter().untilMillis()
        && matcher.test(line)) {
      if (matches.size() == query.limit() || matchedChars >= AuditLimits.RESPONSE_CHARS_MAX) {
        return false;
      }
      matches.add(line);
      matchedChars += line.length();
    }
    resumeAfter = position;
    scannedChars += line.length();
    return true;
  }
}
