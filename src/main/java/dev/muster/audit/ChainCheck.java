package dev.muster.audit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the hashes of a journal anew, and compares. */
final class ChainCheck {
  /** How often it begins, if files are forgotten while it reads them. */
  private static final int TRIES = 10;

  private final List<Known> known;
  private long first;
  private long last;
  private String lastHash = "";

  /** What is before was forgotten when its time was over. */
  private long keptFrom = 1;

  /** A record that has to be there, and who says so, as in "the cluster remembers". */
  private record Known(String who, Head head) {}

  private ChainCheck(List<Known> known) {
    this.known = known;
  }

  /**
   * Looks through all of a journal.
   *
   * @param remembered what the cluster remembers of it; null if nothing
   */
  static Verdict of(JournalWriter writer, @Nullable Head remembered) throws IOException {
    for (int left = TRIES; ; left--) {
      JournalWriter.Extent extent = writer.extent();
      List<Known> known = new ArrayList<>();
      if (remembered != null) {
        known.add(new Known("the cluster checkpointed", remembered));
      }
      if (extent.newest().number() > 0) {
        known.add(new Known("the node wrote", extent.newest()));
      }
      try {
        Verdict verdict = new ChainCheck(known).check(extent.files());
        // Asked again: what was written meanwhile is no fault.
        return verdict.fault().isEmpty() && verdict.last() > writer.newest().number()
            ? new Verdict(
                verdict.first(),
                verdict.last(),
                "Record " + verdict.last() + " was not written by this node.")
            : verdict;
      } catch (NoSuchFileException forgotten) { // just now: a file that was not listed tells so
        if (left == 1) {
          throw forgotten;
        }
      }
    }
  }

  private Verdict check(List<JournalFile> files) throws IOException {
    String fault = "";
    for (JournalFile file : files) {
      String text = new String(Files.readAllBytes(file.path()), StandardCharsets.UTF_8);
      int start = 0;
      for (int end = text.indexOf('\n'); end >= 0 && fault.isEmpty(); ) {
        fault = add(text.substring(start, end));
        start = end + 1;
        end = text.indexOf('\n', start);
      }
    }
    return new Verdict(first, last, fault.isEmpty() ? atEnd() : fault);
  }

  /** Whether a journal has the record that the cluster remembers. */
  static boolean has(Path directory, Head head) throws IOException {
    JournalFile at = null;
    for (JournalFile file : JournalFile.list(directory)) {
      if (file.first() > head.number()) {
        break;
      }
      at = file;
    }
    return at != null
        && new String(Files.readAllBytes(at.path()), StandardCharsets.UTF_8)
            .lines()
            .anyMatch(line -> isOf(line, head));
  }

  private static boolean isOf(String line, Head head) {
    Place place = Line.place(line);
    return place != null && place.number() == head.number() && Line.hash(line).equals(head.hash());
  }

  /** What is wrong with this line; empty if nothing is. */
  private String add(String line) {
    Place place = Line.place(line);
    if (place == null) {
      return "The line after record " + last + " is not a valid record.";
    }
    long number = place.number();
    if (first == 0) {
      first = number;
    } else if (number != last + 1) {
      return "Record " + last + " is followed by record " + number + ".";
    } else if (!line.endsWith("\"previous\":\"" + lastHash + "\"}")) {
      return "Record " + last + " was modified after record " + number + " was written.";
    }
    last = number;
    lastHash = Line.hash(line);
    keptFrom = Math.max(keptFrom, Line.keptFrom(line));
    for (Known one : known) {
      if (one.head.number() == number && !one.head.hash().equals(lastHash)) {
        return "Record " + number + " differs from the one that " + one.who + ".";
      }
    }
    return "";
  }

  private String atEnd() {
    if (first > keptFrom) {
      return "The records before " + first + " are missing.";
    }
    for (Known one : known) {
      if (one.head.number() < first || one.head.number() > last) {
        return "Record " + one.head.number() + " is missing, although " + one.who + " it.";
      }
    }
    return "";
  }
}
