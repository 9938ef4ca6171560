package dev.muster.coordination.sync;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The status of a session's claim at a revision.
 *
 * @param tokens the fencing tokens; empty while the session waits
 * @param position the position in the queue, starting at 1, or 0 if the claim is held. For several
 *     locks, the highest position
 */
public record Standing(SortedMap<SyncKey, Long> tokens, int position, long revision) {
  public Standing {
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
  }

  static Standing held(Map<SyncKey, Long> tokens, long revision) {
    return new Standing(new TreeMap<>(tokens), 0, revision);
  }

  static Standing waiting(int position, long revision) {
    return new Standing(Collections.emptySortedMap(), position, revision);
  }

  public boolean isHeld() {
    return !tokens.isEmpty();
  }
}
