package dev.muster.format.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.networknt.schema.ValidationMessage;
import dev.muster.format.NumberLiterals;
import java.math.BigDecimal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the string values of a properties file to the numbers or booleans that a schema expects.
 */
final class Coercion {
  /**
   * Records a converted value for the violation's JSON pointer. Returns false if no new conversion
   * applies.
   */
  static boolean add(ValidationMessage message, Map<String, JsonNode> coerced) {
    JsonNode actual = message.getInstanceNode();
    String pointer = message.getInstanceLocation().toString();
    if (actual == null || !actual.isTextual() || coerced.containsKey(pointer)) {
      return false;
    }
    JsonNode converted = coerce(message, actual.asText());
    if (converted == null) {
      return false;
    }
    coerced.put(pointer, converted);
    return true;
  }

  private static @Nullable JsonNode coerce(ValidationMessage message, String text) {
    JsonNode expected = message.getSchemaNode();
    JsonNode literal = literal(text);
    if (expected == null || literal == null) {
      return null;
    }
    boolean matches =
        switch (message.getType()) {
          case "type" ->
              literal.isBoolean()
                  ? allowsType(expected, "boolean")
                  : allowsType(expected, "number") || allowsType(expected, "integer");
          case "enum" -> contains(expected, literal);
          case "const" -> valueEquals(expected, literal);
          default -> false;
        };
    return matches ? literal : null;
  }

  /** Returns whether a {@code type} keyword, which is a name or a list of names, has the type. */
  private static boolean allowsType(JsonNode types, String type) {
    return type.equals(types.textValue()) || contains(types, TextNode.valueOf(type));
  }

  private static boolean contains(JsonNode expected, JsonNode literal) {
    return expected.valueStream().anyMatch(allowed -> valueEquals(allowed, literal));
  }

  private static boolean valueEquals(JsonNode one, JsonNode other) {
    return (one.isNumber() && other.isNumber())
        ? one.decimalValue().compareTo(other.decimalValue()) == 0
        : one.equals(other);
  }

  private static @Nullable JsonNode literal(String text) {
    if (text.equals("true") || text.equals("false")) {
      return JsonNodeFactory.instance.booleanNode(text.equals("true"));
    }
    if (!NumberLiterals.LITERAL.matcher(text).matches()) {
      return null;
    }
    BigDecimal number = new BigDecimal(text);
    return number.scale() <= 0 && number.precision() - number.scale() < 19
        ? JsonNodeFactory.instance.numberNode(number.longValueExact())
        : JsonTrees.decimal(text);
  }

  private Coercion() {}
}
