package dev.muster.format.parse;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Span;
import dev.muster.format.parse.HoconLeaves.Leaf;
import dev.muster.format.parse.HoconLeaves.Reference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;

/**
 * Estimates the size of a HOCON text after substitution, and rejects it if it is too large. Twenty
 * lines that each repeat the previous one twice expand a millionfold, and the library has no limit.
 * The estimate is an upper bound, because strings that look like substitutions count too.
 */
final class HoconGrowth {
  /** The maximum length of a chain of references, which the library follows recursively. */
  private static final int CHAIN_MAX = 64;

  private final NavigableMap<String, Leaf> leaves;
  private final Map<String, Long> sizes = new HashMap<>();
  private final Set<String> inProgress = new HashSet<>();
  private boolean cycleSeen;

  private HoconGrowth(NavigableMap<String, Leaf> leaves) {
    this.leaves = leaves;
  }

  static void requireBounded(ConfigObject root) {
    HoconGrowth growth = new HoconGrowth(HoconLeaves.of(root));
    long total = 0;
    for (Map.Entry<String, Leaf> leaf : growth.leaves.entrySet()) {
      total += growth.leafSize(leaf.getKey(), leaf.getValue());
      if (total > FormatLimits.HOCON_RESOLVED_CHARS_MAX) {
        throw new FormatException(
            Span.ofLine(leaf.getValue().line(), 0),
            "The substitutions expand to more than "
                + FormatLimits.HOCON_RESOLVED_CHARS_MAX
                + " characters.");
      }
    }
  }

  private long leafSize(String path, Leaf leaf) {
    Long cached = sizes.get(path);
    if (cached != null) {
      return cached;
    }
    if (leaf.references().isEmpty()) {
      return leaf.text().length();
    }
    if (!inProgress.add(path)) {
      cycleSeen = true;
      return leaf.text().length();
    }
    if (inProgress.size() > CHAIN_MAX) {
      throw new FormatException(
          Span.ofLine(leaf.line(), 0),
          "Substitutions are chained over more than " + CHAIN_MAX + " keys.");
    }
    boolean outerCycleSeen = cycleSeen;
    cycleSeen = false;
    long sum = leaf.text().length();
    for (Reference reference : leaf.references()) {
      sum = saturate(sum + targetSize(reference.path()));
    }
    if (cycleSeen) {
      // A self-reference appends to the previous value and may double it each time.
      sum = saturate(sum << Math.min(24, leaf.references().size()));
    }
    cycleSeen |= outerCycleSeen;
    inProgress.remove(path);
    sizes.put(path, sum);
    return sum;
  }

  /**
   * Returns the expanded size of a substitution's target: a leaf, a subtree, or the leaf that the
   * path passes through.
   */
  private long targetSize(String expression) {
    List<String> names;
    try {
      names = ConfigUtil.splitPath(expression);
    } catch (ConfigException e) {
      return 0;
    }
    String path = String.join(HoconLeaves.SEPARATOR, names);
    Leaf exact = leaves.get(path);
    if (exact != null) {
      return leafSize(path, exact);
    }
    long sum = 0;
    String prefix = path + HoconLeaves.SEPARATOR;
    for (Map.Entry<String, Leaf> descendant : leaves.tailMap(prefix).entrySet()) {
      if (!descendant.getKey().startsWith(prefix)) {
        break;
      }
      sum = saturate(sum + leafSize(descendant.getKey(), descendant.getValue()));
    }
    for (int i = names.size() - 1; i > 0 && sum == 0; i--) {
      String ancestorPath = String.join(HoconLeaves.SEPARATOR, names.subList(0, i));
      Leaf ancestor = leaves.get(ancestorPath);
      sum = ancestor == null ? 0 : leafSize(ancestorPath, ancestor);
    }
    return sum;
  }

  private static long saturate(long size) {
    return Math.min(size, 1L << 32);
  }
}
