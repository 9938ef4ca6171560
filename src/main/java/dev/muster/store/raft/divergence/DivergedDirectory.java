package dev.muster.store.raft.divergence;

import dev.muster.file.StagedFile;
import dev.muster.store.raft.spi.Halt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Preserves the data of a diverged node. The node writes a marker file before it halts. Its next
 * start moves the directory aside for inspection and begins with an empty one.
 */
public final class DivergedDirectory {
  public static final String MARKER = "DIVERGED";

  /** With this many preserved copies, a diverged node no longer starts. */
  public static final int COPIES_MAX = 5;

  private static final Logger LOG = Logger.getLogger(DivergedDirectory.class);
  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

  private DivergedDirectory() {}

  public static Halt markOnDivergence(Path directory, Halt halt) {
    return (reason, message, cause) -> {
      if (reason == Halt.Reason.DIVERGED) {
        try {
          StagedFile.writeLine(directory.resolve(MARKER), message);
        } catch (IOException e) {
          cause.addSuppressed(e);
        }
      }
      halt.halt(reason, message, cause);
    };
  }

  /** Fails at the limit: repeated divergence indicates a bug, and every copy uses disk space. */
  private static void checkCopyLimit(Path directory) throws IOException {
    String prefix = directory.getFileName() + ".diverged-";
    try (Stream<Path> siblings = Files.list(directory.toAbsolutePath().getParent())) {
      long copies =
          siblings.filter(path -> path.getFileName().toString().startsWith(prefix)).count();
      if (copies >= COPIES_MAX) {
        throw new IOException(
            ("This node's state has diverged again, and %s earlier copies remain next to %s."
                    + " Report this as a bug, move the copies away and restart the node.")
                .formatted(copies, directory));
      }
    }
  }

  public static void moveAsideIfMarked(Path directory) throws IOException {
    if (!Files.exists(directory.resolve(MARKER))) {
      return;
    }
    checkCopyLimit(directory);
    Path target =
        directory.resolveSibling(
            directory.getFileName() + ".diverged-" + TIMESTAMP.format(Instant.now()));
    Files.move(directory, target);
    LOG.errorf(
        "This node's state diverged from the cluster and was moved to %s. Please report this as"
            + " a bug. The node is starting empty and will sync from the leader.",
        target);
  }
}
