package dev.muster.coordination.sync;

import java.util.List;

/**
 * The result of a release.
 *
 * @param keys the requested keys that the session held or waited for
 */
public record Released(List<SyncKey> keys, long revision) {
  public Released {
    keys = List.copyOf(keys);
  }
}
