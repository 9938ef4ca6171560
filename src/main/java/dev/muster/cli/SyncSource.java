package dev.muster.cli;

import java.io.IOException;
import java.util.Map;

/** The configuration that {@code muster sync} keeps in files. */
interface SyncSource {
  /** File contents by relative path, and the revisions of the items that they come from. */
  record Snapshot(Map<String, byte[]> files, Map<String, Long> revisions) {}

  /** Reads all files from one state of the cluster. */
  Snapshot read() throws IOException;

  /** Long-polls once, and returns whether the last snapshot may be out of date. */
  boolean awaitChange() throws IOException, InterruptedException;
}
