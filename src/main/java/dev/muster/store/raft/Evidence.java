package dev.muster.store.raft;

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
final class Evidence {
  static final String NOTE = "DIVERGED";

  /** With this many preserved copies, a diverged node no longer starts. */
  static final int KEPT_MAX = 5;

  private static final Logger LOG = Logger.getLogger(Evidence.class);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

  private Evidence() {}

  static Halt keepOnDivergence(Path directory, Halt halt) {
    return (reason, message, cause) -> {
      if (reason == Halt.Reason.DIVERGED) {
        try {
          SmallFile.write(directory.resolve(NOTE), message);
        } catch (IOException unwritable) {
          cause.addSuppressed(unwritable);
        }
      }
      halt.halt(reason, message, cause);
    };
  }

  /** Repeated divergence indicates a bug, and every copy uses disk space. */
  private static void checkNotOften(Path directory) throws IOException {
    String prefix = directory.getFileName() + ".diverged-";
    try (Stream<Path> beside = Files.list(directory.toAbsolutePath().getParent())) {
      long kept = beside.filter(path -> path.getFileName().toString().startsWith(prefix)).count();
      if (kept >= KEPT_MAX) {
        throw new IOException(
            ("This node's state has diverged again, and %s earlier copies remain next to %s."
                    + " Report this as a bug, move the copies away and restart the node.")
                .formatted(kept, directory));
      }
    }
  }

  /** Moves a marked directory aside. Fails if too many copies exist. */
  static void moveAside(Path directory) throws IOException {
    if (!Files.exists(directory.resolve(NOTE))) {
      return;
    }
    checkNotOften(directory);
    Path aside =
        directory.resolveSibling(
            directory.getFileName() + ".diverged-" + STAMP.format(Instant.now()));
    Files.move(directory, aside);
    LOG.errorf(
        "This node's state diverged from the cluster and was moved to %s. Please report this as"
            + " a bug. The node is starting empty and will sync from the leader.",
        aside);
  }
}
