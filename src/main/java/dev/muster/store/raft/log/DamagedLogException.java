package dev.muster.store.raft.log;

import java.nio.file.Path;

/**
 * Reports a log file that is corrupt or was written by a newer version. The message names the file,
 * the offset and the remedy. The file is left unchanged.
 */
public final class DamagedLogException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String problem;
  private final boolean newerFormat;

  private DamagedLogException(String problem, String remedy, boolean newerFormat) {
    super(problem + remedy);
    this.problem = problem;
    this.newerFormat = newerFormat;
  }

  /** Returns the message without the remedy. */
  public String problem() {
    return problem;
  }

  public boolean isNewerFormat() {
    return newerFormat;
  }

  static DamagedLogException at(Path file, long offset, long index, String problem) {
    return new DamagedLogException(
        file + " is damaged at byte " + offset + " (entry " + index + "): " + problem,
        remedy(file),
        false);
  }

  static DamagedLogException in(Path file, String problem) {
    return new DamagedLogException(file + ": " + problem, remedy(file), false);
  }

  static DamagedLogException newerFormat(Path file, int version, int supported) {
    return new DamagedLogException(
        ("%s was written by a newer Muster: its format is version %s, but this release"
                + " supports up to version %s")
            .formatted(file, version, supported),
        ". Run the newer release, or move the directory "
            + file.getParent()
            + " away and start with an empty one to sync from the other members.",
        true);
  }

  private static String remedy(Path file) {
    return ". Keep the node stopped, move the directory "
        + file.getParent()
        + " away and start with an empty one to sync from the other members. For a"
        + " single-node cluster, restore the directory from a backup.";
  }
}
