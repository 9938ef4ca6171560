package dev.muster.coordination.sync;

import java.util.List;

/** The result of a release: the requested keys that the session held or waited for. */
public record ReleasedKeys(List<SyncKey> keys, long revision) {
  public ReleasedKeys {
    keys = List.copyOf(keys);
  }
}
