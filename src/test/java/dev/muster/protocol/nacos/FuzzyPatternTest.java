package dev.muster.protocol.nacos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.service.Errors;
import dev.muster.store.core.LimitExceededException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FuzzyPatternTest {
  @ParameterizedTest
  @CsvSource({
    "*, *, a%2Bb+DEFAULT_GROUP+public db.yaml+pay+public",
    "pay, db*, db.yaml+pay+public",
    "*a*, *.yaml, db.yaml+pay+public",
    "DEFAULT_GROUP, a+b, a%2Bb+DEFAULT_GROUP+public",
    "pa, *, ''",
    "*, db*yaml, ''"
  })
  void selectsItemsAsNacosDoes(String group, String name, String keys) {
    assertEquals(
        keys, String.join(" ", pattern(group, name).configKeys(List.of("a+b", "pay/db.yaml"))));
  }

  @Test
  void tooManyMatchesGetTheCodeThatClientsReport() {
    List<String> items =
        IntStream.rangeClosed(0, FuzzyPattern.KEYS_MAX).mapToObj(i -> "a" + i).toList();
    var failure =
        assertThrows(LimitExceededException.class, () -> pattern("*", "a*").configKeys(items));
    assertEquals(50_311, NacosErrors.grpcCode(Errors.of(failure)));
  }

  private static FuzzyPattern pattern(String group, String name) {
    return new FuzzyPattern(FuzzyPattern.Kind.CONFIG, "public", "default", group, name);
  }
}
