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
public record ClaimStatus(SortedMap<SyncKey, Long> tokens, int position, long revision) {
  public ClaimStatus {
    tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
  }

  static ClaimStatus held(Map<SyncKey, Long> tokens, long revision) {
    return new ClaimStatus(new TreeMap<>(tokens), 0, revision);
  }

  static ClaimStatus waiting(int position, long revision) {
    return new ClaimStatus(Collections.emptySortedMap(), position, revision);
  }

  public boolean isHeld() {
    return !tokens.isEmpty();
  }
}
