package dev.muster.config.effective.layer;

import dev.muster.format.Property;

/**
 * The size of a configuration or a part of it, which estimates the cost of parsing, merging and
 * rendering it. The content's bytes alone are not enough, because YAML aliases and HOCON
 * substitutions can expand a short file. {@code chars} is the total length of keys and values.
 */
public record ConfigSize(long bytes, long properties, long chars, long references) {
  public static final ConfigSize NONE = new ConfigSize(0, 0, 0, 0);

  public static ConfigSize of(int bytes, Iterable<Property> properties) {
    long count = 0;
    long chars = 0;
    long references = 0;
    for (Property property : properties) {
      count++;
      chars += property.key().length() + property.value().length();
      String value = property.value();
      for (int i = value.indexOf("${"); i >= 0; i = value.indexOf("${", i + 2)) {
        references++;
      }
    }
    return new ConfigSize(bytes, count, chars, references);
  }

  public ConfigSize plus(ConfigSize other) {
    return new ConfigSize(
        bytes + other.bytes,
        properties + other.properties,
        chars + other.chars,
        references + other.references);
  }

  /** Adds the length of the item name, which the response repeats for each property. */
  public ConfigSize withItemName(String item) {
    return new ConfigSize(bytes, properties, chars + properties * item.length(), references);
  }

  /** Returns whether merging and rendering take more than about two milliseconds. */
  public boolean isLarge() {
    return bytes > EffectiveLimits.INLINE_BYTES_MAX
        || properties > EffectiveLimits.INLINE_PROPERTIES_MAX
        || chars > EffectiveLimits.INLINE_CHARS_MAX
        || references > EffectiveLimits.INLINE_REFERENCES_MAX;
  }

  /** Estimates the memory needed to cache the parsed item. */
  public long retainedBytes() {
    return bytes + chars + properties * EffectiveLimits.PARSED_PROPERTY_BYTES;
  }
}
