package dev.muster.audit;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last record of a log, after which writing continues. An empty log has a null file, record
 * number 0 and an empty hash.
 */
record AuditLogTail(@Nullable AuditFile file, AuditPosition last, String hash) {

  /** Finds the last record, and truncates a partial line left by a power failure. */
  static AuditLogTail recover(Path directory, String node) throws IOException {
    List<AuditFile> files = AuditFile.list(directory);
    for (int i = files.size() - 1; i >= 0; i--) {
      AuditFile file = files.get(i);
      byte[] bytes = Files.readAllBytes(file.path());
      int end = endOfLine(bytes, bytes.length);
      if (end < bytes.length) {
        try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
          channel.truncate(end);
        }
      }
      if (end > 0) {
        int start = endOfLine(bytes, end - 1);
        String line = new String(bytes, start, end - 1 - start, StandardCharsets.UTF_8);
        return new AuditLogTail(file, positionOf(line, file, node), AuditLine.hash(line));
      }
      Files.delete(file.path()); // The file has no complete line.
    }
    return new AuditLogTail(null, new AuditPosition(0, node, 0), "");
  }

  /**
   * Parses a line's position, or uses the start of the file if the line is damaged. Verification
   * reports the damage.
   */
  private static AuditPosition positionOf(String line, AuditFile file, String node) {
    AuditPosition parsed = AuditLine.parsePosition(line);
    return parsed == null
        ? new AuditPosition(file.sinceMillis(), node, file.firstNumber())
        : new AuditPosition(parsed.atMillis(), node, parsed.number());
  }

  /** Returns the offset after the last newline preceding {@code before}, or 0 if there is none. */
  private static int endOfLine(byte[] bytes, int before) {
    int end = before;
    while (end > 0 && bytes[end - 1] != '\n') {
      end--;
    }
    return end;
  }
}
