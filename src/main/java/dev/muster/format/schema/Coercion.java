package dev.muster.format.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.networknt.schema.ValidationMessage;
import dev.muster.format.Numbers;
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
  static boolean add(ValidationMessage message, Map<String, JsonNode> readings) {
    JsonNode found = message.getInstanceNode();
    String pointer = message.getInstanceLocation().toString();
    if (found == null || !found.isTextual() || readings.containsKey(pointer)) {
      return false;
    }
    JsonNode reading = reading(message, found.asText());
    if (reading == null) {
      return false;
    }
    readings.put(pointer, reading);
    return true;
  }

  private static @Nullable JsonNode reading(ValidationMessage message, String text) {
    JsonNode asked = message.getSchemaNode();
    JsonNode literal = literal(text);
    if (asked == null || literal == null) {
      return null;
    }
    boolean fits =
        switch (message.getType()) {
          case "type" ->
              literal.isBoolean()
                  ? allowsType(asked, "boolean")
                  : allowsType(asked, "number") || allowsType(asked, "integer");
          case "enum" -> contains(asked, literal);
          case "const" -> same(asked, literal);
          default -> false;
        };
    return fits ? literal : null;
  }

  /** Returns whether a {@code type} keyword, which is a name or a list of names, has the type. */
  private static boolean allowsType(JsonNode types, String type) {
    return type.equals(types.textValue()) || contains(types, TextNode.valueOf(type));
  }

  private static boolean contains(JsonNode asked, JsonNode literal) {
    for (JsonNode one : asked) {
      if (same(one, literal)) {
        return true;
      }
    }
    return false;
  }

  private static boolean same(JsonNode one, JsonNode other) {
    return (one.isNumber() && other.isNumber())
        ? one.decimalValue().compareTo(other.decimalValue()) == 0
        : one.equals(other);
  }

  private static @Nullable JsonNode literal(String text) {
    if (text.equals("true") || text.equals("false")) {
      return JsonNodeFactory.instance.booleanNode(text.equals("true"));
    }
    if (!Numbers.LITERAL.matcher(text).matches()) {
      return null;
    }
    BigDecimal number = new BigDecimal(text);
    return number.scale() <= 0 && number.precision() - number.scale() < 19
        ? JsonNodeFactory.instance.numberNode(number.longValueExact())
        : JsonTrees.decimal(text);
  }

  private Coercion() {}
}
