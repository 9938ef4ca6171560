package dev.muster.format.parse;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.PropertyKey;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.Sequence;
import dev.muster.format.Values;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Flattens a structured document into properties, by the rules of Spring Boot's YAML loader.
 *
 * <ul>
 *   <li>Names are joined by dots: {@code server: {port: 1}} is {@code server.port}.
 *   <li>Sequence elements are indexed in brackets: {@code hosts[0]}, {@code hosts[0].name}, {@code
 *       matrix[0][1]}, and {@code [0]} if the root is a sequence.
 *   <li>A name in brackets is joined without a dot: {@code m: {"[/a]": 1}} is {@code m[/a]}.
 *   <li>Dots in names are kept, so {@code server.port: 1} is also {@code server.port}. If two
 *       spellings produce the same key, the later one wins.
 *   <li>Null and empty collections have the value {@code ""} and differ in their {@link ValueKind}.
 *   <li>Scalars become text. Strings lose their quotes. Integers are decimal, but keep leading
 *       zeros in YAML. Other numbers stay as written, except that TOML and HOCON use Java's
 *       notation.
 *   <li>A scalar root has the key {@code ""}. A null or empty root has no properties.
 *   <li>In XML, the root element is the first name, attributes are {@code @name}, text next to
 *       attributes or children is {@code #text}, and a repeated element is a sequence.
 * </ul>
 *
 * <p>A property has the line of its name, or of the element in a sequence. A value from a YAML
 * alias or merge key has the line of the name that uses the alias, while its members keep the lines
 * of their definitions.
 */
public final class PropertyView {
  private static final Pattern LEADING_ZERO = Pattern.compile("[-+]?0\\d+");
  private static final Pattern LOCAL_TAG = Pattern.compile("![^!<].*");
  private static final Pattern QUARKUS = Pattern.compile("(%[^.]+\\.)?quarkus\\.");

  private final Map<String, Property> properties = new LinkedHashMap<>();
  private final Document document;
  private final boolean followsQuarkus;
  private final boolean keepsPaths;
  private long keyChars;

  private PropertyView(Document document, boolean isEffective) {
    this.document = document;
    this.followsQuarkus = isEffective && document.format() == Format.YAML;
    this.keepsPaths = isEffective && document.format() != Format.PROPERTIES;
  }

  /**
   * Returns the properties in source order.
   *
   * @throws FormatException if the total key length exceeds {@link FormatLimits#KEY_CHARS_MAX}
   */
  public static Map<String, Property> of(Document document) {
    return new PropertyView(document, false).flatten();
  }

  /**
   * Returns the same properties as {@link #of}, by the keys that an application looks up. These
   * differ in YAML only: the key {@code ~} stands for its parent, a name keeps its leading zeros,
   * and a quoted name with dots keeps its quotes below {@code quarkus.*}, as in {@code
   * quarkus.log.category."io.vertx".level}. A property below a name with dots has a {@link
   * Property#path}.
   */
  public static Map<String, Property> byEffectiveKey(Document document) {
    return new PropertyView(document, true).flatten();
  }

  private Map<String, Property> flatten() {
    Value root = document.root();
    if (root instanceof Scalar ? !Values.isNull(root) : Values.hasChildren(root)) {
      add("", "", null, root, root.span());
    }
    return Collections.unmodifiableMap(properties);
  }

  private void add(
      String key, String effective, @Nullable List<String> path, Value value, Span span) {
    if (value instanceof Mapping mapping && !mapping.members().isEmpty()) {
      mapping
          .members()
          .forEach((name, member) ->
              add(
                  PropertyKey.join(key, name),
                  join(effective, name, member.name()),
                  memberPath(effective, path, name, member.name()),
                  member.value(),
                  member.name()));
    } else if (value instanceof Sequence sequence && !sequence.items().isEmpty()) {
      for (int i = 0; i < sequence.items().size(); i++) {
        Value item = sequence.items().get(i);
        String index = "[" + i + "]";
        add(
            key + index,
            effective + index,
            path == null ? null : concat(path, List.of(index)),
            item,
            item.span());
      }
    } else {
      put(key, effective.equals(key) ? key : effective, path, preserveSpelling(value), span);
    }
  }

  /**
   * Returns a member's path, or null while no name in it has dots. In YAML only a quoted name
   * counts, because {@code server.port: 1} is the usual short form of a nested key. A profile
   * prefix is not part of the path.
   */
  private @Nullable List<String> memberPath(
      String parent, @Nullable List<String> parentPath, String name, Span span) {
    boolean isWhole =
        keepsPaths
            && name.indexOf('.') >= 0
            && !(parent.isEmpty() && name.startsWith("%"))
            && (!followsQuarkus || isQuoted(name, span));
    if (name.isEmpty() || (parentPath == null && !isWhole)) {
      return parentPath;
    }
    List<String> before = parentPath;
    if (before == null) {
      before = parent.isEmpty() ? List.of() : PropertyKey.split(parent);
      before = before.subList(parent.startsWith("%") ? 1 : 0, before.size());
    }
    return concat(before, isWhole ? List.of(name) : PropertyKey.split(name));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private boolean isQuoted(String name, Span span) {
    String written = sourceText(span);
    return written.equals('"' + name + '"') || written.equals("'" + name + "'");
  }

  private String join(String parent, String name, Span span) {
    if (!followsQuarkus) {
      return PropertyKey.join(parent, name);
    }
    if (name.isEmpty()) {
      return parent;
    }
    String written = sourceText(span);
    if (name.contains(".")
        && isQuoted(name, span)
        && !name.contains("\"")
        && QUARKUS.matcher(parent).lookingAt()) {
      return parent + ".\"" + name + '"';
    }
    return PropertyKey.join(parent, LEADING_ZERO.matcher(written).matches() ? written : name);
  }

  private String sourceText(Span span) {
    return document.text().substring(span.start(), span.end());
  }

  /**
   * Keeps text that YAML would lose: the zeros of {@code 0731}, and {@code !prod}, a tag without a
   * value.
   */
  private Value preserveSpelling(Value value) {
    if (document.format() != Format.YAML
        || !(value instanceof Scalar scalar)
        || (scalar.type() != Value.ScalarType.INTEGER && !scalar.text().isEmpty())) {
      return value;
    }
    String written = sourceText(value.span());
    String text = written.substring(written.lastIndexOf(' ') + 1); // Skips an anchor.
    return LEADING_ZERO.matcher(text).matches() || LOCAL_TAG.matcher(text).matches()
        ? new Scalar(Value.ScalarType.STRING, text, value.span())
        : value;
  }

  private void put(
      String key, String effective, @Nullable List<String> path, Value value, Span span) {
    keyChars += key.length();
    if (keyChars > FormatLimits.KEY_CHARS_MAX) {
      throw new FormatException(span, "The keys of the properties are too long.");
    }
    properties.remove(effective); // The later spelling wins and also determines the order.
    String text = value instanceof Scalar scalar ? scalar.text() : "";
    properties.put(
        effective, new Property(key, text, kind(value), span.line(), span.column(), path));
  }

  private static ValueKind kind(Value value) {
    if (value instanceof Scalar scalar) {
      return ValueKind.valueOf(
          scalar.type().name()); // Every scalar type has a kind of the same name.
    }
    return value instanceof Mapping ? ValueKind.EMPTY_MAPPING : ValueKind.EMPTY_SEQUENCE;
  }
}
