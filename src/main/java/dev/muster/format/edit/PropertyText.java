package dev.muster.format.edit;

import dev.muster.format.FormatLimits;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.PropertyKey;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Values;
import dev.muster.format.parse.YamlScalars;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serializes flat properties in key order. The output is deterministic, and parsing it returns the
 * same keys and values.
 */
public final class PropertyText {
  /**
   * Matches literals that survive a round trip unchanged, unlike {@code 0x1F}, {@code +1} or {@code
   * True}.
   */
  private static final Pattern CANONICAL =
      Pattern.compile("true|false|0|-?[1-9]\\d*|-?\\d*\\.\\d+|-?\\d+(?:\\.\\d*)?[eE][+-]?\\d+");

  private static final Pattern DECIMAL =
      Pattern.compile(
          "[+-]?0*(?<whole>[1-9]\\d*)?(?:\\.(?<fraction>\\d+)?)?(?<exponent>[eE][+-]?\\d+)?");

  private PropertyText() {}

  /** Writes a properties file. Non-ASCII chars are escaped, so that it loads in any charset. */
  public static byte[] properties(SortedMap<String, Property> properties) {
    StringBuilder out = new StringBuilder();
    properties.forEach((key, property) -> {
      escape(out, key, true);
      out.append('=');
      escape(out, property.value(), false);
      out.append('\n');
    });
    return out.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /** Formats one line of a UTF-8 properties file, without a terminator. */
  public static String line(String key, String value) {
    return PropertiesEditor.line(key, value);
  }

  private static void escape(StringBuilder out, String text, boolean key) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case ' ' -> out.append(key || i == 0 ? "\\ " : " ");
        case '=', ':', '#', '!' -> out.append(key ? "\\" : "").append(c);
        default -> PropertiesEditor.escape(out, c, true);
      }
    }
  }

  /** Writes a flat JSON object with string values. */
  public static byte[] json(SortedMap<String, Property> properties) {
    StringBuilder out = new StringBuilder("{");
    properties.forEach((key, property) ->
        out.append(out.length() == 1 ? "\n  " : ",\n  ")
            .append(Emitter.quoted(key))
            .append(": ")
            .append(Emitter.quoted(property.value())));
    return out.append(properties.isEmpty() ? "}\n" : "\n}\n")
        .toString()
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Writes nested YAML. If a key has both a value and children, the children keep dotted names. */
  public static byte[] yaml(SortedMap<String, Property> properties) {
    String text = properties.isEmpty() ? "{}\n" : Emitter.yaml(nest(properties, false), "", "\n");
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Writes JSON that is nested like {@link #yaml}. Numbers must be in JSON's syntax. */
  public static byte[] nestedJson(SortedMap<String, Property> properties) {
    return Emitter.json(nest(properties, false)).getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Writes nested JSON in which numbers and booleans keep their type, even in a notation that JSON
   * lacks, such as {@code True} or {@code .5}. Integers with leading zeros stay strings. A name
   * with dots stays one member.
   */
  static byte[] typedJson(SortedMap<String, Property> properties) {
    SortedMap<String, Property> literals = new TreeMap<>(properties);
    literals.replaceAll(
        (key, property) -> property.withValue(jsonLiteral(property), property.kind()));
    return (Emitter.json(nest(literals, true), "", "  ", "\n") + "\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  private static String jsonLiteral(Property property) {
    String text = property.value();
    return switch (property.kind()) {
      case BOOLEAN -> text.toLowerCase(Locale.ROOT);
      case INTEGER -> text.replaceFirst("^\\+", "");
      case DECIMAL -> jsonDecimal(text);
      default -> text;
    };
  }

  /** Drops a plus sign and leading zeros, and puts a digit on both sides of the point. */
  private static String jsonDecimal(String text) {
    Matcher parts = DECIMAL.matcher(text);
    if (!parts.matches()) {
      return text; // An infinity or NaN, which becomes a string.
    }
    return "%s%s.%s%s"
        .formatted(
            text.startsWith("-") ? "-" : "",
            Objects.requireNonNullElse(parts.group("whole"), "0"),
            Objects.requireNonNullElse(parts.group("fraction"), "0"),
            Objects.requireNonNullElse(parts.group("exponent"), ""));
  }

  private static Mapping nest(SortedMap<String, Property> properties, boolean usesPaths) {
    Branch root = new Branch();
    properties.forEach((key, property) -> {
      Branch branch = root;
      List<String> path = usesPaths ? property.path() : null;
      for (String segment : splitKey(key, path)) {
        branch = branch.children.computeIfAbsent(segment, name -> new Branch());
      }
      branch.value = property;
    });
    return root.mapping();
  }

  /** Splits a key, unless the result would exceed the parser's depth limit. */
  private static List<String> splitKey(String key, @Nullable List<String> path) {
    List<String> segments = path == null ? PropertyKey.split(key) : path;
    return segments.size() > FormatLimits.DEPTH_MAX ? List.of(key) : segments;
  }

  private static final class Branch {
    private final Map<String, Branch> children = new LinkedHashMap<>();
    private @Nullable Property value;

    Mapping mapping() {
      Map<String, Value.Member> members = new LinkedHashMap<>();
      children.forEach((name, child) -> child.addTo(members, name));
      return Values.mapping(members);
    }

    /** Adds this subtree to a mapping, under one name or under several dotted names. */
    private void addTo(Map<String, Value.Member> members, String name) {
      // A name with dots may be taken by the dotted name of another subtree.
      boolean isNested = value == null && isSingleValue() && !members.containsKey(name);
      if (value != null || isNested) {
        Value element = element();
        members.put(name, new Value.Member(element.span(), element));
      }
      if (!isNested) {
        children.forEach((segment, child) -> child.addTo(members, PropertyKey.join(name, segment)));
      }
    }

    /** Returns whether the children are exactly the list elements 0 to n-1. */
    private boolean isSequence() {
      for (int i = 0; i < children.size(); i++) {
        Branch element = children.get("[" + i + "]");
        if (element == null || !element.isSingleValue()) {
          return false;
        }
      }
      return !children.isEmpty();
    }

    /** Returns whether this subtree can be written as one value, without dotted names. */
    private boolean isSingleValue() {
      if (value != null) {
        return children.isEmpty();
      }
      return isSequence() || children.keySet().stream().noneMatch(PropertyKey::isIndex);
    }

    private Value sequence() {
      return Values.sequence(
          IntStream.range(0, children.size())
              .mapToObj(i -> Objects.requireNonNull(children.get("[" + i + "]")).element())
              .toList());
    }

    private Value element() {
      if (value != null) {
        return scalar(value);
      }
      return isSequence() ? sequence() : mapping();
    }
  }

  private static Value scalar(Property property) {
    ValueKind kind = property.kind();
    String text = property.value();
    return switch (kind) {
      case EMPTY_MAPPING -> Values.mapping(Map.of());
      case EMPTY_SEQUENCE -> Values.sequence(List.of());
      case NULL -> Values.scalar(ScalarType.NULL, "");
      case INTEGER, DECIMAL, BOOLEAN -> {
        ScalarType type = YamlScalars.plainType(text);
        boolean plain = type.name().equals(kind.name()) && CANONICAL.matcher(text).matches();
        yield Values.scalar(plain ? type : ScalarType.STRING, text);
      }
      case STRING, DATE_TIME, REFERENCE -> Values.scalar(ScalarType.STRING, text);
    };
  }
}
