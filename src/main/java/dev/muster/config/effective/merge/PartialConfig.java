package dev.muster.config.effective.merge;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.Merge.Definition;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A configuration that merges only the keys that are asked for. It gives the same values as {@link
 * EffectiveConfig}, at a cost that does not depend on the size of a shared file.
 *
 * <p>Keys are merged in families: a key, its list elements and its members. No rule of {@link
 * Merge} reaches beyond a family.
 */
public final class PartialConfig {
  /** By the identity of a layer's properties, which live as long as their parsed item. */
  private static final Cache<Map<String, Property>, LayerKeys> KEYS =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().build();

  private final List<Layer> layers;
  private final List<LayerKeys> keys;
  private final Map<String, Map<String, Definition>> families = new HashMap<>();
  private final ReferenceResolver references = new ReferenceResolver(this::definition);
  private ConfigSize processed = ConfigSize.NONE;

  /**
   * A layer's keys.
   *
   * @param fallible those that can make the configuration fail: references and overlong keys
   */
  private record LayerKeys(List<String> sorted, List<String> fallible) {
    static LayerKeys of(Map<String, Property> properties) {
      List<String> sorted = properties.keySet().stream().sorted().toList();
      Predicate<String> isFallible =
          key ->
              key.length() > EffectiveLimits.KEY_CHARS_MAX
                  || Objects.requireNonNull(properties.get(key)).value().contains("${");
      return new LayerKeys(sorted, sorted.stream().filter(isFallible).toList());
    }

    List<String> startingWith(String prefix) {
      return sorted.subList(position(prefix), position(prefix + Character.MAX_VALUE));
    }

    private int position(String key) {
      int index = Collections.binarySearch(sorted, key);
      return index < 0 ? -index - 1 : index;
    }
  }

  public PartialConfig(Layers layers) {
    this.layers = layers.layers();
    this.keys =
        this.layers.stream().map(layer -> KEYS.get(layer.properties(), LayerKeys::of)).toList();
  }

  /**
   * Resolves every reference.
   *
   * @throws EffectiveException if {@link EffectiveConfig#of} would
   */
  public void check() {
    fallibleKeys().forEach(this::value);
  }

  /** Returns a key's resolved value, or null if it is not defined. */
  public @Nullable String value(String key) {
    Definition definition = definition(key);
    String value = definition == null ? null : references.resolve(key, definition).value();
    processed = processed.plus(new ConfigSize(0, 1, value == null ? 0 : value.length(), 0));
    return value;
  }

  /** Returns the properties and characters that have been merged and resolved so far. */
  public ConfigSize processed() {
    return processed;
  }

  /** Returns every key whose value differs in another configuration, and possibly more. */
  public SortedSet<String> keysThatMayDiffer(PartialConfig other) {
    SortedSet<String> found = fallibleKeys();
    found.addAll(other.fallibleKeys());
    Set<String> edited = editedKeys(layers, other.layers);
    for (String root : edited.stream().map(PartialConfig::root).collect(Collectors.toSet())) {
      found.addAll(family(root).keySet());
      found.addAll(other.family(root).keySet());
      // A heading without a value is a key only while it has no members.
      for (int dot = root.indexOf('.'); dot >= 0; dot = root.indexOf('.', dot + 1)) {
        found.add(root.substring(0, dot));
      }
    }
    return found;
  }

  /**
   * Returns whether a value that comes from one of some items is different, or absent, in a later
   * configuration. A value that differs only because of what it refers to does not count.
   */
  public boolean losesValueOf(Set<String> items, PartialConfig later) {
    for (String key : keysThatMayDiffer(later)) {
      Definition own = definition(key);
      Definition next = later.definition(key);
      // A list also decides that the further elements of a lower layer's list do not exist.
      Definition decisive =
          own != null
              ? own
              : family(root(key)).getOrDefault(root(key) + "[0]", definition(root(key)));
      boolean hasSameText =
          own != null && next != null && own.property().value().equals(next.property().value());
      if (decisive != null
          && items.contains(decisive.layer().item())
          && !hasSameText
          && !Objects.equals(value(key), later.value(key))) {
        return true;
      }
    }
    return false;
  }

  /** Pairs the layers by position, from the highest down, and returns the keys that differ. */
  private static Set<String> editedKeys(List<Layer> first, List<Layer> second) {
    int shared = 0;
    while (shared < Math.min(first.size(), second.size())
        && isSame(first.get(shared), second.get(shared))) {
      shared++;
    }
    Set<String> edited = new HashSet<>();
    for (int i = first.size() - 1, j = second.size() - 1; i >= shared || j >= shared; i--, j--) {
      Layer one = i < shared ? null : first.get(i);
      Layer two = j < shared ? null : second.get(j);
      if (one == null || two == null || !isSame(one, two)) {
        addMissing(one, two, edited);
        addMissing(two, one, edited);
      }
    }
    return edited;
  }

  private static boolean isSame(Layer one, Layer two) {
    return one.properties() == two.properties() && one.prefixRank() == two.prefixRank();
  }

  /** Adds the keys of a layer that the other one does not define in the same way. */
  private static void addMissing(@Nullable Layer layer, @Nullable Layer other, Set<String> into) {
    if (layer != null) {
      Map<String, Property> others =
          other == null || other.prefixRank() != layer.prefixRank() ? Map.of() : other.properties();
      layer
          .properties()
          .forEach((key, property) -> {
            Property counterpart = others.get(key);
            if (counterpart == null
                || counterpart.kind() != property.kind()
                || !counterpart.value().equals(property.value())) {
              into.add(key);
            }
          });
    }
  }

  private SortedSet<String> fallibleKeys() {
    SortedSet<String> found = new TreeSet<>();
    keys.forEach(layer -> found.addAll(layer.fallible));
    return found;
  }

  private @Nullable Definition definition(String key) {
    return family(root(key)).get(key);
  }

  /** Returns the key up to its first bracket. */
  private static String root(String key) {
    int bracket = key.indexOf('[');
    return bracket < 0 ? key : key.substring(0, bracket);
  }

  private Map<String, Definition> family(String root) {
    return families.computeIfAbsent(root, this::mergeFamily);
  }

  private Map<String, Definition> mergeFamily(String root) {
    List<Layer> parts = new ArrayList<>();
    for (int i = 0; i < layers.size(); i++) {
      Layer layer = layers.get(i);
      Map<String, Property> part = new HashMap<>();
      Consumer<String> copy = key -> part.computeIfAbsent(key, layer.properties()::get);
      copy.accept(root);
      keys.get(i).startingWith(root + '.').forEach(copy);
      keys.get(i).startingWith(root + '[').forEach(copy);
      if (!part.isEmpty()) {
        parts.add(layer.withProperties(part));
        processed = processed.plus(new ConfigSize(0, part.size(), 0, 0));
      }
    }
    return Merge.of(parts);
  }
}
