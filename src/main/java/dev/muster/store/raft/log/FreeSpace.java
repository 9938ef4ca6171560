package dev.muster.store.raft.log;

import java.io.IOException;
import java.nio.file.Path;

/** How many bytes may still be written where a directory lives. */
@FunctionalInterface
public interface FreeSpace {

  /**
   * What the file system says this process may use. Asked at every append: one system call, where
   * {@code Files.getFileStore} reads the table of mounts each time (0.2 ms).
   */
  FreeSpace OF_FILE_SYSTEM = directory -> directory.toFile().getUsableSpace();

  long freeBytes(Path directory) throws IOException;
}
