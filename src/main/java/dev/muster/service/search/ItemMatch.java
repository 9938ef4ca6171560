package dev.muster.service.search;

import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.Property;
import dev.muster.format.parse.EnvFile;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An item whose name or content matches a search. The content of a secret is never searched. */
public record ItemMatch(
    String namespace, String item, @Nullable Excerpt name, List<LineMatch> lines, int moreLines) {
  static final int LINES_MAX = 10;

  /** Matches what can spell a word differently: an escape, an entity or a number's notation. */
  private static final Pattern RESPELLING = Pattern.compile("[\\\\&]|\\d_\\d|\\b0[xob]");

  /**
   * A matching line.
   *
   * @param text the line, or {@code key=value} if only the parsed value matches
   * @param key set if the line matches only through its parsed key
   */
  public record LineMatch(int line, Excerpt text, @Nullable Excerpt key) {}

  /** Returns the matches in an item, or null if there are none. */
  static @Nullable ItemMatch find(SearchTerm term, String namespace, String item, Content content) {
    String text = content.text();
    List<LineMatch> lines = new ArrayList<>();
    int moreLines = 0;
    if (text != null) {
      Map<Integer, Property> parsed = findProperties(term, text, parse(term, item, content, text));
      Iterator<String> remaining =
          (parsed.isEmpty() && !term.isIn(text) ? "" : text).lines().iterator();
      for (int number = 1; remaining.hasNext(); number++) {
        LineMatch match = findInLine(term, number, remaining.next(), parsed.get(number));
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
      SearchTerm term, int number, String line, @Nullable Property property) {
    Excerpt text = term.find(line);
    if (text == null && property != null) {
      text = term.findInValue(property);
      if (text == null) {
        return new LineMatch(number, Excerpt.of(line.strip(), 0, 0), term.find(property.key()));
      }
    }
    return text == null ? null : new LineMatch(number, text, null);
  }

  /**
   * Returns the properties that match as an application reads them, by line. A key such as {@code
   * db.url} spans several lines in YAML, and a value may have escapes.
   */
  private static Map<Integer, Property> findProperties(
      SearchTerm term, String text, List<Property> properties) {
    if (properties.isEmpty()) {
      return Map.of();
    }
    BitSet literal = new BitSet();
    Iterator<String> remaining = text.lines().iterator();
    for (int number = 1; remaining.hasNext(); number++) {
      literal.set(number, term.isIn(remaining.next()));
    }
    BitSet starts = new BitSet();
    properties.forEach(property -> starts.set(property.line()));
    // A plain name that matches as it is written would match again in every key below it.
    boolean searchesKeys = term.isNestedKey() || literal.isEmpty();
    Map<Integer, Property> found = new HashMap<>();
    for (Property property : properties) {
      int line = property.line();
      if ((searchesKeys && term.isIn(property.key()))
          || (term.findInValue(property) != null
              && !matchesBeforeNextProperty(literal, starts, line))) {
        found.putIfAbsent(line, property);
      }
    }
    return Collections.unmodifiableMap(found);
  }

  /** Returns whether a value, which may have several lines, already matches as it is written. */
  private static boolean matchesBeforeNextProperty(BitSet literal, BitSet starts, int line) {
    int match = literal.nextSetBit(line);
    int next = starts.nextSetBit(line + 1);
    return match >= 0 && (next < 0 || match < next);
  }

  /**
   * Returns the item's properties. Parsing is slow, so this returns none if they cannot add a
   * match. A malformed item is only searched as text.
   */
  private static List<Property> parse(SearchTerm term, String item, Content content, String text) {
    Format format = content.format(item);
    boolean isEnvFile = item.endsWith(".env");
    if (!format.isStructured() && !isEnvFile) {
      return List.of();
    }
    // HOCON and .env files also join words through substitutions.
    boolean mayMatch =
        format == Format.HOCON
            || isEnvFile
            || (!term.isOneWord() && term.hasWordsIn(text))
            || RESPELLING.matcher(text).find();
    if (!mayMatch) {
      return List.of();
    }
    try {
      return format.isStructured()
          ? content.documents(item).flatten().stream()
              .flatMap(document -> document.properties().values().stream())
              .toList()
          : List.copyOf(EnvFile.parse(content.utf8()).properties().values());
    } catch (FormatException malformed) {
      return List.of();
    }
  }
}
