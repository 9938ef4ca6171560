package dev.muster.format.edit;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.KeySpelling;
import dev.muster.format.ParseStrings;
import dev.muster.format.Property;
import dev.muster.format.PropertyKey;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import dev.muster.format.Values;
import dev.muster.format.edit.TreeEditor.NotInPlaceException;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.PropertyView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads, sets and removes one property by its dotted key; see {@link PropertyView} for keys. */
public final class SingleProperty {
  /** JavaScript and other readers with only doubles round longer integers. */
  private static final int INTEGER_DIGITS_MAX = 15;

  private static final Pattern TRAILING_ZERO = Pattern.compile("-?\\d+\\.\\d+0");

  /** Looks up a property in a document of any structured format, by any {@link KeySpelling}. */
  public static Optional<Property> get(Document document, String key) {
    Map<String, Property> properties = PropertyView.of(document);
    return KeySpelling.find(properties.keySet(), key).map(properties::get);
  }

  /**
   * Sets one property in a properties, YAML or JSON file. Comments, order, blank lines, line
   * endings, quotes and escapes are preserved.
   *
   * <p>In YAML and JSON, an existing string stays a string. Any other value becomes a number or a
   * boolean if it is such a JSON literal, and a string otherwise. A number that readers would get
   * as another text, such as {@code 1.10}, becomes a string too, unless it replaces a number.
   *
   * <p>A new key is appended to the document in a properties file. In YAML and JSON it becomes the
   * last member of the deepest existing mapping on its path, with the remaining segments nested.
   * {@code list[n]} appends to a list of n elements.
   *
   * @return the whole new text
   * @throws FormatException if the format is not editable, the key has children, its parent is a
   *     scalar, or it involves an alias, anchor or merge key; or if a number would lose a final
   *     zero
   */
  public static String set(Document document, String key, String value) {
    requireEditable(document, key);
    ParseStrings.requirePairedSurrogates(value, Span.ofLine(0, 0));
    return document.format() == Format.PROPERTIES
        ? setInProperties(document, key, value)
        : setInTree(document, key, value);
  }

  /**
   * Removes one property from a properties, YAML or JSON file. A trailing comment is removed with
   * it, and so are the YAML mappings that have no other member. All other text is preserved.
   *
   * @return the whole new text, or empty if the property does not exist
   * @throws FormatException if the format is not editable, or if the key has children, is a list
   *     element, comes from an alias or is defined twice
   */
  public static Optional<String> remove(Document document, String key) {
    requireEditable(document, key);
    return document.format() == Format.PROPERTIES
        ? PropertiesEditor.remove(document, key)
        : removeFromTree(document, key);
  }

  private static void requireEditable(Document document, String key) {
    if (key.isEmpty() || key.length() > FormatLimits.SINGLE_KEY_CHARS_MAX) {
      throw new FormatException(
          "A key must have 1 to " + FormatLimits.SINGLE_KEY_CHARS_MAX + " characters.");
    }
    if (!document.format().isEditable()) {
      throw new FormatException(
          "Single properties of " + document.format().contentType() + " cannot be changed.");
    }
    ParseStrings.requirePairedSurrogates(key, Span.ofLine(0, 0));
  }

  private static Optional<String> removeFromTree(Document document, String key) {
    KeyPath path = KeyPath.resolve(document.root(), key);
    if (!path.isFound()) {
      return Optional.empty();
    }
    requireLeaf(path.last(), key);
    List<Object> parentSteps = parentOfRemoval(document.root(), path.steps());
    if (!(descendant(document.root(), parentSteps) instanceof Mapping mapping)) {
      throw new FormatException(
          "'"
              + ParseStrings.shorten(key)
              + "' is a list element and cannot be removed on its own. Patch the whole list.");
    }
    String name = (String) path.steps().get(parentSteps.size());
    Value expected = with(document.root(), parentSteps, Values.without(mapping, name));
    if (KeyPath.resolve(expected, key).isFound()) {
      throw new FormatException(
          "The key '"
              + ParseStrings.shorten(key)
              + "' is defined in both nested and dotted form. Publish the whole file instead.");
    }
    TreeEditor editor = new TreeEditor(document);
    try {
      if (parentSteps.isEmpty() && isBlockOfOne(mapping)) {
        return Optional.of(editor.withoutDocument(mapping));
      }
      editor.change(mapping, Map.of(name, Optional.empty()));
      return Optional.of(editor.result(expected));
    } catch (NotInPlaceException e) {
      throw notInPlace("removed", key, e);
    }
  }

  /**
   * Returns the path of the container that loses a member. A YAML block without members would be a
   * null value, so it goes together with its last one.
   */
  private static List<Object> parentOfRemoval(Value root, List<Object> steps) {
    int depth = steps.size() - 1;
    while (depth > 0
        && descendant(root, steps.subList(0, depth - 1)) instanceof Mapping parent
        && isOwnBlockOfOne(parent.members().get(steps.get(depth - 1)))) {
      depth--;
    }
    return steps.subList(0, depth);
  }

  /** An alias's value is not its own, and stands earlier in the text. */
  private static boolean isOwnBlockOfOne(@Nullable Member member) {
    return member != null
        && isBlockOfOne(member.value())
        && member.value().span().start() >= member.name().end();
  }

  private static boolean isBlockOfOne(Value value) {
    return value instanceof Mapping mapping && !mapping.flow() && mapping.members().size() == 1;
  }

  private static FormatException notInPlace(String verb, String key, NotInPlaceException cause) {
    return new FormatException(
        "The key '%s' cannot be %s in place: %s. Publish the whole file instead."
            .formatted(ParseStrings.shorten(key), verb, cause.getMessage()));
  }

  /** Parses the result again, which also checks the limits. */
  private static String setInProperties(Document document, String key, String value) {
    String text = PropertiesEditor.set(document, key, value);
    Value expected =
        Values.with((Mapping) document.root(), key, Values.scalar(ScalarType.STRING, value));
    List<Document> edited = Document.parseAll(Format.PROPERTIES, text);
    if (!Values.contentEquals(edited.get(document.index()).root(), expected)) {
      throw notInPlace("set", key, new NotInPlaceException("the file ends with a backslash"));
    }
    return text;
  }

  private static String setInTree(Document document, String key, String value) {
    KeyPath path = KeyPath.resolve(document.root(), key);
    TreeEditor editor = new TreeEditor(document);
    try {
      if (path.isFound()) {
        // The property decides, because 007 and 7 are the same integer but different values.
        if (path.last() instanceof Scalar scalar
            && !Values.isNull(scalar)
            && get(document, key).filter(old -> old.value().equals(value)).isPresent()) {
          return document.text();
        }
        String oldText = get(document, key).map(Property::value).orElse("");
        Scalar newValue = replacement(path.last(), oldText, key, value);
        Span container = innermostContainerSpan(document.root(), path.steps());
        editor.replace(path.last(), newValue, container);
        return editor.result(with(document.root(), path.steps(), newValue));
      }
      Value updated = insert(path, key, literal(value), editor);
      return editor.result(with(document.root(), path.steps(), updated));
    } catch (NotInPlaceException e) {
      throw notInPlace("set", key, e);
    }
  }

  private static Scalar replacement(Value old, String oldText, String key, String value) {
    requireLeaf(old, key);
    if (old instanceof Scalar scalar && scalar.type() == ScalarType.STRING) {
      return Values.scalar(ScalarType.STRING, value);
    }
    Scalar typed = Values.literal(value);
    if (!isNumber(old) || !isNumber(typed)) {
      return literal(value);
    }
    // Quotes would break the readers of a price, and a lost zero those of a version. The readers
    // of a number that already ends in a zero evidently do without it.
    if (TRAILING_ZERO.matcher(value).matches() && !TRAILING_ZERO.matcher(oldText).matches()) {
      throw new FormatException(
          ("'%s' is a number, so readers would get the value without its final zero. Leave that"
                  + " out, or edit the file to put the value in quotes.")
              .formatted(ParseStrings.shorten(key)));
    }
    return typed;
  }

  private static boolean isNumber(Value value) {
    return value instanceof Scalar scalar
        && (scalar.type() == ScalarType.INTEGER || scalar.type() == ScalarType.DECIMAL);
  }

  /**
   * Types a value only if readers get its text back. They take a null for an empty value, and
   * Spring turns {@code 1.10} into {@code 1.1}, and {@code 12e3} into {@code 12000.0}.
   */
  private static Scalar literal(String value) {
    Scalar literal = Values.literal(value);
    boolean keepsText =
        switch (literal.type()) {
          case NULL -> false;
          case INTEGER -> value.replace("-", "").length() <= INTEGER_DIGITS_MAX;
          case DECIMAL -> Double.valueOf(value).toString().equals(value);
          default -> true;
        };
    return keepsText ? literal : Values.scalar(ScalarType.STRING, value);
  }

  private static void requireLeaf(Value old, String key) {
    if (Values.hasChildren(old)) {
      throw new FormatException(
          "Key '"
              + ParseStrings.shorten(key)
              + "' has nested keys. Edit one of them, or use a patch.");
    }
  }

  /** Inserts a new key, and returns the updated container at the end of the path. */
  private static Value insert(KeyPath path, String key, Scalar value, TreeEditor editor)
      throws NotInPlaceException {
    if (path.last() instanceof Sequence sequence) {
      int size = sequence.items().size();
      if (PropertyKey.index(path.rest()) != size) {
        throw new FormatException(
            "Cannot add '%s': the next index of the list is [%s]."
                .formatted(ParseStrings.shorten(key), size));
      }
      editor.append(sequence, value);
      return Values.with(sequence, size, value);
    }
    if (!(path.last() instanceof Mapping mapping)) {
      throw new FormatException("The document is a single value and has no keys.");
    }
    List<String> names = PropertyKey.split(path.rest());
    if (names.stream().anyMatch(PropertyKey::isIndex) || isMalformed(names)) {
      throw new FormatException(
          "There is no list for '" + ParseStrings.shorten(key) + "'. Add the list with a patch.");
    }
    if (mapping.members().containsKey(names.get(0))) {
      throw new FormatException(
          "'" + names.get(0) + "' has a value, so it cannot have the nested key " + key + ".");
    }
    Value added = value;
    for (int i = names.size() - 1; i > 0; i--) {
      added = Values.with(Values.mapping(Map.of()), names.get(i), added);
    }
    editor.change(mapping, Map.of(names.get(0), Optional.of(added)));
    return Values.with(mapping, names.get(0), added);
  }

  /** Returns whether the key could not be split because its dots or brackets are malformed. */
  private static boolean isMalformed(List<String> names) {
    String first = names.get(0);
    boolean inBrackets = first.startsWith("[") && first.indexOf(']') == first.length() - 1;
    return names.size() == 1
        && (!inBrackets || first.lastIndexOf('[') > 0)
        && (first.contains(".") || first.contains("[") || first.contains("]"));
  }

  private static Span innermostContainerSpan(Value root, List<Object> steps) {
    Value value = root;
    Span narrowest = root.span();
    for (Object step : steps) {
      if (value.span().isWithin(narrowest)) {
        narrowest = value.span();
      }
      value = child(value, step);
    }
    return narrowest;
  }

  private static Value with(Value value, List<Object> steps, Value newValue) {
    if (steps.isEmpty()) {
      return newValue;
    }
    Object step = steps.get(0);
    Value changed = with(child(value, step), steps.subList(1, steps.size()), newValue);
    return step instanceof Integer index
        ? Values.with((Sequence) value, index, changed)
        : Values.with((Mapping) value, (String) step, changed);
  }

  private static Value descendant(Value root, List<Object> steps) {
    Value value = root;
    for (Object step : steps) {
      value = child(value, step);
    }
    return value;
  }

  private static Value child(Value value, Object step) {
    return step instanceof Integer index
        ? ((Sequence) value).items().get(index)
        : ((Mapping) value).get((String) step);
  }

  private SingleProperty() {}
}
