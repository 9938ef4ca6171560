package dev.muster.format.edit;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.Documents.Flattened;
import dev.muster.format.parse.PropertyView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies selected keys between two properties, YAML or JSON files, and preserves the rest of the
 * target's text. A selected key that the source lacks is removed. One instance serves one request,
 * and limits the parsing for all of its files together.
 */
public final class KeyCopy {
  /** Each edited document, and each edited key of a properties file, parses the file again. */
  private static final long PARSED_CHARS_MAX = 64L << 20;

  private static final Set<ValueKind> EMPTY_KINDS =
      EnumSet.of(ValueKind.NULL, ValueKind.EMPTY_MAPPING, ValueKind.EMPTY_SEQUENCE);

  private long parsedChars;

  /**
   * Returns the target's new text. A key without a value of its own selects all keys below it. In
   * files with several documents, a key is copied between each pair of documents that {@link
   * Documents#byCondition} matches.
   *
   * @throws FormatException if neither file has a key, or if it cannot be copied by itself
   */
  public String copy(Documents source, Documents target, Collection<String> keys) {
    String text = target.all().get(0).text();
    charge(text);
    charge(source.all().get(0).text());
    boolean hasSeveral = source.all().size() > 1 || target.all().size() > 1;
    Map<Documents.Condition, Flattened> sources = source.byCondition(hasSeveral);
    Map<Documents.Condition, Flattened> targets = target.byCondition(hasSeveral);
    Set<String> selected =
        select(Stream.concat(sources.values().stream(), targets.values().stream()), keys);
    sources.forEach(
        (condition, document) -> {
          if (!targets.containsKey(condition)) {
            requireUnselected(document, selected);
          }
        });

    // Last document first: one that becomes empty disappears, which shifts the later indexes.
    var pairs = new ArrayList<>(targets.entrySet());
    for (int i = pairs.size() - 1; i >= 0; i--) {
      text = copy(sources.get(pairs.get(i).getKey()), pairs.get(i).getValue(), text, selected);
    }
    return text;
  }

  /** Expands the keys to those of the properties that they select. */
  private static Set<String> select(Stream<Flattened> documents, Collection<String> keys) {
    NavigableMap<String, Boolean> hasValue = new TreeMap<>();
    documents
        .flatMap(document -> document.properties().values().stream())
        .forEach(found -> hasValue.merge(found.key(), !isEmpty(found), Boolean::logicalOr));
    Set<String> selected = new HashSet<>();
    for (String key : new TreeSet<>(keys)) {
      Set<String> matches = new HashSet<>(hasValue.subMap(key, true, key, true).keySet());
      if (!hasValue.getOrDefault(key, false)) {
        matches.addAll(hasValue.subMap(key + '.', key + (char) ('.' + 1)).keySet());
        matches.addAll(hasValue.subMap(key + '[', key + (char) ('[' + 1)).keySet());
      }
      if (matches.isEmpty()) {
        throw new FormatException(
            "Neither version has the key '" + ParseStrings.shorten(key) + "'.");
      }
      selected.addAll(matches);
    }
    return selected;
  }

  private static void requireUnselected(Flattened unmatched, Set<String> selected) {
    for (Property property : unmatched.properties().values()) {
      if (selected.contains(property.key())) {
        throw new FormatException(
            "The key '%s' is in a document that only the source has, at line %d."
                .formatted(ParseStrings.shorten(property.key()), property.line()));
      }
    }
  }

  private String copy(@Nullable Flattened source, Flattened target, String text, Set<String> keys) {
    Map<String, Property> from = source == null ? Map.of() : source.properties();
    NavigableSet<String> changed = new TreeSet<>();
    Stream.concat(from.keySet().stream(), target.properties().keySet().stream())
        .filter(key -> keys.contains(key) && !isSame(from.get(key), target.properties().get(key)))
        .forEach(changed::add);
    if (changed.isEmpty()) {
      return text;
    }
    Document document = target.document();
    if (document.format() == Format.PROPERTIES) {
      return copyProperties(from, document, text, changed);
    }
    String edited =
        TreeCopy.copy(source == null ? null : source.document(), reparse(document, text), changed);
    verify(from, target.properties(), PropertyView.of(reparse(document, edited)), changed);
    return edited;
  }

  /** Sets keys before it removes any, so that the document exists throughout. */
  private String copyProperties(
      Map<String, Property> from, Document document, String text, Set<String> changed) {
    String edited = text;
    for (Property property : from.values()) {
      if (changed.contains(property.key())) {
        edited = SingleProperty.set(reparse(document, edited), property.key(), property.value());
      }
    }
    for (String key : changed) {
      if (!from.containsKey(key)) {
        edited = SingleProperty.remove(reparse(document, edited), key).orElseThrow();
      }
    }
    return edited;
  }

  /** Returns the document at the same position in an edited text. */
  private Document reparse(Document document, String text) {
    charge(text);
    return Documents.parse(document.format(), text.getBytes(StandardCharsets.UTF_8))
        .all()
        .get(document.index());
  }

  private void charge(String parsed) {
    parsedChars += parsed.length();
    if (parsedChars > PARSED_CHARS_MAX) {
      throw new FormatException("Too many keys are selected for files of this size.");
    }
  }

  /**
   * Checks that exactly the changed keys changed. An empty parent may gain or lose its children.
   */
  private static void verify(
      Map<String, Property> source,
      Map<String, Property> before,
      Map<String, Property> after,
      Set<String> changed) {
    for (Map<String, Property> side : List.of(before, source, after)) {
      for (String key : side.keySet()) {
        Property expected = (changed.contains(key) ? source : before).get(key);
        Property actual = after.get(key);
        boolean isFilled = actual == null && expected != null && isEmpty(expected);
        if (!isSame(expected, actual) && (changed.contains(key) || !isFilled)) {
          throw new FormatException(
              (changed.contains(key)
                      ? "The key '%s' cannot be copied without the list or mapping that holds it."
                      : "The key '%s' would change too, but is not selected.")
                  .formatted(ParseStrings.shorten(key)));
        }
      }
    }
  }

  private static boolean isEmpty(Property property) {
    return EMPTY_KINDS.contains(property.kind());
  }

  private static boolean isSame(@Nullable Property one, @Nullable Property other) {
    return (one == null || other == null) ? Objects.equals(one, other) : one.hasSameValue(other);
  }
}
