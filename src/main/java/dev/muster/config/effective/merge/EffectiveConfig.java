package dev.muster.config.effective.merge;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.Merge.Definition;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A client's merged configuration.
 *
 * @param unresolved references without a target or a default. They stay as written, because the
 *     client may resolve them from its environment.
 */
public record EffectiveConfig(
    Layers layers, SortedMap<String, Setting> properties, List<Unresolved> unresolved) {

  /**
   * A merged property and its origin.
   *
   * @param property the resolved value, with its line in the winning layer
   * @param raw the value as written; null if there was nothing to resolve
   * @param references the keys that were looked up, in order. Includes keys nested in another key,
   *     but not those in unused defaults.
   * @param overrides the overridden definitions, nearest layer first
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

  /** A definition that a higher layer overrides. */
  public record Overridden(String item, int line, String value, @Nullable Boolean secret) {
    static Overridden of(Definition lower) {
      return new Overridden(
          lower.layer().item(),
          lower.property().line(),
          lower.property().value(),
          lower.layer().isSecret() ? true : null);
    }
  }

  /** A reference that could not be resolved, and the property that contains it. */
  public record Unresolved(String key, String reference, String item, int line) {}

  /**
   * Merges layers and, if requested, resolves references.
   *
   * @throws EffectiveException if references are circular or exceed a limit
   */
  public static EffectiveConfig of(Layers layers, boolean resolve) {
    NavigableMap<String, Definition> merged = Merge.of(layers.layers());
    ReferenceResolver references = new ReferenceResolver(merged::get);
    DottedNames names = new DottedNames(merged.values());
    SortedMap<String, Setting> settings = new TreeMap<>();
    List<Unresolved> unresolved = new ArrayList<>();
    merged.forEach((key, definition) -> {
      Property written = definition.property();
      Layer layer = definition.layer();
      ReferenceResolver.Resolved resolved =
          resolve
              ? references.resolve(key, definition)
              : ReferenceResolver.Resolved.literal(definition);
      boolean isLiteral = resolved.keys().isEmpty() && resolved.value().equals(written.value());
      settings.put(
          key,
          new Setting(
              new Property(
                  key,
                  resolved.value(),
                  resolved.kind(),
                  written.line(),
                  written.column(),
                  names.pathOf(key, definition)),
              layer,
              isLiteral ? null : written.value(),
              resolved.keys(),
              definition.below() == null
                  ? List.of()
                  : definition.overridden().stream().map(Overridden::of).toList(),
              key.equals(written.key()) ? null : written.key(),
              resolved.isSecret()));
      for (String reference : resolved.unresolved()) {
        unresolved.add(new Unresolved(key, reference, layer.item(), written.line()));
      }
    });
    return new EffectiveConfig(
        layers, Collections.unmodifiableSortedMap(settings), List.copyOf(unresolved));
  }

  /** Returns the properties without their origins. */
  public SortedMap<String, Property> values() {
    SortedMap<String, Property> values = new TreeMap<>();
    properties.forEach((key, setting) -> values.put(key, setting.property()));
    return values;
  }
}
