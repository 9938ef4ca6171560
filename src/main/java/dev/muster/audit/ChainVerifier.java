package dev.muster.audit;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Verifies an audit log by recomputing its hash chain. */
final class ChainVerifier {
  /** Verification restarts if retention deletes a file while it is being read. */
  private static final int ATTEMPTS_MAX = 10;

  private final List<Anchor> anchors;
  private final Deque<String> gaps = new ArrayDeque<>();
  private long first;
  private long last;
  private String lastHash = "";

  /** The first record that must exist. Retention has deleted the earlier ones. */
  private long firstRetained = 1;

  /**
   * A record that must exist. The source is a phrase for error messages, such as "the node wrote".
   */
  private record Anchor(String source, ChainHead head) {}

  private ChainVerifier(List<Anchor> anchors) {
    this.anchors = anchors;
  }

  /** Verifies the whole log, also against the cluster's checkpoint if there is one. */
  static ChainVerification verify(AuditWriter writer, @Nullable ChainHead checkpoint)
      throws IOException {
    for (int attemptsLeft = ATTEMPTS_MAX; ; attemptsLeft--) {
      AuditWriter.LogSnapshot snapshot = writer.snapshot();
      List<Anchor> anchors = new ArrayList<>();
      if (checkpoint != null) {
        anchors.add(new Anchor("the cluster checkpointed", checkpoint));
      }
      if (snapshot.newest().number() > 0) {
        anchors.add(new Anchor("the node wrote", snapshot.newest()));
      }
      try {
        ChainVerification result = new ChainVerifier(anchors).verifyFiles(snapshot.files());
        // Reads the writer's position again, because it may have appended records meanwhile.
        return result.fault().isEmpty() && result.last() > writer.newest().number()
            ? new ChainVerification(
                result.first(),
                result.last(),
                "Record " + result.last() + " was not written by this node.",
                result.gaps())
            : result;
      } catch (NoSuchFileException deleted) {
        // Retry with a new listing, which includes the file that records the deletion.
        if (attemptsLeft == 1) {
          throw deleted;
        }
      }
    }
  }

  private ChainVerification verifyFiles(List<AuditFile> files) throws IOException {
    for (AuditFile file : files) {
      for (String line : file.lines()) {
        String fault = verifyLine(line);
        if (!fault.isEmpty()) {
          return new ChainVerification(first, last, fault, List.copyOf(gaps));
        }
      }
    }
    return new ChainVerification(first, last, findMissingRecords(), List.copyOf(gaps));
  }

  /** Checks whether the log contains the record with this number and hash. */
  static boolean contains(Path directory, ChainHead head) throws IOException {
    AuditFile containing = null;
    for (AuditFile file : AuditFile.list(directory)) {
      if (file.firstNumber() > head.number()) {
        break;
      }
      containing = file;
    }
    return containing != null && containing.lines().stream().anyMatch(line -> matches(line, head));
  }

  private static boolean matches(String line, ChainHead head) {
    AuditPosition position = AuditLine.parsePosition(line);
    return position != null
        && position.number() == head.number()
        && AuditLine.hash(line).equals(head.hash());
  }

  /** Verifies the next line, and returns a description of the fault, or an empty string. */
  private String verifyLine(String line) {
    AuditPosition position = AuditLine.parsePosition(line);
    if (position == null) {
      return "The line after record " + last + " is not a valid record.";
    }
    long number = position.number();
    if (first == 0) {
      first = number;
    } else if (number != last + 1) {
      return "Record " + last + " is followed by record " + number + ".";
    } else if (!line.endsWith("\"previous\":\"" + lastHash + "\"}")) {
      return "Record " + last + " was modified after record " + number + " was written.";
    }
    last = number;
    lastHash = AuditLine.hash(line);
    firstRetained = Math.max(firstRetained, AuditLine.firstRetained(line));
    if (AuditLine.isGap(line)) {
      gaps.add(line);
      if (gaps.size() > AuditLimits.LISTED_GAPS_MAX) {
        gaps.remove();
      }
    }
    for (Anchor anchor : anchors) {
      if (anchor.head.number() == number && !anchor.head.hash().equals(lastHash)) {
        return "Record " + number + " differs from the one that " + anchor.source + ".";
      }
    }
    return "";
  }

  private String findMissingRecords() {
    if (first > firstRetained) {
      return "The records before " + first + " are missing.";
    }
    for (Anchor anchor : anchors) {
      if (anchor.head.number() < first || anchor.head.number() > last) {
        return "Record " + anchor.head.number() + " is missing, although " + anchor.source + " it.";
      }
    }
    return "";
  }
}
