package dev.muster.store.raft;

import dev.muster.file.StagedFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Numbers a node's starts, so that deduplication can tell entries of different runs apart. */
final class Incarnation {
  private static final String FILE = "incarnation";

  private Incarnation() {}

  /**
   * Stores and returns a number above any earlier one in this directory. For an emptied directory
   * the clock makes that very likely, and the proposer recovers if it does not.
   */
  static long next(Path directory, long clockMillis) throws IOException {
    Path file = directory.resolve(FILE);
    long previous = 0;
    if (Files.exists(file)) {
      String text = Files.readString(file, StandardCharsets.US_ASCII).trim();
      try {
        previous = Long.parseLong(text);
      } catch (NumberFormatException e) {
        throw new IOException(
            file
                + " must contain a number, but contains '"
                + text
                + "'. Delete the file and restart the node.",
            e);
      }
    }
    long next = Math.max(clockMillis, previous + 1);
    StagedFile.writeLine(file, Long.toString(next));
    return next;
  }
}
