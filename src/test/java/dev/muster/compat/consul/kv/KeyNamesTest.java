package dev.muster.compat.consul.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyNamesTest {
  private static final List<String> PARTS =
      List.of("a", "/", "~", ".", "%", "%7E", "%25", "%2F", "%0A", "+", " ", "\n", "é");

  @ParameterizedTest
  @CsvSource({
    "a/b.yaml, a/b.yaml",
    "~ann/50%, ~ann/50%",
    "a/, a/~",
    "a//b, a/~/b",
    "../a, ~../a",
    "~, ~%7E"
  })
  void escapesOnlyInvalidOrAmbiguousSegments(String key, String item) {
    assertEquals(item, KeyNames.item(key));
  }

  @Test
  void mapsKeysAndItemsOneToOne() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      String text =
          random
              .ints(random.nextInt(6), 0, PARTS.size())
              .mapToObj(PARTS::get)
              .collect(Collectors.joining());
      String item = KeyNames.item(text);
      assertEquals("/" + item, Path.of("/" + item).toString());
      assertEquals(text, KeyNames.key(item));
      if (text.matches("[^/\n]*[^/\n.]")) {
        assertEquals(text, KeyNames.item(KeyNames.key(text)));
      }
    }
  }
}
