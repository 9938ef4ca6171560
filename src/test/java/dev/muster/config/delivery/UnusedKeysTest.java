package dev.muster.config.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnusedKeysTest {
  private final UnusedKeys keys =
      UnusedKeys.of(List.of("kind"), List.of("port"), true)
          .withBuild(List.of("kind"), true)
          .withUnread(
              Arrays.asList(
                  new UnreadKey("maxsize", "max-size"),
                  null,
                  new UnreadKey("pin", "pin42"),
                  new UnreadKey("a=b, c", "")));

  @Test
  void extendsTheReleasedFormatAtItsEnd() {
    assertEquals("kind port true kind true maxsize=max-size,pin=pin42,a%3Db%2C+c", keys.encode());
    assertEquals(keys, UnusedKeys.parse(keys.encode()));
    assertEquals(
        new UnusedKeys(List.of("kind"), List.of("port"), true), UnusedKeys.parse("kind port true"));
  }

  @Test
  void hiddenKeysStillNeedABuild() {
    assertEquals(
        new UnusedKeys(List.of(), List.of(), true, List.of("…"), true, List.of()),
        keys.withoutNames());
    assertEquals(List.of("…"), keys.retain(key -> false).build());
  }

  @Test
  void hidesASimilarKeyThatSaysMoreThanTheUnreadOne() {
    assertEquals(
        List.of(
            new UnreadKey("maxsize", "max-size"),
            new UnreadKey("pin", null),
            new UnreadKey("…", null)),
        keys.retain(List.of("maxsize", "pin")::contains).unread());
  }

  @Test
  void allListsShareTheSpaceOfOneRecord() {
    List<String> many = IntStream.range(0, 1_000).mapToObj(i -> "key" + i).toList();
    UnusedKeys cut =
        UnusedKeys.of(many, many, false)
            .withBuild(many, false)
            .withUnread(many.stream().map(key -> new UnreadKey(key, "other")).toList());
    assertTrue(cut.encode().length() < 800, cut.encode());
    assertEquals("…", cut.build().get(cut.build().size() - 1));
    assertEquals(new UnreadKey("key0", "other"), cut.unread().get(0));
  }
}
