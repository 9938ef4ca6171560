package dev.muster.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** One value per row, subject and round. Prints medians, and ratios to a peer in the same round. */
final class Results {
  record Row(String name, boolean higherIsBetter) {
    static Row rate(String name) {
      return new Row(name + " per second", true);
    }

    static Row cost(String name) {
      return new Row(name, false);
    }
  }

  private final String peer;
  private final Map<Row, Map<String, List<Double>>> values = new LinkedHashMap<>();

  Results(String peer) {
    this.peer = peer;
  }

  void add(Row row, String subject, double value) {
    System.err.printf(Locale.ROOT, "  %s, %s: %,.0f%n", subject, row.name, value);
    values
        .computeIfAbsent(row, key -> new LinkedHashMap<>())
        .computeIfAbsent(subject, key -> new ArrayList<>())
        .add(value);
  }

  void print() {
    System.out.printf("%nMedians, and ratios to %s with their range. Above 1 is better.%n", peer);
    values.forEach((row, subjects) -> {
      System.out.println(row.name);
      subjects.forEach((subject, rounds) -> print(row, subject, rounds, subjects.get(peer)));
    });
  }

  private void print(Row row, String subject, List<Double> ours, List<Double> theirs) {
    System.out.printf(
        Locale.ROOT, "  %-24s %,9.0f", subject, Latencies.median(ours, Double::doubleValue));
    if (theirs != null && !subject.equals(peer)) {
      double[] ratios =
          IntStream.range(0, ours.size())
              .mapToDouble(i -> ours.get(i) / theirs.get(i))
              .map(ratio -> row.higherIsBetter ? ratio : 1 / ratio)
              .toArray();
      Arrays.sort(ratios);
      System.out.printf(
          Locale.ROOT,
          " %6.2f (%.2f to %.2f)",
          Latencies.median(ratios),
          ratios[0],
          ratios[ratios.length - 1]);
    }
    System.out.println();
  }
}
