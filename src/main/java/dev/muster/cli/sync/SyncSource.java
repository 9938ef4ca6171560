package dev.muster.cli.sync;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The configuration that {@code muster sync} keeps in files. */
interface SyncSource {
  /**
   * File contents by relative path, and the revisions of the items that they come from.
   *
   * @param problem why these revisions cannot be written as files, in which case there are none
   */
  record Snapshot(
      Map<String, byte[]> files, Map<String, Long> revisions, @Nullable String problem) {}

  /**
   * Reads all files from one state of the cluster.
   *
   * @param isLocal whether the state may be out of date, so that no quorum is needed
   */
  Snapshot read(boolean isLocal) throws IOException;

  /** Long-polls once, and returns whether the last snapshot may be out of date. */
  boolean awaitChange() throws IOException, InterruptedException;
}
