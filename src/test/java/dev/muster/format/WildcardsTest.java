package dev.muster.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WildcardsTest {
  @ParameterizedTest
  @CsvSource({
    "cart, cart, true",
    "cart, carts, false",
    "*, '', true",
    "a*c, a/b/c, true",
    "*a*b*, xbxa, false",
    "ab*ba, aba, false",
    "a?c, abc, false",
    "a?c*, a?cd, true",
    "[ab].*, a.x, false",
  })
  void onlyTheAsteriskIsSpecial(String pattern, String text, boolean matches) {
    assertEquals(matches, Wildcards.matches(pattern, text));
  }

  @Test
  void doesNotBacktrack() {
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> assertFalse(Wildcards.matches("*a".repeat(100) + "*b", "a".repeat(1_000))));
  }
}
