package dev.muster.service.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.muster.config.item.Content;
import dev.muster.service.search.ItemMatch.LineMatch;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ItemMatchTest {
  private static ItemMatch find(String term, String item, String text) {
    Content content = Content.of(Content.TYPE_DEFAULT, item, Bytes.utf8(text));
    return ItemMatch.find(new SearchTerm(term), "shop", item, content);
  }

  @Test
  void findsLiteralTextIgnoringCase() {
    assertEquals(
        List.of(new LineMatch(2, new Excerpt("url: İ", "DB(1", ").eu"), null)),
        find("db(1", "a.yaml", "a:\r\n  url: İDB(1).eu\r\n").lines());
    assertNull(find("d.1", "a.yaml", "url: db1"));
  }

  @Test
  void findsNestedKeys() {
    assertEquals(
        List.of(new LineMatch(3, new Excerpt("", "", "url: x"), new Excerpt("a.", "db.url", ""))),
        find("db.url", "a.yaml", "a:\n  db:\n    url: x\nurl: y\n").lines());
    assertEquals(3, find("hosts[1]", "a.yaml", "hosts:\n- a\n- b\n").lines().get(0).line());
  }

  @ParameterizedTest
  @MethodSource
  void findsValuesAsAnApplicationReadsThem(String item, String text, String term) {
    List<LineMatch> lines = find(term, item, "\n" + text).lines();
    assertEquals(List.of(2), lines.stream().map(LineMatch::line).toList());
    assertEquals(term, lines.get(0).text().match());
  }

  static Stream<Arguments> findsValuesAsAnApplicationReadsThem() {
    return Stream.of(
        arguments("a.properties", "url=db7\\:3306", "db7:3306"),
        arguments("a.properties", "url=d\\\n  b7", "db7"),
        arguments("a.properties", "city=K\\u00f6ln", "Köln"),
        arguments("a.json", "{\"url\": \"https:\\/\\/db7\"}", "https://db7"),
        arguments("a.yaml", "text: >\n  read\n  only", "read only"),
        arguments("a.yaml", "text: 'it''s'", "it's"),
        arguments("a.toml", "dir = \"C:\\\\data\"", "C:\\data"),
        arguments("a.toml", "size = 10_000", "10000"),
        arguments("a.xml", "<url>a=1&amp;b=2</url>", "a=1&b=2"),
        arguments("a.hocon", "url = db${n}\":3306\"\nn = 7", "db7:3306"),
        arguments("a.env", "DIR=\"C:\\\\data\"", "C:\\data"));
  }

  @Test
  void reportsEachMatchingValueOnce() {
    String properties = "a=db7:3306\nb=db7\\:3306\nc=x,\\\n  db7:3306\nd=db7\\:3307";
    assertEquals(
        List.of(
            new LineMatch(1, new Excerpt("a=", "db7:3306", ""), null),
            new LineMatch(2, new Excerpt("b=", "db7:3306", ""), null),
            new LineMatch(4, new Excerpt("", "db7:3306", ""), null)),
        find("db7:3306", "a.properties", properties).lines());
  }

  @Test
  void findsEscapedKeys() {
    assertEquals(
        new Excerpt("", "a:b", ""), find("a:b", "a.properties", "a\\:b=1").lines().get(0).key());
  }

  @Test
  void searchesMalformedItemsAsText() {
    assertEquals(2, find("db.url", "a.yaml", "a: [\ndb.url").lines().get(0).line());
  }

  @Test
  void searchesOnlyTheNameOfASecret() {
    Content secret = new Content("application/yaml", Bytes.utf8("db:\n  key: hunter2"), true);
    assertNull(ItemMatch.find(new SearchTerm("hunter2"), "shop", "db.yaml", secret));
    assertNull(ItemMatch.find(new SearchTerm("."), "shop", "db", secret));
    assertNull(ItemMatch.find(new SearchTerm("db.key"), "shop", "db.yaml", secret));
    assertEquals(
        new ItemMatch("shop", "db.yaml", new Excerpt("", "db", ".yaml"), List.of(), 0),
        ItemMatch.find(new SearchTerm("db"), "shop", "db.yaml", secret));
  }

  @Test
  void countsTheLinesBeyondTheLimit() {
    ItemMatch match = find("z", "a.txt", "z\n".repeat(ItemMatch.LINES_MAX + 3));
    assertEquals(ItemMatch.LINES_MAX, match.lines().size());
    assertEquals(3, match.moreLines());
  }

  @Test
  void shortensLongLinesBetweenCharacters() {
    String line = "😀".repeat(500) + "-needle-" + "😀".repeat(500);
    assertEquals(
        new Excerpt("…" + "😀".repeat(20) + "-", "needle", "-" + "😀".repeat(79) + "…"),
        find("needle", "a.txt", line).lines().get(0).text());
  }
}
