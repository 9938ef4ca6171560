package dev.muster.protocol.zookeeper;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Names for one server's transaction ids. Two servers number differently, so an id is called by the
 * step whose change it was: {@code #7}. Times belong to transactions as well.
 */
final class Transactions {
  private final NavigableMap<Long, String> names = new TreeMap<>();
  private final Map<Long, Long> times = new HashMap<>();

  /** A change that this step made was acknowledged with this id. */
  void made(long zxid, String step) {
    names.putIfAbsent(zxid, step);
  }

  String name(long zxid) {
    if (zxid <= 0) return Long.toString(zxid);
    String exact = names.get(zxid);
    return exact != null ? exact : "after " + upTo(zxid);
  }

  /** The newest change that a reader of this id has seen. */
  String upTo(long zxid) {
    Map.Entry<Long, String> floor = names.floorEntry(zxid);
    return floor == null ? "nothing" : floor.getValue();
  }

  /** Whatever a transaction wrote has one time: the same in every node and every answer. */
  String time(long zxid, long millis) {
    Long known = times.putIfAbsent(zxid, millis);
    boolean plausible = Math.abs(System.currentTimeMillis() - millis) < 3_600_000 || zxid == 0;
    return plausible && (known == null || known == millis) ? "" : " at another time";
  }
}
