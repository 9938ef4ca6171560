package dev.muster.store.raft.log;

import java.io.IOException;
import java.nio.file.Path;

/** Keeps a reserve of free space, because a disk that fills up during a write forces a halt. */
record SpaceGuard(Path directory, FreeSpace space, long reserveBytes) {

  boolean hasReserve() throws IOException {
    return space.freeBytes(directory) >= reserveBytes;
  }

  void require(long neededBytes) throws IOException {
    long free = space.freeBytes(directory);
    if (free - reserveBytes < neededBytes) {
      throw new NoSpaceException(directory, free, neededBytes, reserveBytes);
    }
  }
}
