package dev.muster.config.effective.merge;

import dev.muster.config.effective.merge.Merge.Definition;
import dev.muster.format.Format;
import dev.muster.format.PropertyKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The names with dots in a configuration, such as the JSON member {@code "shop.example"}. Layers in
 * which dots are ambiguous follow them, so that an override lands in the member that it overrides.
 */
final class DottedNames {
  /** The paths that end in such a name, by their keys. */
  private final Map<String, List<String>> paths = new HashMap<>();

  DottedNames(Collection<Definition> merged) {
    for (Definition winner : merged) {
      for (Definition each = winner; each != null; each = each.below()) {
        List<String> path = each.property().path();
        if (path != null) {
          add(path);
        }
      }
    }
  }

  private void add(List<String> path) {
    String key = "";
    for (int i = 0; i < path.size(); i++) {
      key = PropertyKey.join(key, path.get(i));
      if (path.get(i).contains(".")) {
        paths.putIfAbsent(key, path.subList(0, i + 1));
      }
    }
  }

  /** Returns the path of a merged property, or null if splitting its key gives it. */
  @Nullable List<String> pathOf(String key, Definition definition) {
    List<String> written = definition.property().path();
    if (written != null || paths.isEmpty()) {
      return written;
    }
    Format format = definition.format();
    if (format != Format.PROPERTIES && format != Format.YAML) {
      return null;
    }
    List<String> path = null;
    String prefix = "";
    for (String segment : PropertyKey.split(key)) {
      prefix = PropertyKey.join(prefix, segment);
      List<String> known = paths.get(prefix);
      if (known != null) {
        path = new ArrayList<>(known);
      } else if (path != null) {
        path.add(segment);
      }
    }
    return path;
  }
}
