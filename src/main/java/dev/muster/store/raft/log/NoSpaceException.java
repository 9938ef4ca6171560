package dev.muster.store.raft.log;

import java.nio.file.Path;

/** Rejects a write that would use the disk's reserve. The log stays unchanged and usable. */
public final class NoSpaceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  NoSpaceException(Path directory, long freeBytes, long neededBytes, long reserveBytes) {
    super(
        ("The disk of %s has %s bytes free; %s bytes are needed and %s must stay in reserve."
                + " Nothing was written. Free some space: writes are accepted again without a restart.")
            .formatted(directory, freeBytes, neededBytes, reserveBytes));
  }
}
