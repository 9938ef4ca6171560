package dev.muster.protocol.dns;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.DoubleSupplier;

/**
 * Weighted random sampling without replacement (Efraimidis and Spirakis, 2006). Heavier items tend
 * to come first. Items of weight 0 are drawn only if all weights are 0.
 */
final class WeightedSample {
  private WeightedSample() {}

  private record Candidate<T>(T item, double sortKey) {}

  /** Returns up to {@code max} items in weighted order. {@code random} is uniform in [0, 1). */
  static <T> List<T> of(Map<T, Integer> weights, int max, DoubleSupplier random) {
    boolean allZero = weights.values().stream().allMatch(weight -> weight == 0);
    // A max-heap, so that the largest key is evicted first.
    PriorityQueue<Candidate<T>> smallest =
        new PriorityQueue<>(
            Comparator.<Candidate<T>>comparingDouble(Candidate::sortKey).reversed());
    for (Map.Entry<T, Integer> entry : weights.entrySet()) {
      int weight = allZero ? 1 : entry.getValue();
      if (weight > 0) {
        // The key is exponentially distributed, with the weight as its rate.
        smallest.add(new Candidate<>(entry.getKey(), -Math.log(1 - random.getAsDouble()) / weight));
        if (smallest.size() > max) {
          smallest.remove();
        }
      }
    }
    List<Candidate<T>> sampled = new ArrayList<>(smallest);
    sampled.sort(Comparator.comparingDouble(Candidate::sortKey));
    return sampled.stream().map(Candidate::item).toList();
  }
}
