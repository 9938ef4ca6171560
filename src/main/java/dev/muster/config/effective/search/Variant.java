package dev.muster.config.effective.search;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.item.ItemMetadata;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An item such as {@code application+anything.yaml}, which is a layer only for clients with
 * matching labels. Its conditions are the item's own labels named {@code for.NAME}.
 */
public record Variant(String item, Node node, SortedMap<String, String> conditions) {
  /** The prefix of the item labels that are conditions. */
  private static final String CONDITION_PREFIX = "for.";

  public static Variant of(String item, Node node) {
    SortedMap<String, String> conditions = new TreeMap<>();
    ItemMetadata.of(node.attributes())
        .labels()
        .forEach((name, value) -> {
          if (name.startsWith(CONDITION_PREFIX)) {
            conditions.put(name.substring(CONDITION_PREFIX.length()), value);
          }
        });
    return new Variant(item, node, conditions);
  }

  /** Returns the variants ordered by their number of conditions, then by name. */
  static List<Variant> find(
      Node folder, LayerName name, List<String> extensions, Predicate<Node> isItem) {
    List<Variant> variants = new ArrayList<>();
    for (String file : name.namesakesIn(folder, '+')) {
      Node node = Objects.requireNonNull(folder.child(file));
      int dot = file.lastIndexOf('.');
      if (dot > name.base().length() + 1
          && extensions.stream().anyMatch(file.substring(dot + 1)::equalsIgnoreCase)
          && isItem.test(node)) {
        variants.add(of(name.resolve(file), node));
        EffectiveException.checkLimit(
            "variants of one item", variants.size(), EffectiveLimits.VARIANTS_MAX);
      }
    }
    variants.sort(
        Comparator.<Variant>comparingInt(variant -> variant.conditions().size())
            .thenComparing(Variant::item));
    return variants;
  }

  /**
   * Returns why the variant does not apply to a client with these labels, or null if it applies.
   */
  @Nullable String mismatchReason(SortedMap<String, String> labels) {
    if (conditions.isEmpty()) {
      return "The variant has no conditions. Give it labels named 'for.NAME', such as for.zone=a.";
    }
    for (Map.Entry<String, String> condition : conditions.entrySet()) {
      String actual = labels.get(condition.getKey());
      if (!condition.getValue().equals(actual)) {
        return "The variant requires %s=%s, but the client %s."
            .formatted(
                condition.getKey(),
                condition.getValue(),
                actual == null
                    ? "has no label " + condition.getKey()
                    : "has " + condition.getKey() + "=" + actual);
      }
    }
    return null;
  }

  String describe() {
    return conditions.entrySet().stream()
        .map(condition -> condition.getKey() + "=" + condition.getValue())
        .collect(Collectors.joining(",", "labels ", ""));
  }
}
