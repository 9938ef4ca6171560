package dev.muster.client;

import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectiveConfig.Property;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Traces the keys that take effect at the next restart to the items that changed them, so that the
 * other layers can be reported as applied. Not thread-safe.
 */
final class PendingRestart {
  private final Map<String, Set<String>> itemsByKey = new HashMap<>();

  /** The keys that were pending in the first version already. No restart applies them. */
  private Set<String> keysAtStart = Set.of();

  /** Replaces the pending keys after the application has accepted a version. */
  void update(@Nullable EffectiveConfig previous, EffectiveConfig latest, Set<String> keys) {
    if (previous == null) {
      keysAtStart = Set.copyOf(keys);
    }
    List<Layer> known = previous == null ? List.of() : previous.layers();
    List<String> changed = items(latest.layers().stream().filter(layer -> !known.contains(layer)));
    itemsByKey.keySet().retainAll(keys);
    for (String key : keys) {
      Property before = previous == null ? null : previous.properties().get(key);
      Property after = latest.properties().get(key);
      Set<String> items = itemsByKey.computeIfAbsent(key, any -> new HashSet<>());
      if (!Objects.equals(value(before), value(after))) {
        List<String> defining =
            items(Stream.of(before, after).filter(Objects::nonNull).map(Property::layer));
        List<String> edited = defining.stream().filter(changed::contains).toList();
        items.addAll(edited.isEmpty() ? defining : edited);
      } else if (items.isEmpty() || (after != null && after.value().contains("${"))) {
        // The value depends on other keys, which any of the changed items may define.
        items.addAll(changed);
      }
    }
  }

  /** Returns whether the next start would use a value that the application has not run with. */
  boolean hasUntriedKeys() {
    return !keysAtStart.containsAll(itemsByKey.keySet());
  }

  /** Returns whether the application uses some of the layer's changes only after a restart. */
  boolean affects(Layer layer) {
    return itemsByKey.values().stream().anyMatch(items -> items.contains(layer.item()));
  }

  private static List<String> items(Stream<Layer> layers) {
    return layers.map(Layer::item).toList();
  }

  private static @Nullable String value(@Nullable Property property) {
    return property == null ? null : property.value();
  }
}
