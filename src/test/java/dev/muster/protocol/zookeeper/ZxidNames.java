package dev.muster.protocol.zookeeper;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Maps one server's zxids to names that are the same on every server. A zxid is named after the
 * step that caused it, such as {@code #7}. Also checks transaction timestamps.
 */
final class ZxidNames {
  private final NavigableMap<Long, String> names = new TreeMap<>();
  private final Map<Long, Long> times = new HashMap<>();

  /** Records that a step's write was acknowledged with this zxid. */
  void register(long zxid, String step) {
    names.putIfAbsent(zxid, step);
  }

  String name(long zxid) {
    if (zxid <= 0) return Long.toString(zxid);
    String exact = names.get(zxid);
    return exact != null ? exact : "after " + latestAtOrBefore(zxid);
  }

  /** Returns the name of the latest write at or before the zxid. */
  String latestAtOrBefore(long zxid) {
    Map.Entry<Long, String> floor = names.floorEntry(zxid);
    return floor == null ? "nothing" : floor.getValue();
  }

  /**
   * Returns an empty string if the timestamp is recent and matches all earlier ones for this zxid,
   * or else a mismatch marker.
   */
  String checkTimestamp(long zxid, long millis) {
    Long known = times.putIfAbsent(zxid, millis);
    boolean plausible = Math.abs(System.currentTimeMillis() - millis) < 3_600_000 || zxid == 0;
    return plausible && (known == null || known == millis) ? "" : " with a wrong timestamp";
  }
}
