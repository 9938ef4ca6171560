package dev.muster.store.raft.log;

import java.nio.file.Path;

/** Rejects a write that would use the disk's reserve. The log stays unchanged and usable. */
public final class NoSpaceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NoSpaceException(Path directory, long freeBytes, long neededBytes, long reserveBytes) {
    super(
        "The disk of "
            + directory
            + " has "
            + freeBytes
            + " bytes free; "
            + neededBytes
            + " bytes are needed and "
            + reserveBytes
            + " must stay in reserve. Nothing was written. Free some space: writes are accepted"
            + " again without a restart.");
  }
}
