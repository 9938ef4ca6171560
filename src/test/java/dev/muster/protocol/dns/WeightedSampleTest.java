package dev.muster.protocol.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WeightedSampleTest {
  private final Random random = new Random(1);

  @Test
  void drawsEachItemOnceAndOmitsWeightZero() {
    for (int size = 0; size < 20; size++) {
      Map<Integer, Integer> weights = new TreeMap<>();
      IntStream.range(0, size)
          .forEach(item -> weights.put(item, item % 3 == 2 ? 0 : 1 + item * item * 1_000));
      assertEquals(
          IntStream.range(0, size).filter(item -> item % 3 != 2).boxed().toList(),
          new WeightedSample<>(weights).draw(20, random::nextDouble).stream().sorted().toList());
    }
  }

  @Test
  void drawsInProportionToTheWeightThatIsLeft() {
    var sample = new WeightedSample<>(new TreeMap<>(Map.of("a", 1, "b", 3, "c", 6)));
    Map<List<String>, Long> counts =
        Stream.generate(() -> sample.draw(2, random::nextDouble))
            .limit(20_000)
            .collect(Collectors.groupingBy(drawn -> drawn, Collectors.counting()));
    assertEquals(0.6 * 3 / 4, counts.get(List.of("c", "b")) / 20_000.0, 0.01);
    assertEquals(0.3 * 1 / 7, counts.get(List.of("b", "a")) / 20_000.0, 0.01);
    assertEquals(0.1 * 6 / 9, counts.get(List.of("a", "c")) / 20_000.0, 0.01);
  }
}
