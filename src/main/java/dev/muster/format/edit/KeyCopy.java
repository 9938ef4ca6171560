package dev.muster.format.edit;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.Values;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.Documents.Flattened;
import dev.muster.format.parse.PropertyView;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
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
   * Returns the target's new text. A key without a value of its own selects all keys below it. A
   * key is copied between documents with the same name, and a new one brings its comments.
   *
   * @throws FormatException if neither file has a key, or if it cannot be copied by itself
   */
  public String copy(Documents source, Documents target, Collection<SelectedKey> keys) {
    String text = target.all().get(0).text();
    charge(text);
    charge(source.all().get(0).text());
    for (var route : KeyRoutes.of(source, target, keys).entrySet()) {
      text = copy(route.getKey().source(), route.getKey().target(), text, route.getValue());
    }
    return text;
  }

  private String copy(@Nullable Flattened source, Flattened target, String text, Set<String> keys) {
    Map<String, Property> from = source == null ? Map.of() : source.properties();
    NavigableSet<String> changed = new TreeSet<>(keys);
    changed.removeIf(key -> isSame(from.get(key), target.properties().get(key)));
    if (changed.isEmpty()) {
      return text;
    }
    Document before = reparse(target.document(), text);
    String edited;
    if (before.format() == Format.PROPERTIES) {
      edited = copyProperties(from, before, text, changed);
    } else {
      edited = TreeCopy.copy(source == null ? null : source.document(), before, changed);
      verify(from, PropertyView.of(before), PropertyView.of(reparse(before, edited)), changed);
    }
    if (source == null || target.properties().keySet().containsAll(changed)) {
      return edited;
    }
    charge(source.document().text());
    return withComments(source.document(), before, reparse(before, edited));
  }

  /** Adds the comments of new keys, unless they would become a part of the value before them. */
  private String withComments(Document source, Document before, Document after) {
    String text = CommentCopy.copy(source, before, after);
    return Values.contentEquals(after.root(), reparse(after, text).root()) ? text : after.text();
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

  static boolean isEmpty(Property property) {
    return EMPTY_KINDS.contains(property.kind());
  }

  private static boolean isSame(@Nullable Property one, @Nullable Property other) {
    return (one == null || other == null) ? Objects.equals(one, other) : one.hasSameValue(other);
  }
}
