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
final class Draw {
  private Draw() {}

  private record Lot<T>(T item, double time) {}

  /**
   * Returns up to {@code max} items in weighted random order.
   *
   * @param chance a source of uniform random numbers in [0, 1)
   */
  static <T> List<T> of(Map<T, Integer> weights, int max, DoubleSupplier chance) {
    boolean weightless = weights.values().stream().allMatch(weight -> weight == 0);
    // A max-heap, so that the latest time is evicted first.
    PriorityQueue<Lot<T>> first =
        new PriorityQueue<>(Comparator.<Lot<T>>comparingDouble(Lot::time).reversed());
    for (Map.Entry<T, Integer> entry : weights.entrySet()) {
      int weight = weightless ? 1 : entry.getValue();
      if (weight > 0) {
        // An exponentially distributed time, with the weight as its rate.
        first.add(new Lot<>(entry.getKey(), -Math.log(1 - chance.getAsDouble()) / weight));
        if (first.size() > max) {
          first.remove();
        }
      }
    }
    List<Lot<T>> drawn = new ArrayList<>(first);
    drawn.sort(Comparator.comparingDouble(Lot::time));
    return drawn.stream().map(Lot::item).toList();
  }
}
