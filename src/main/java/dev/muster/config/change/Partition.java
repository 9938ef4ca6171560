package dev.muster.config.change;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Finds the connected components of values that are linked by the keys that they share. */
public final class Partition {
  private Partition() {}

  /** Returns the components in the order of their first values, which keep their order too. */
  public static <T> List<List<T>> of(List<T> values, Function<T, Collection<String>> keys) {
    int[] parents = IntStream.range(0, values.size()).toArray();
    Map<String, Integer> firstWithKey = new HashMap<>();
    for (int i = 0; i < values.size(); i++) {
      for (String key : keys.apply(values.get(i))) {
        Integer other = firstWithKey.putIfAbsent(key, i);
        if (other != null) {
          parents[root(parents, i)] = root(parents, other);
        }
      }
    }
    Map<Integer, List<T>> components = new LinkedHashMap<>();
    for (int i = 0; i < values.size(); i++) {
      components.computeIfAbsent(root(parents, i), first -> new ArrayList<>()).add(values.get(i));
    }
    return List.copyOf(components.values());
  }

  private static int root(int[] parents, int index) {
    int at = index;
    while (parents[at] != at) {
      parents[at] = parents[parents[at]];
      at = parents[at];
    }
    return at;
  }
}
