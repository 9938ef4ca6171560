package dev.muster.config.effective.merge;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.format.Format;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.PropertyKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges layers key by key, as Spring Boot binds them: a higher layer overrides the same key and
 * replaces a list as a whole. {@code a} and {@code a.b} are independent keys.
 */
public final class Merge {
  /** A layer's value for a key, linked to the definition below that it overrides. */
  public record Definition(Layer layer, Property property, @Nullable Definition below) {
    /** Returns the definition in the highest layer that has the key, or null. */
    public static @Nullable Definition find(List<Layer> lowestFirst, String key) {
      for (int i = lowestFirst.size() - 1; i >= 0; i--) {
        Property property = lowestFirst.get(i).properties().get(key);
        if (property != null) {
          return new Definition(lowestFirst.get(i), property, null);
        }
      }
      return null;
    }

    /** Returns the overridden definitions, nearest first. */
    List<Definition> overridden() {
      List<Definition> all = new ArrayList<>();
      for (Definition lower = below; lower != null; lower = lower.below) {
        all.add(lower);
      }
      return all;
    }

    Format format() {
      Format declared = Format.ofContentType(layer.contentType());
      return declared.isStructured() ? declared : Format.ofName(layer.item()).orElse(declared);
    }

    /**
     * Returns the type of this definition's resolved value. A properties file has only strings, so
     * its value takes the type of the number or boolean that it overrides, if it is one too.
     */
    ValueKind kindOf(String value, ValueKind written) {
      if (written != ValueKind.STRING || below == null || format() != Format.PROPERTIES) {
        return written;
      }
      Definition typed = below;
      while (typed.below != null && typed.format() == Format.PROPERTIES) {
        typed = typed.below;
      }
      ValueKind literal = ValueKind.ofLiteral(value.toLowerCase(Locale.ROOT));
      return switch (typed.property.kind()) {
        case BOOLEAN -> literal == ValueKind.BOOLEAN ? literal : written;
        case INTEGER, DECIMAL -> literal == ValueKind.BOOLEAN ? written : literal;
        default -> written;
      };
    }

    private boolean isEmptySection() {
      return property.kind() == ValueKind.NULL || property.kind() == ValueKind.EMPTY_MAPPING;
    }
  }

  private final NavigableMap<String, Definition> merged = new TreeMap<>();

  /** The highest {@link Layer#prefixRank} so far of each key or list. */
  private final Map<String, Integer> prefixRanks = new HashMap<>();

  private boolean hasLists;

  private Merge() {}

  static NavigableMap<String, Definition> of(List<Layer> lowestFirst) {
    Merge merge = new Merge();
    lowestFirst.forEach(merge::add);
    // "db:" with its keys commented out is a heading, not a value.
    merge
        .merged
        .entrySet()
        .removeIf(entry -> entry.getValue().isEmptySection() && merge.hasMembers(entry.getKey()));
    return merge.merged;
  }

  private void add(Layer layer) {
    Map<String, Definition> added = new HashMap<>();
    Set<String> replaced = new HashSet<>();
    layer
        .properties()
        .forEach((key, property) -> {
          if (key.length() > EffectiveLimits.KEY_CHARS_MAX) {
            throw EffectiveException.tooLarge(
                    "characters in one key", EffectiveLimits.KEY_CHARS_MAX)
                .with("item", layer.item())
                .with("line", property.line());
          }
          String keyOrList = outermostList(key);
          int rank = layer.prefixRank();
          // In SmallRye, %later.key wins over %earlier.key even from a lower layer.
          if (rank < 0 || rank == prefixRanks.merge(keyOrList, rank, Math::max)) {
            added.put(key, new Definition(layer, property, merged.get(key)));
            replaced.add(keyOrList);
          }
        });
    for (String key : replaced) {
      merged.remove(key);
      if (hasLists) {
        merged
            .subMap(key + "[0", key + '[' + (char) ('9' + 1))
            .keySet()
            .removeIf(below -> outermostList(below).equals(key));
      }
    }
    hasLists |= !replaced.equals(added.keySet());
    merged.putAll(added);
  }

  /** Returns the key of the outermost list that the key is in, or else the key itself. */
  private static String outermostList(String key) {
    if (key.indexOf('[') < 0) {
      return key;
    }
    return PropertyKey.split(key).stream()
        .takeWhile(step -> !PropertyKey.isIndex(step))
        .reduce(PropertyKey::join)
        .orElse(key);
  }

  private boolean hasMembers(String key) {
    return hasPrefix(key + '.') || hasPrefix(key + '[');
  }

  private boolean hasPrefix(String prefix) {
    String next = merged.ceilingKey(prefix);
    return next != null && next.startsWith(prefix);
  }
}
