package dev.muster.service.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.config.item.Content;
import dev.muster.service.search.ItemMatch.LineMatch;
import dev.muster.store.core.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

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

  @Test
  void searchesMalformedItemsAsText() {
    assertEquals(2, find("db.url", "a.yaml", "a: [\ndb.url").lines().get(0).line());
  }

  @Test
  void searchesOnlyTheNameOfASecret() {
    Content secret = new Content("application/yaml", Bytes.utf8("db:\n  key: hunter2"), true);
    assertNull(ItemMatch.find(new SearchTerm("hunter2"), "shop", "db.yaml", secret));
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
