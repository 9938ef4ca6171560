package dev.muster.service.search;

import dev.muster.config.item.Content;
import dev.muster.format.FormatException;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An item whose name or content matches a search. The content of a secret is never searched. */
public record ItemMatch(
    String namespace, String item, @Nullable Excerpt name, List<LineMatch> lines, int moreLines) {
  static final int LINES_MAX = 10;

  /** A matching line. {@code key} is set if it matches only through its nested key. */
  public record LineMatch(int line, Excerpt text, @Nullable Excerpt key) {}

  /** Returns the matches in an item, or null if there are none. */
  static @Nullable ItemMatch find(SearchTerm term, String namespace, String item, Content content) {
    String text = Objects.requireNonNullElse(content.text(), "");
    Map<Integer, Excerpt> keys = findNestedKeys(term, item, content, text);
    List<LineMatch> lines = new ArrayList<>();
    int moreLines = 0;
    if (!keys.isEmpty() || term.isIn(text)) {
      Iterator<String> remaining = text.lines().iterator();
      for (int number = 1; remaining.hasNext(); number++) {
        LineMatch match = findInLine(term, number, remaining.next(), keys.get(number));
        if (match != null && lines.size() < LINES_MAX) {
          lines.add(match);
        } else if (match != null) {
          moreLines++;
        }
      }
    }
    Excerpt name = term.find(item);
    return name == null && lines.isEmpty()
        ? null
        : new ItemMatch(namespace, item, name, lines, moreLines);
  }

  private static @Nullable LineMatch findInLine(
      SearchTerm term, int number, String line, @Nullable Excerpt key) {
    Excerpt literal = term.find(line);
    if (literal != null) {
      return new LineMatch(number, literal, null);
    }
    return key == null ? null : new LineMatch(number, Excerpt.of(line.strip(), 0, 0), key);
  }

  /**
   * Returns the matching keys by line. A key such as {@code db.url} spans several lines in YAML, so
   * this parses the item, but only if its text contains each segment of the key.
   */
  private static Map<Integer, Excerpt> findNestedKeys(
      SearchTerm term, String item, Content content, String text) {
    List<SearchTerm> segments = term.keySegments();
    if (segments.isEmpty()
        || !content.format(item).isStructured()
        || !segments.stream().allMatch(segment -> segment.isIn(text))) {
      return Map.of();
    }
    Map<Integer, Excerpt> keys = new HashMap<>();
    try {
      for (var document : content.documents(item).flatten()) {
        for (Property property : document.properties().values()) {
          keys.computeIfAbsent(property.line(), line -> term.find(property.key()));
        }
      }
      return keys;
    } catch (FormatException malformed) {
      return Map.of(); // Its lines are still searched as text.
    }
  }
}
