package dev.muster.store.raft;

import dev.muster.file.StagedFile;
import dev.muster.store.raft.membership.Configuration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Stores the newest committed membership beside the log, so that wrong or stale settings cannot
 * split the cluster.
 *
 * <p>Until the first membership change, a founding member's file holds only the names. Versions
 * without membership changes can read only that form.
 */
final class MembersFile {
  private static final String FILE = "members";

  private MembersFile() {}

  /**
   * Returns the configuration to start with, and records it on the first start.
   *
   * @throws IllegalStateException if the node was removed or its settings contradict its data
   */
  static Configuration load(RaftConfig config) throws IOException {
    Path directory = Files.createDirectories(config.directory());
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      if (config.join() && Files.exists(directory.resolve(RaftChannel.LOG_DIRECTORY))) {
        throw new IllegalStateException(
            ("The data in %s was restored from a backup, which has no member list, and with"
                    + " muster.cluster.join=true the list in the settings (%s) may be incomplete."
                    + " List all voters of the restored cluster in muster.cluster.members, and"
                    + " start this node once with muster.cluster.join=false.")
                .formatted(directory, String.join(",", config.members())));
      }
      StagedFile.writeLine(
          file, config.join() ? Configuration.NONE.encode() : String.join(",", config.members()));
    }
    String text = Files.readString(file).trim();
    if (!text.contains("=")) {
      return initialConfiguration(config, List.of(text.split(",", -1)));
    }
    Configuration stored;
    try {
      stored = Configuration.decode(text);
    } catch (IllegalArgumentException malformed) {
      throw new IOException(file + " is damaged: " + malformed.getMessage(), malformed);
    }
    if (stored.excludes(config.raftId())) {
      throw new IllegalStateException(
          ("%s was removed from the cluster, or the data in %s belongs to another node. To add it again,"
                  + " start it with an empty data directory and muster.cluster.join=true.")
              .formatted(config.raftId(), directory));
    }
    if (!config.hasClusterPort() && stored.members().size() != 1) {
      throw new IllegalStateException(
          ("The data in %s belongs to a cluster with other members. Set muster.cluster.join=true"
                  + " and list this node in muster.cluster.members.")
              .formatted(directory));
    }
    return stored;
  }

  private static Configuration initialConfiguration(RaftConfig config, List<String> founders) {
    boolean matches =
        config.join()
            ? founders.contains(config.raftId()) && config.members().containsAll(founders)
            : founders.equals(config.members());
    if (!matches) {
      throw new IllegalStateException(
          ("muster.cluster.members lists %s, but the data in %s belongs to a cluster of %s."
                  + " Set the previous list again. To grow the cluster, keep its members in the list,"
                  + " set muster.cluster.join=true and add the new nodes through the membership API.")
              .formatted(
                  String.join(",", config.members()),
                  config.directory(),
                  String.join(",", founders)));
    }
    return Configuration.initial(founders, config::addressOf);
  }

  static void store(Path directory, Configuration committed) {
    try {
      StagedFile.writeLine(directory.resolve(FILE), committed.encode());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
