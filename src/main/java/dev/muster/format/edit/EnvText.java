package dev.muster.format.edit;

import dev.muster.error.MusterException;
import dev.muster.format.Property;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * Writes properties as a {@code .env} file, which a POSIX shell can source without running
 * anything.
 */
public final class EnvText {
  private static final Pattern SEPARATORS = Pattern.compile("\\W+");
  private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w.,:/@%+=-]*");
  private static final Pattern SPECIAL_IN_DOUBLE_QUOTES = Pattern.compile("[\"$`\\\\]");

  private EnvText() {}

  /** Returns the environment variable for a key: {@code DB_HOSTS_0} for {@code db.hosts[0]}. */
  public static String variable(String key) {
    String name = String.join("_", SEPARATORS.split(key, 0)).toUpperCase(Locale.ROOT);
    return name.isEmpty() || Character.isDigit(name.charAt(0)) ? "_" + name : name;
  }

  /** Fails if two keys have the same variable, or if a value contains NUL. */
  static byte[] write(SortedMap<String, Property> properties) {
    Map<String, String> keysByVariable = new HashMap<>();
    StringBuilder out = new StringBuilder();
    properties.forEach(
        (key, property) -> {
          String variable = variable(key);
          String other = keysByVariable.put(variable, key);
          if (other != null) {
            throw MusterException.invalidParameter(
                "as",
                "cannot be env, because '%s' and '%s' would both be %s"
                    .formatted(other, key, variable));
          }
          if (property.value().indexOf(0) >= 0) {
            throw MusterException.invalidParameter(
                "as", "cannot be env, because '%s' contains a NUL character".formatted(key));
          }
          out.append(variable).append('=').append(quote(property.value())).append('\n');
        });
    return out.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Prefers single quotes, because the readers of such files disagree about escapes. */
  private static String quote(String value) {
    if (PLAIN_VALUE.matcher(value).matches()) {
      return value;
    }
    return value.contains("'")
        ? '"' + SPECIAL_IN_DOUBLE_QUOTES.matcher(value).replaceAll("\\\\$0") + '"'
        : "'" + value + "'";
  }
}
