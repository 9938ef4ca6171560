package dev.muster.format.parse;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.parse.HoconLeaves.Definition;
import dev.muster.format.parse.HoconLeaves.Leaf;
import dev.muster.format.parse.HoconLeaves.Reference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the substitutions that a HOCON text defines, and converts the others to references:
 * {@code ${key}}, or {@code ${key:default}} if they are optional.
 *
 * <p>The library can leave unknown substitutions unresolved, but then merges them as lists and
 * drops the optional ones. So this class resolves each to a marker string and later replaces the
 * marker with a reference. It rejects substitutions that would have to be objects or lists, and any
 * others that a reference cannot express.
 */
final class HoconReferences {
  /** Markers are delimited by Unicode noncharacters. A text that contains one is rejected. */
  private static final char OPEN = '\uFFFE';

  private static final char CLOSE = '\uFFFF';
  private static final Pattern MARK = Pattern.compile(OPEN + "(\\d+)" + CLOSE);

  private static final String CONCATENATION_ERROR =
      "A substitution from another item cannot be concatenated with an object or a list.";
  private static final String MULTIPLE_OVERRIDES_ERROR =
      "A value can be overridden by only one optional substitution from another item.";

  /** The substitution behind a marker. A required substitution has no default. */
  private record Substitution(String path, @Nullable String defaultValue) {}

  private final ConfigObject unresolved;
  private final NavigableMap<String, Leaf> leaves;
  private final Map<String, Integer> lines = new HashMap<>();
  private final Set<String> optional = new HashSet<>();
  private final Set<String> required = new HashSet<>();
  private final Set<String> undefined = new HashSet<>();
  private final List<Substitution> substitutions = new ArrayList<>();

  HoconReferences(ConfigObject unresolved) {
    this.unresolved = unresolved;
    this.leaves = HoconLeaves.of(unresolved);
    for (Leaf leaf : leaves.values()) {
      if (leaf.text().indexOf(OPEN) >= 0) {
        throw error(leaf.line(), "U+FFFE is not a valid character.");
      }
      for (Reference reference : leaf.references()) {
        (reference.optional() ? optional : required).add(reference.path());
        lines.putIfAbsent(reference.path(), leaf.line());
      }
    }
  }

  /** Returns the resolved root, with a marker for each undefined substitution. */
  ConfigObject resolve() {
    ConfigObject withoutOptional = resolve(unresolved.toConfig(), false);
    if (undefined.stream().noneMatch(optional::contains)) {
      return withoutOptional;
    }
    Config config = unresolved.toConfig();
    List<Map.Entry<String, Leaf>> overridden = new ArrayList<>();
    for (Map.Entry<String, Leaf> entry : leaves.entrySet()) {
      Reference last = findOverride(entry.getValue());
      if (last != null) {
        overridden.add(entry);
        List<String> names = names(entry.getKey());
        String lower = toDefault(valueAt(withoutOptional, names), entry.getValue().line());
        config = config.withValue(ConfigUtil.joinPath(names), mark(last.path(), lower));
      }
    }
    ConfigObject resolved = resolve(config, true);
    for (Map.Entry<String, Leaf> entry : overridden) {
      String ownPath = ConfigUtil.joinPath(names(entry.getKey()));
      for (Reference reference : entry.getValue().references()) {
        // The default was computed without optional substitutions, so it must not depend on any.
        if (!reference.path().equals(ownPath) && isOptional(resolved, reference)) {
          throw error(entry.getValue().line(), MULTIPLE_OVERRIDES_ERROR);
        }
      }
    }
    return resolved;
  }

  private boolean isOptional(ConfigObject resolved, Reference reference) {
    ConfigValue value = valueAt(resolved, ConfigUtil.splitPath(reference.path()));
    return value != null
        && value.valueType() == ConfigValueType.STRING
        && MARK.matcher(value.unwrapped().toString())
            .results()
            .anyMatch(mark -> substitutionAt(mark.group(1)).defaultValue() != null);
  }

  private ConfigObject resolve(Config config, boolean includeOptional) {
    ConfigResolveOptions options =
        ConfigResolveOptions.noSystem()
            .setAllowUnresolved(true)
            .appendResolver(markerResolver(includeOptional));
    try {
      ConfigObject resolved = config.resolve(options).root();
      leaves.values().forEach(this::requireExpressible);
      return resolved;
    } catch (ConfigException.WrongType e) {
      leaves
          .values()
          .forEach(this::requireExpressible); // Reports the error with its line, if possible.
      throw String.valueOf(e.getMessage()).indexOf(OPEN) < 0 ? e : error(0, CONCATENATION_ERROR);
    }
  }

  private ConfigResolver markerResolver(boolean includeOptional) {
    return new ConfigResolver() {
      @Override
      public @Nullable ConfigValue lookup(String path) {
        undefined.add(path);
        boolean isOptional = optional.contains(path);
        if (isOptional && required.contains(path)) {
          throw error(
              lines.getOrDefault(path, 0),
              "The substitution ${"
                  + path
                  + "} is optional here but required elsewhere. Use one form.");
        }
        return isOptional && !includeOptional ? null : mark(path, isOptional ? "" : null);
      }

      @Override
      public ConfigResolver withFallback(ConfigResolver fallback) {
        return this; // Ignores the library's fallback, which may read environment variables.
      }
    };
  }

  private ConfigValue mark(String path, @Nullable String defaultValue) {
    substitutions.add(new Substitution(String.join(".", ConfigUtil.splitPath(path)), defaultValue));
    return ConfigValueFactory.fromAnyRef(OPEN + "" + (substitutions.size() - 1) + CLOSE, "item");
  }

  private boolean isUndefined(Reference reference) {
    return undefined.contains(reference.path());
  }

  private void requireExpressible(Leaf leaf) {
    List<Definition> definitions = leaf.definitions();
    boolean objects = definitions.stream().anyMatch(Definition::object);
    for (Definition definition : definitions) {
      boolean container = definition.object() || definition.list();
      boolean merged = definitions.size() > 1 && objects;
      if ((container || merged) && definition.references().stream().anyMatch(this::isUndefined)) {
        throw error(leaf.line(), CONCATENATION_ERROR);
      }
    }
  }

  /**
   * Returns the single undefined optional substitution that overrides an earlier definition, or
   * null.
   */
  private @Nullable Reference findOverride(Leaf leaf) {
    List<Definition> definitions = leaf.definitions();
    Definition last = definitions.get(definitions.size() - 1);
    if (definitions.size() == 1
        || !last.plain()
        || !last.references().stream().allMatch(Reference::optional)
        || last.references().stream().noneMatch(this::isUndefined)) {
      return null;
    }
    boolean several =
        last.references().size() > 1
            || definitions.subList(0, definitions.size() - 1).stream()
                .flatMap(definition -> definition.references().stream())
                .anyMatch(reference -> reference.optional() && isUndefined(reference));
    if (several) {
      throw error(leaf.line(), MULTIPLE_OVERRIDES_ERROR);
    }
    return last.references().get(0);
  }

  /** Converts an overridden definition to the default value of a reference. */
  private String toDefault(@Nullable ConfigValue lower, int line) {
    if (lower == null || lower.valueType() == ConfigValueType.NULL) {
      return "";
    }
    if (lower instanceof ConfigObject || lower instanceof ConfigList) {
      throw error(line, CONCATENATION_ERROR);
    }
    String value = lower.unwrapped().toString();
    String literal = MARK.matcher(value).replaceAll("");
    if (literal.indexOf('{') >= 0 || literal.indexOf('}') >= 0) {
      throw error(line, "A default value that a substitution overrides cannot contain braces.");
    }
    return isMarked(value) ? toReferences(value, line) : value;
  }

  private static @Nullable ConfigValue valueAt(ConfigObject root, List<String> names) {
    ConfigValue value = root;
    for (String name : names) {
      value = value instanceof ConfigObject object ? object.get(name) : null;
    }
    return value;
  }

  private static List<String> names(String key) {
    return List.of(key.split(HoconLeaves.SEPARATOR, -1));
  }

  static boolean isMarked(String text) {
    return text.indexOf(OPEN) >= 0;
  }

  /** Replaces the markers in a text with references. */
  String toReferences(String marked, int line) {
    StringBuilder out = new StringBuilder();
    Matcher mark = MARK.matcher(marked);
    int offset = 0;
    while (mark.find()) {
      out.append(marked.substring(offset, mark.start()));
      if (out.length() > 0 && out.charAt(out.length() - 1) == '\\') {
        throw error(line, "A backslash before a substitution would escape it.");
      }
      Substitution substitution = substitutionAt(mark.group(1));
      out.append("${").append(substitution.path().replace(":", "\\:"));
      if (substitution.defaultValue() != null) {
        out.append(':').append(substitution.defaultValue());
      }
      out.append('}');
      offset = mark.end();
    }
    return out.append(marked.substring(offset)).toString();
  }

  private Substitution substitutionAt(String index) {
    return substitutions.get(Integer.parseInt(index));
  }

  private static FormatException error(int line, String message) {
    return new FormatException(new Problem(line, 0, message));
  }
}
