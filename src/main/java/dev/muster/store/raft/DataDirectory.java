package dev.muster.store.raft;

import dev.muster.file.Platform;
import java.io.IOException;
import java.nio.file.Path;

/** A node's data directory, which holds credentials and must stay private. */
public final class DataDirectory {
  private DataDirectory() {}

  /** Returns the subdirectory with the replicated data. */
  public static Path raft(Path dataDirectory) {
    return dataDirectory.resolve("raft");
  }

  /** Creates a directory that only its owner can access. An existing one is left unchanged. */
  public static void create(Path directory) throws IOException {
    Platform.createPrivateDirectory(directory);
  }
}
