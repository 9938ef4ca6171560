package dev.muster.store.raft.log;

import java.io.IOException;
import java.nio.file.Path;

/** Measures the free space of a directory's file system. */
@FunctionalInterface
public interface FreeSpace {

  /** Runs on every append, so it avoids {@code Files.getFileStore}, which takes 0.2 ms. */
  FreeSpace OF_FILE_SYSTEM = directory -> directory.toFile().getUsableSpace();

  long freeBytes(Path directory) throws IOException;
}
