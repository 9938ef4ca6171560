package dev.muster.client;

import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectiveConfig.Property;
import dev.muster.client.internal.agent.Verdict;
import dev.muster.client.internal.agent.Verdict.UnreadKey;
import dev.muster.client.internal.framework.FrameworkApplier.Unused;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Traces the keys that an application does not use to the items that changed them, so that the
 * other layers can be reported as applied. Not thread-safe.
 */
final class LayerVerdicts {
  private record Accepted(EffectiveConfig config, Unused unused) {
    @Nullable Property property(String key) {
      return config.properties().get(key);
    }

    @Nullable String value(String key) {
      Property property = property(key);
      return property == null ? null : property.value();
    }

    boolean hasCanaryOf(String item) {
      return config.layers().stream().anyMatch(at -> at.isCanary() && at.item().equals(item));
    }
  }

  private static final Accepted NOTHING =
      new Accepted(new EffectiveConfig(List.of(), Map.of(), false), Unused.NONE);

  /** The items that changed each key that needs a restart. */
  private final Map<String, Set<String>> itemsByKey = new TreeMap<>();

  /** For each item, the last version before its current change. A canary is never such a base. */
  private final Map<String, Accepted> bases = new HashMap<>();

  /** The first version that the application has accepted. */
  private @Nullable Accepted first;

  private Accepted latest = NOTHING;

  /** The keys that were pending when the application started. No restart applies them. */
  private Map<String, String> pendingAtStart = Map.of();

  /**
   * Describes the result of an applier that names only keys. A key that is unset or has a reference
   * may depend on any other, so it counts as changed in every version.
   */
  static Unused unresolved(EffectiveConfig config, Set<String> restartKeys) {
    Map<String, String> values = new HashMap<>();
    for (String key : restartKeys) {
      Property property = config.properties().get(key);
      values.put(
          key,
          property == null || property.value().contains("${")
              ? config.layers().toString()
              : property.value());
    }
    return new Unused(values, Set.of());
  }

  /**
   * Records a version that the application has accepted.
   *
   * @param isStart whether the application starts with it
   */
  void update(EffectiveConfig config, Unused unused, boolean isStart) {
    Accepted previous = latest;
    latest = new Accepted(config, unused);
    if (isStart) {
      pendingAtStart = unused.restart();
    }
    List<String> changed =
        items(config.layers().stream().filter(layer -> !previous.config.layers().contains(layer)));
    bases.keySet().retainAll(items(config.layers().stream()));
    for (String item : changed) {
      if (first != null && !previous.hasCanaryOf(item)) {
        bases.put(item, previous);
      }
    }
    first = Objects.requireNonNullElse(first, latest);
    itemsByKey.keySet().retainAll(unused.restart().keySet());
    unused.restart().keySet().forEach(key -> trace(key, previous, changed));
  }

  private void trace(String key, Accepted previous, List<String> changed) {
    Set<String> items = itemsByKey.computeIfAbsent(key, any -> new HashSet<>());
    if (!Objects.equals(previous.value(key), latest.value(key))) {
      List<String> defining =
          items(
              Stream.of(previous.property(key), latest.property(key))
                  .filter(Objects::nonNull)
                  .map(Property::layer));
      List<String> edited = defining.stream().filter(changed::contains).toList();
      items.addAll(edited.isEmpty() ? defining : edited);
    } else if (!awaitsSameValue(previous, key)) {
      // The value depends on other keys, which any of the changed items may define.
      items.addAll(changed);
    }
    List<String> present = items(latest.config.layers().stream());
    if (Collections.disjoint(items, present) && !present.isEmpty()) {
      // The item was deleted, so the strongest remaining one carries the report.
      items.add(present.get(present.size() - 1));
    }
  }

  private boolean awaitsSameValue(Accepted earlier, String key) {
    return Objects.equals(earlier.unused.restart().get(key), latest.unused.restart().get(key));
  }

  /** Returns whether the next start would use a value that the application has not run with. */
  boolean hasUntriedKeys() {
    return !pendingAtStart.entrySet().containsAll(latest.unused.restart().entrySet());
  }

  /**
   * Returns the verdict on a layer of the accepted version. A canary answers only for the keys that
   * it changes. Published content needs a restart for as long as any change to its item does.
   */
  Verdict of(Layer layer) {
    Accepted base = bases.get(layer.item());
    List<String> restart =
        itemsByKey.entrySet().stream()
            .filter(entry -> entry.getValue().contains(layer.item()))
            .map(Map.Entry::getKey)
            .filter(key -> !layer.isCanary() || base == null || !awaitsSameValue(base, key))
            .toList();
    Predicate<String> isChanged = key -> hasChangedSince(base, key);
    // The changed keys come first, because a long list is cut.
    Comparator<String> changedFirst =
        Comparator.comparing((String key) -> !isChanged.test(key))
            .thenComparing(Comparator.naturalOrder());
    List<String> overridden =
        latest.unused.overridden().stream()
            .filter(key -> isDefinedIn(key, layer))
            .sorted(changedFirst)
            .toList();
    List<UnreadKey> unread =
        latest.unused.unread().entrySet().stream()
            .map(entry -> new UnreadKey(entry.getKey(), entry.getValue()))
            .filter(each -> isDefinedIn(each.key(), layer))
            .filter(each -> hasChangedSince(layer.isCanary() ? base : first, each.key()))
            .sorted(Comparator.comparing(UnreadKey::key, changedFirst))
            .toList();
    List<String> build = restart.stream().filter(latest.unused.build()::contains).toList();
    return new Verdict(
        null,
        false,
        !restart.isEmpty(),
        overridden.stream().anyMatch(isChanged),
        !build.isEmpty() && build.equals(restart),
        restart,
        overridden,
        build,
        unread);
  }

  private boolean hasChangedSince(@Nullable Accepted earlier, String key) {
    return earlier != null && !Objects.equals(earlier.value(key), latest.value(key));
  }

  private boolean isDefinedIn(String key, Layer layer) {
    Property property = latest.property(key);
    return property != null && layer.equals(property.layer());
  }

  private static List<String> items(Stream<Layer> layers) {
    return layers.map(Layer::item).toList();
  }
}
