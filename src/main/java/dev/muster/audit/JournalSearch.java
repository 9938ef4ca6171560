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
final class JournalSearch {
  private final Wish wish;
  private final Predicate<String> matcher;
  private final List<String> found = new ArrayList<>();
  private @Nullable Place reached;
  private long foundChars;
  private long lookedChars;

  private JournalSearch(Wish wish) {
    this.wish = wish;
    this.matcher = wish.filter().matcher();
    this.reached = wish.beyond();
  }

  static Found find(Path directory, Wish wish) throws IOException {
    return new JournalSearch(wish).in(JournalFile.list(directory));
  }

  private Found in(List<JournalFile> files) throws IOException {
    for (int i = 0; i < files.size(); i++) {
      int at = wish.newestFirst() ? files.size() - 1 - i : i;
      if (!mayHaveSome(files.get(at), at + 1 < files.size() ? files.get(at + 1) : null)) {
        continue;
      }
      if (lookedChars >= AuditLimits.SEARCH_BYTES_MAX) {
        return new Found(found, reached);
      }
      for (String line : lines(files.get(at))) {
        if (!look(line)) {
          return new Found(found, reached);
        }
      }
    }
    return new Found(found, null);
  }

  private boolean mayHaveSome(JournalFile file, @Nullable JournalFile next) {
    Place beyond = wish.beyond();
    long newest = next == null ? Long.MAX_VALUE : next.sinceMillis();
    if (file.sinceMillis() > wish.filter().untilMillis() || newest < wish.filter().sinceMillis()) {
      return false;
    }
    return beyond == null
        || (wish.newestFirst()
            ? file.sinceMillis() <= beyond.atMillis()
            : newest >= beyond.atMillis());
  }

  /** Reads a file's lines in the query's order. A file that retention has deleted has none. */
  private List<String> lines(JournalFile file) throws IOException {
    try {
      List<String> lines = file.lines();
      if (wish.newestFirst()) {
        Collections.reverse(lines);
      }
      return lines;
    } catch (NoSuchFileException deleted) {
      return List.of();
    }
  }

  /** Examines a line. Returns false if the line matches but the result is full. */
  private boolean look(String line) {
    Place place = Line.place(line);
    if (place == null || !wish.isBeyond(place)) {
      return true;
    }
    long atMillis = place.atMillis();
    if (atMillis >= wish.filter().sinceMillis()
        && atMillis <= wish.filter().untilMillis()
        && matcher.test(line)) {
      if (found.size() == wish.max() || foundChars >= AuditLimits.ANSWER_CHARS_MAX) {
        return false;
      }
      found.add(line);
      foundChars += line.length();
    }
    reached = place;
    lookedChars += line.length();
    return true;
  }
}
