package dev.muster.format.schema;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Format;
import com.networknt.schema.ValidationContext;
import java.util.Map;
import java.util.Set;

/** One of the library's formats, whose recursive patterns cannot match a very long text. */
record EnforcedFormat(Format format) implements Format {
  /**
   * The formats of 2020-12. {@code regex} is left out, because its dialect is the application's.
   * The library's own additions are too, because some of them take quadratic time.
   */
  private static final Set<String> NAMES =
      Set.of(
          "date",
          "date-time",
          "duration",
          "email",
          "hostname",
          "idn-email",
          "idn-hostname",
          "ipv4",
          "ipv6",
          "iri",
          "iri-reference",
          "json-pointer",
          "relative-json-pointer",
          "time",
          "uri",
          "uri-reference",
          "uri-template",
          "uuid");

  /** Reduces a dialect's formats to those that are enforced. */
  static void select(Map<String, Format> formats) {
    formats.keySet().retainAll(NAMES);
    formats.replaceAll((name, format) -> new EnforcedFormat(format));
  }

  @Override
  public String getName() {
    return format.getName();
  }

  @Override
  public String getMessageKey() {
    return format.getMessageKey();
  }

  @Override
  public boolean matches(ExecutionContext execution, ValidationContext validation, String value) {
    try {
      return format.matches(execution, validation, value);
    } catch (StackOverflowError tooLong) {
      return false;
    }
  }
}
