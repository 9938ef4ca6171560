package dev.muster.config.effective;

import dev.muster.format.Property;

/**
 * The size of a configuration or a part of it, which estimates the cost of parsing, merging and
 * rendering it. Bytes alone are not enough, because YAML aliases and HOCON substitutions can expand
 * a short file.
 *
 * @param bytes the content size
 * @param chars the total length of keys and values
 * @param references the number of references to other keys
 */
public record Extent(long bytes, long properties, long chars, long references) {
  static final Extent NONE = new Extent(0, 0, 0, 0);

  static Extent of(int bytes, Iterable<Property> properties) {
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
    return new Extent(bytes, count, chars, references);
  }

  Extent plus(Extent more) {
    return new Extent(
        bytes + more.bytes,
        properties + more.properties,
        chars + more.chars,
        references + more.references);
  }

  /** Adds the length of the item name, which the response repeats for each property. */
  Extent named(String item) {
    return new Extent(bytes, properties, chars + properties * item.length(), references);
  }

  /** Returns whether merging and rendering take more than about two milliseconds. */
  public boolean isLong() {
    return bytes > EffectiveLimits.AT_ONCE_BYTES_MAX
        || properties > EffectiveLimits.AT_ONCE_PROPERTIES_MAX
        || chars > EffectiveLimits.AT_ONCE_CHARS_MAX
        || references > EffectiveLimits.AT_ONCE_REFERENCES_MAX;
  }

  /** Estimates the memory needed to cache the parsed item. */
  long keptBytes() {
    return bytes + chars + properties * EffectiveLimits.PARSED_PROPERTY_BYTES;
  }
}
