package dev.muster.audit;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Verifies an audit log by recomputing its hash chain. */
final class ChainCheck {
  /** Verification restarts if retention deletes a file while it is being read. */
  private static final int TRIES = 10;

  private final List<Known> known;
  private long first;
  private long last;
  private String lastHash = "";

  /** The first record that must exist. Retention has deleted the earlier ones. */
  private long keptFrom = 1;

  /**
   * A record that must exist. The source is a phrase for error messages, such as "the node wrote".
   */
  private record Known(String who, Head head) {}

  private ChainCheck(List<Known> known) {
    this.known = known;
  }

  /**
   * Verifies the whole log.
   *
   * @param remembered the cluster's checkpoint of this log, or null if there is none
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
        // Reads the writer's position again, because it may have appended records meanwhile.
        return verdict.fault().isEmpty() && verdict.last() > writer.newest().number()
            ? new Verdict(
                verdict.first(),
                verdict.last(),
                "Record " + verdict.last() + " was not written by this node.")
            : verdict;
      } catch (NoSuchFileException forgotten) {
        // Retry with a new listing, which includes the file that records the deletion.
        if (left == 1) {
          throw forgotten;
        }
      }
    }
  }

  private Verdict check(List<JournalFile> files) throws IOException {
    for (JournalFile file : files) {
      for (String line : file.lines()) {
        String fault = add(line);
        if (!fault.isEmpty()) {
          return new Verdict(first, last, fault);
        }
      }
    }
    return new Verdict(first, last, atEnd());
  }

  /** Checks whether the log contains the record with this number and hash. */
  static boolean has(Path directory, Head head) throws IOException {
    JournalFile at = null;
    for (JournalFile file : JournalFile.list(directory)) {
      if (file.first() > head.number()) {
        break;
      }
      at = file;
    }
    return at != null && at.lines().stream().anyMatch(line -> isOf(line, head));
  }

  private static boolean isOf(String line, Head head) {
    Place place = Line.place(line);
    return place != null && place.number() == head.number() && Line.hash(line).equals(head.hash());
  }

  /** Verifies the next line, and returns a description of the fault, or an empty string. */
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
