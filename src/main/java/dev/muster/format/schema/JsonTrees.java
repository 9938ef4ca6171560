package dev.muster.format.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonNodePath;
import dev.muster.format.FormatLimits;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.Sequence;
import dev.muster.format.Values;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to Jackson trees for the schema library, and maps violations back to source
 * lines.
 */
final class JsonTrees {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /** Matches {@code ${key:default}} whose default is a single word, or such a reference. */
  private static final Pattern SINGLE_REFERENCE =
      Pattern.compile("(?:\\$\\{(?:[^:\\\\{}]|\\\\:)++:)++([\\w.+-]+)}++");

  /**
   * Converts a value to a Jackson tree.
   *
   * @param replacements replacement nodes by JSON pointer
   */
  static JsonNode of(Value value, Map<String, JsonNode> replacements) {
    return node(value, "", replacements);
  }

  private static JsonNode node(Value value, String pointer, Map<String, JsonNode> replacements) {
    if (value instanceof Mapping mapping) {
      ObjectNode object = NODES.objectNode();
      mapping
          .members()
          .forEach((name, member) ->
              object.set(
                  name,
                  node(member.value(), childPointer(pointer, name, replacements), replacements)));
      return object;
    }
    if (value instanceof Sequence sequence) {
      ArrayNode array = NODES.arrayNode();
      for (Value item : sequence.items()) {
        String itemPointer = childPointer(pointer, String.valueOf(array.size()), replacements);
        array.add(node(item, itemPointer, replacements));
      }
      return array;
    }
    JsonNode replacement = replacements.get(pointer);
    return replacement != null ? replacement : scalar((Scalar) value);
  }

  private static String childPointer(
      String pointer, String name, Map<String, JsonNode> replacements) {
    return replacements.isEmpty() ? "" : pointer + "/" + escape(name);
  }

  /** Escapes a name for use in a JSON pointer. */
  static String escape(String name) {
    return name.replace("~", "~0").replace("/", "~1");
  }

  private static JsonNode scalar(Scalar scalar) {
    return switch (scalar.type()) {
      case NULL -> NODES.nullNode();
      case BOOLEAN -> NODES.booleanNode(Boolean.parseBoolean(scalar.text()));
      case INTEGER -> integer(scalar.text());
      case DECIMAL -> decimal(scalar.text());
      case STRING, DATE_TIME -> NODES.textNode(scalar.text());
      case REFERENCE -> reference(scalar.text());
    };
  }

  /**
   * Converts a single reference to its default if that is a number or a boolean, and to text
   * otherwise.
   */
  private static JsonNode reference(String text) {
    Matcher matcher = SINGLE_REFERENCE.matcher(text);
    Scalar defaultValue = Values.literal(matcher.matches() ? matcher.group(1) : "");
    return switch (defaultValue.type()) {
      case BOOLEAN, INTEGER, DECIMAL -> scalar(defaultValue);
      default -> NODES.textNode(text);
    };
  }

  private static JsonNode integer(String text) {
    BigInteger number = new BigInteger(text);
    return number.bitLength() < Long.SIZE
        ? NODES.numberNode(number.longValue())
        : NODES.numberNode(number);
  }

  /**
   * Converts a decimal. Infinity, NaN and huge exponents become doubles, so that they are never
   * expanded.
   */
  static JsonNode decimal(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.endsWith("nan")) {
      return NODES.numberNode(Double.NaN);
    }
    if (lower.endsWith("inf")) {
      return NODES.numberNode(
          lower.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
    }
    try {
      BigDecimal number = new BigDecimal(text);
      return Math.abs((long) number.scale()) <= FormatLimits.NUMBER_CHARS_MAX
          ? NODES.numberNode(number)
          : NODES.numberNode(number.doubleValue());
    } catch (NumberFormatException e) {
      return NODES.numberNode(Double.parseDouble(text)); // The exponent exceeds BigDecimal's range.
    }
  }

  /** Returns the line of the member that a violation names, or else of the value at its path. */
  static int line(Value root, JsonNodePath path, @Nullable String property) {
    Value value = root;
    int line = root.span().line();
    for (int i = 0; i < path.getNameCount(); i++) {
      String name = path.getName(i);
      Member member = member(value, name);
      if (member != null) {
        line = member.name().line();
        value = member.value();
      } else if (value instanceof Sequence sequence) {
        value = sequence.items().get(Integer.parseInt(name));
        line = value.span().line();
      } else {
        return line;
      }
    }
    Member named = property == null ? null : member(value, property);
    return named == null ? line : named.name().line();
  }

  private static @Nullable Member member(Value value, String name) {
    return value instanceof Mapping mapping ? mapping.members().get(name) : null;
  }

  private JsonTrees() {}
}
