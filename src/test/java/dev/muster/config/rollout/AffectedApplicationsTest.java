package dev.muster.config.rollout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.store.core.LimitExceededException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AffectedApplicationsTest {
  @Test
  void storesManyItemsThatManyApplicationsShare() {
    AffectedApplications affected = withReaders(item -> names(1_000 + item % 2));
    assertEquals(affected, AffectedApplications.decode(affected.encode()));
  }

  @Test
  void refusesWhatDoesNotFit() {
    assertThrows(LimitExceededException.class, withReaders(item -> names(1_000 + item))::encode);
  }

  private static AffectedApplications withReaders(IntFunction<Set<String>> readersOfItem) {
    Map<String, Set<String>> readers = new HashMap<>();
    for (int i = 0; i < 100; i++) {
      readers.put("shared/" + i + ".yml", readersOfItem.apply(i));
    }
    return new AffectedApplications(readers, names(10));
  }

  private static Set<String> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> "application-" + i).collect(Collectors.toSet());
  }
}
