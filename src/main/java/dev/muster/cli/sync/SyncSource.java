package dev.muster.cli.sync;

import dev.muster.client.internal.agent.Agent;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What {@code muster sync} keeps in files. */
interface SyncSource extends AutoCloseable {
  /**
   * File contents by relative path, and the revisions of the items that they come from.
   *
   * @param problem why these revisions cannot be written as files, in which case there are none
   * @param mask hides the files' secrets in the output of the check and the reload command
   * @param generation what the program serves once it has loaded the files
   */
  record Snapshot(
      Map<String, byte[]> files,
      Map<String, Long> revisions,
      @Nullable Problem problem,
      SecretMask mask,
      Generation generation) {
    Snapshot(Map<String, byte[]> files, Map<String, Long> revisions, SecretMask mask) {
      this(files, revisions, null, mask, Generation.NONE);
    }

    static Snapshot unusable(Map<String, Long> revisions, Problem problem) {
      return new Snapshot(Map.of(), revisions, problem, SecretMask.NONE, Generation.NONE);
    }

    /** The message may name the keys of a secret item, so it is not part of the report. */
    static Snapshot unusable(Map<String, Long> revisions, String message) {
      return unusable(
          revisions, new Problem(message, "The configuration cannot be written to the file."));
    }
  }

  /** Why there are no files, for the command's output and for the delivery report. */
  record Problem(String message, String reported) {}

  /**
   * Reads all files. Their items come from one state of the cluster.
   *
   * @param isLocal whether the state may be out of date, so that no quorum is needed
   */
  Snapshot read(boolean isLocal) throws IOException, InterruptedException;

  /** Records that the program uses the files of the last snapshot. */
  default void markApplied() throws InterruptedException {}

  /** Long-polls once, and returns whether the last snapshot may be out of date. */
  boolean awaitChange(Agent agent) throws InterruptedException;

  @Override
  default void close() {}
}
