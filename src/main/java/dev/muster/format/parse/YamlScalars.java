package dev.muster.format.parse;

import dev.muster.format.FormatException;
import dev.muster.format.NumberLiterals;
import dev.muster.format.ParseStrings;
import dev.muster.format.Span;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Determines the type of a YAML scalar from its tag, or else by the core schema. */
public final class YamlScalars {
  private static final ScalarResolver RESOLVER = new CoreSchema().getScalarResolver();

  private static final Map<String, ScalarType> TAGS =
      Map.of(
          Tag.STR.getValue(), ScalarType.STRING,
          Tag.INT.getValue(), ScalarType.INTEGER,
          Tag.FLOAT.getValue(), ScalarType.DECIMAL,
          Tag.BOOL.getValue(), ScalarType.BOOLEAN,
          Tag.NULL.getValue(), ScalarType.NULL);

  static Scalar read(ScalarEvent event, Span span) {
    String text = event.getValue();
    ScalarType type = type(event, span);
    if (type == ScalarType.STRING) {
      ParseStrings.requirePairedSurrogates(text, span);
    }
    return new Scalar(type, canonical(type, text, span), span);
  }

  /** Returns the type that this text has as an unquoted scalar. */
  public static ScalarType plainType(String text) {
    return TAGS.getOrDefault(RESOLVER.resolve(text, true).getValue(), ScalarType.STRING);
  }

  private static ScalarType type(ScalarEvent event, Span span) {
    Optional<String> tag = event.getTag();
    if (tag.isEmpty()) {
      return event.isPlain() ? plainType(event.getValue()) : ScalarType.STRING;
    }
    ScalarType tagged = TAGS.getOrDefault(tag.get(), ScalarType.STRING);
    ScalarType plain = plainType(event.getValue());
    boolean matches =
        tagged == ScalarType.STRING
            || tagged == plain
            || (tagged == ScalarType.DECIMAL && plain == ScalarType.INTEGER);
    if (!matches) {
      throw new FormatException(
          span,
          "The value '%s' does not match its tag, %s."
              .formatted(ParseStrings.shorten(event.getValue()), tagged));
    }
    return tagged;
  }

  private static String canonical(ScalarType type, String text, Span span) {
    return switch (type) {
      case BOOLEAN -> text.toLowerCase(Locale.ROOT);
      case NULL -> "";
      case INTEGER -> {
        boolean hex = text.startsWith("0x");
        boolean octal = text.startsWith("0o");
        String digits = hex || octal ? text.substring(2) : text;
        yield NumberLiterals.canonicalInteger(digits, hex ? 16 : octal ? 8 : 10, span);
      }
      case DECIMAL -> NumberLiterals.checkLength(text, span);
      default -> text;
    };
  }

  private YamlScalars() {}
}
