package dev.muster.config.effective;

import dev.muster.config.effective.Merge.Definition;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a client is configured with.
 *
 * @param properties in the order of keys
 * @param unresolved references without a target or a default, kept as they are written: the client
 *     may know more, such as its environment
 */
public record Effective(
    Layers layers, SortedMap<String, Setting> properties, List<Unresolved> unresolved) {

  /**
   * A property, and where it is from.
   *
   * @param property with its value resolved, at the line of the winning layer
   * @param raw the value as written; absent if there was nothing to resolve
   * @param references keys that were looked up for the value, in that order: what is written in a
   *     default that was not needed is not among them, the names that a key is made of are
   * @param overrides what lower layers say of the key, the nearest first
   * @param writtenKey the key in the item if it differs, such as {@code %prod.db.host}
   * @param isSecret whether any part of the value comes from a secret item
   */
  public record Setting(
      Property property,
      Layer layer,
      @Nullable String raw,
      List<String> references,
      List<Overridden> overrides,
      @Nullable String writtenKey,
      boolean isSecret) {}

  /** What a lower layer says of a key. */
  public record Overridden(String item, int line, String value, @Nullable Boolean secret) {
    static Overridden of(Definition lower) {
      return new Overridden(
          lower.layer().item(),
          lower.property().line(),
          lower.property().value(),
          lower.layer().isSecret() ? true : null);
    }
  }

  /** A reference in the value of a property. */
  public record Unresolved(String key, String reference, String item, int line) {}

  /**
   * Merges layers.
   *
   * @param resolve whether references are resolved
   * @throws EffectiveException if they are cyclic or pass a limit
   */
  static Effective of(Layers layers, boolean resolve) {
    NavigableMap<String, Definition> merged = Merge.of(layers.layers());
    References references = new References(merged::get);
    SortedMap<String, Setting> settings = new TreeMap<>();
    List<Unresolved> unresolved = new ArrayList<>();
    merged.forEach(
        (key, definition) -> {
          Property written = definition.property();
          Layer layer = definition.layer();
          References.Resolved resolved =
              resolve
                  ? references.resolve(key, definition)
                  : References.Resolved.literal(definition);
          boolean plain = resolved.keys().isEmpty() && resolved.value().equals(written.value());
          settings.put(
              key,
              new Setting(
                  new Property(
                      key, resolved.value(), resolved.kind(), written.line(), written.column()),
                  layer,
                  plain ? null : written.value(),
                  resolved.keys(),
                  definition.overridden().stream().map(Overridden::of).toList(),
                  key.equals(written.key()) ? null : written.key(),
                  resolved.isSecret()));
          for (String reference : resolved.unresolved()) {
            unresolved.add(new Unresolved(key, reference, layer.item(), written.line()));
          }
        });
    return new Effective(
        layers, Collections.unmodifiableSortedMap(settings), List.copyOf(unresolved));
  }

  /** The properties alone. */
  public SortedMap<String, Property> values() {
    SortedMap<String, Property> values = new TreeMap<>();
    properties.forEach((key, setting) -> values.put(key, setting.property()));
    return values;
  }
}
