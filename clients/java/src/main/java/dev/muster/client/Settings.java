package dev.muster.client;

import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;

/**
 * Typed access to the properties in an item. A value of the wrong type throws an {@link
 * IllegalArgumentException} that names the item, key and value, so that a typo does not silently
 * select the default.
 */
public final class Settings {
  private final String origin;
  private final Properties properties;

  Settings(String origin, Properties properties) {
    this.origin = origin;
    this.properties = properties;
  }

  public Set<String> keys() {
    return properties.stringPropertyNames();
  }

  public Optional<String> get(String key) {
    return Optional.ofNullable(properties.getProperty(key));
  }

  public String getString(String key, String defaultValue) {
    return properties.getProperty(key, defaultValue);
  }

  public int getInt(String key, int defaultValue) {
    return convert(key, defaultValue, Integer::parseInt, "a 32-bit integer");
  }

  public long getLong(String key, long defaultValue) {
    return convert(key, defaultValue, Long::parseLong, "a 64-bit integer");
  }

  public double getDouble(String key, double defaultValue) {
    return convert(key, defaultValue, Double::parseDouble, "a number");
  }

  /** Returns a boolean property, which must be exactly {@code true} or {@code false}. */
  public boolean getBoolean(String key, boolean defaultValue) {
    return convert(
        key,
        defaultValue,
        text -> {
          if (text.equals("true") || text.equals("false")) {
            return text.equals("true");
          }
          throw new IllegalArgumentException(text);
        },
        "true or false");
  }

  private <T> T convert(String key, T defaultValue, Function<String, T> parse, String expected) {
    String text = properties.getProperty(key);
    if (text == null) {
      return defaultValue;
    }
    try {
      return parse.apply(text.trim());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + key + "' in " + origin + " is '" + text + "', not " + expected, e);
    }
  }
}
