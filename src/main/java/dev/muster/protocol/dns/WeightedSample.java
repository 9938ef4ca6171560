package dev.muster.protocol.dns;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * Draws weighted random samples without replacement from fixed items. Heavier items tend to come
 * first. Items of weight 0 are drawn only if all weights are 0. Immutable.
 */
final class WeightedSample<T> {
  private final List<T> items;

  /**
   * A binary tree of weights. The children of index {@code i} are at {@code 2i} and {@code 2i + 1},
   * and it holds their sum. The root is at 1, and the items' weights are the second half.
   */
  private final long[] sums;

  WeightedSample(Map<T, Integer> weights) {
    boolean allZero = weights.values().stream().allMatch(weight -> weight == 0);
    items = List.copyOf(weights.keySet());
    sums = new long[2 * items.size()];
    int leaf = items.size();
    for (int weight : weights.values()) {
      sums[leaf++] = allZero ? 1 : weight;
    }
    for (int i = items.size() - 1; i > 0; i--) {
      sums[i] = sums[2 * i] + sums[2 * i + 1];
    }
  }

  boolean isEmpty() {
    return items.isEmpty();
  }

  /** Returns up to {@code max} items in weighted order. {@code random} is uniform in [0, 1). */
  List<T> draw(int max, DoubleSupplier random) {
    long[] left = sums.clone();
    List<T> drawn = new ArrayList<>();
    while (!items.isEmpty() && left[1] > 0 && drawn.size() < max) {
      // Descend to the item that covers a random point of the weight that is left.
      long point = Math.min((long) (random.getAsDouble() * left[1]), left[1] - 1);
      int at = 1;
      while (at < items.size()) {
        at *= 2;
        if (point >= left[at]) {
          point -= left[at];
          at++;
        }
      }
      drawn.add(items.get(at - items.size()));
      for (long weight = left[at]; at > 0; at /= 2) {
        left[at] -= weight;
      }
    }
    return drawn;
  }
}
