package dev.muster.format.edit;

import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import dev.muster.format.Values;
import dev.muster.format.parse.YamlScalars;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes values as JSON or block-style YAML. The JSON output is also valid flow-style YAML. */
final class Emitter {
  /** Matches text that every YAML parser reads as an unquoted string, in block and flow style. */
  private static final Pattern PLAIN =
      Pattern.compile("[A-Za-z/_][\\w/.@+=-]*(?:(?: |:)[\\w/.@+=-]+)*");

  /** YAML 1.1 parsers read these words as booleans. */
  private static final Set<String> YAML_1_1_BOOLEANS = Set.of("y", "n", "yes", "no", "on", "off");

  /** Writes JSON on a single line. */
  static String json(Value value) {
    if (value instanceof Mapping mapping) {
      return mapping.members().entrySet().stream()
          .map(member -> quoted(member.getKey()) + ": " + json(member.getValue().value()))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    if (value instanceof Sequence sequence) {
      return sequence.items().stream()
          .map(Emitter::json)
          .collect(Collectors.joining(", ", "[", "]"));
    }
    Scalar scalar = (Scalar) value;
    String literal = Values.isNull(scalar) ? "null" : scalar.text();
    return scalar.type() == ScalarType.STRING ? quoted(literal) : literal;
  }

  /**
   * Writes indented JSON. The first line is not indented.
   *
   * @param indent the indentation of the line on which the value starts
   * @param unit the additional indentation per level
   */
  static String json(Value value, String indent, String unit, String terminator) {
    String inner = terminator + indent + unit;
    if (value instanceof Mapping mapping && !mapping.members().isEmpty()) {
      return mapping.members().entrySet().stream()
          .map(member ->
              quoted(member.getKey())
                  + ": "
                  + json(member.getValue().value(), indent + unit, unit, terminator))
          .collect(Collectors.joining("," + inner, "{" + inner, terminator + indent + "}"));
    }
    if (value instanceof Sequence sequence && !sequence.items().isEmpty()) {
      return sequence.items().stream()
          .map(item -> json(item, indent + unit, unit, terminator))
          .collect(Collectors.joining("," + inner, "[" + inner, terminator + indent + "]"));
    }
    return json(value);
  }

  /** Writes block-style YAML, with every line indented and terminated. */
  static String yaml(Value value, String indent, String terminator) {
    if (value instanceof Mapping mapping && !mapping.members().isEmpty()) {
      return mapping.members().entrySet().stream()
          .map(member -> yaml(member.getKey(), member.getValue().value(), indent, terminator))
          .collect(Collectors.joining());
    }
    if (value instanceof Sequence sequence && !sequence.items().isEmpty()) {
      String inner = indent + "  ";
      return sequence.items().stream()
          .map(item -> indent + "- " + yaml(item, inner, terminator).substring(inner.length()))
          .collect(Collectors.joining());
    }
    return indent + yamlScalar(value) + terminator;
  }

  static String yaml(String name, Value value, String indent, String terminator) {
    String start = indent + yamlText(name) + ":";
    return Values.hasChildren(value)
        ? start + terminator + yaml(value, indent + "  ", terminator)
        : start + " " + yamlScalar(value) + terminator;
  }

  /** Writes a scalar or an empty collection for use in a YAML block. */
  static String yamlScalar(Value value) {
    return value instanceof Scalar scalar && scalar.type() == ScalarType.STRING
        ? yamlText(scalar.text())
        : json(value);
  }

  private static String yamlText(String text) {
    boolean plain =
        PLAIN.matcher(text).matches()
            && YamlScalars.plainType(text) == ScalarType.STRING
            && !YAML_1_1_BOOLEANS.contains(text.toLowerCase(Locale.ROOT));
    return plain ? text : quoted(text);
  }

  /** Returns a double-quoted string, using only escapes that JSON and YAML share. */
  static String quoted(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2).append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"' -> out.append("\\\"");
        case '\\' -> out.append("\\\\");
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        default -> {
          if (c < ' ' || (c >= 0x7F && c < 0xA0) || isNonPrintable(c)) {
            out.append(String.format("\\u%04x", (int) c));
          } else {
            out.append(c);
          }
        }
      }
    }
    return out.append('"').toString();
  }

  /** Matches Unicode line separators, the byte order mark and noncharacters. */
  private static boolean isNonPrintable(char c) {
    return c == '\u2028' || c == '\u2029' || c == '\uFEFF' || c >= '\uFFFE';
  }

  private Emitter() {}
}
