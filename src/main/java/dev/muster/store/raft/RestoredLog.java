package dev.muster.store.raft;

import dev.muster.file.StagedFile;
import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.core.State;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.log.NoSpaceException;
import dev.muster.store.raft.log.SnapshotSink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jgroups.protocols.raft.Abstention;
import org.jgroups.protocols.raft.Lineage;

/** Creates a Raft directory whose log starts with a restored state, in a new {@link Lineage}. */
public final class RestoredLog {
  private RestoredLog() {}

  /**
   * Creates the directory atomically. The member withholds its vote, so the first election needs
   * all members.
   *
   * @param state a state whose log position is the time of the restore in Unix seconds
   */
  public static void create(Path directory, State state) throws IOException {
    if (Files.exists(directory)) {
      throw new IOException(
          directory + " already exists. Stop the node and move that directory aside first.");
    }
    Path staged = Files.createTempDirectory(directory.toAbsolutePath().getParent(), "restoring-");
    try {
      writeLog(staged.resolve(RaftChannel.LOG_DIRECTORY), state);
      Abstention.begin(staged);
      StagedFile.rename(staged, directory); // Fails if a node has started there in the meantime.
    } finally {
      if (Files.exists(staged)) {
        deleteRecursively(staged);
      }
    }
  }

  private static void writeLog(Path directory, State state) throws IOException {
    LogOptions options =
        LogOptions.defaults()
            .withHalt((reason, message, cause) -> {
              throw new UncheckedIOException(message, new IOException(cause));
            });
    try (DurableLog log = DurableLog.open(directory, options);
        SnapshotSink sink =
            log.beginSnapshot(state.applied(), Lineage.firstTerm(state.applied()))) {
      SnapshotCodec.write(state, sink);
      log.installSnapshot(sink);
    } catch (NoSpaceException | UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void deleteRecursively(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
