package dev.muster.cluster;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes for how long each reader was given a pod after it began to terminate. Time in which a
 * control measurement stalled does not count. All times are milliseconds of one monotonic clock.
 */
final class Staleness {
  private record Sighting(String reader, String address) {}

  private final Map<String, Long> terminations = new HashMap<>();
  private final Map<Sighting, Long> lastSightings = new HashMap<>();
  private final Map<Long, Long> stallEndsByStart = new HashMap<>();

  synchronized void terminating(String address, long millis) {
    terminations.putIfAbsent(address, millis);
  }

  /** Records the addresses in the response to a request that began no earlier than this time. */
  synchronized void returned(String reader, Collection<String> addresses, long millis) {
    addresses.forEach(
        address -> lastSightings.merge(new Sighting(reader, address), millis, Math::max));
  }

  /** Records a stall, which must not overlap another. */
  synchronized void stalled(long startMillis, long endMillis) {
    stallEndsByStart.put(startMillis, endMillis);
  }

  /**
   * Returns the longest time for each reader that has ever been given a pod that later terminated.
   */
  synchronized Map<String, Long> worstMillis(boolean subtractsStalls) {
    Map<String, Long> worst = new TreeMap<>();
    lastSightings.forEach((sighting, last) -> {
      Long first = terminations.get(sighting.address);
      if (first != null) {
        long millis = last - first - (subtractsStalls ? stalledMillis(first, last) : 0);
        worst.merge(sighting.reader, Math.max(0, millis), Math::max);
      }
    });
    return worst;
  }

  private long stalledMillis(long from, long to) {
    return stallEndsByStart.entrySet().stream()
        .mapToLong(
            stall -> Math.max(0, Math.min(to, stall.getValue()) - Math.max(from, stall.getKey())))
        .sum();
  }
}
