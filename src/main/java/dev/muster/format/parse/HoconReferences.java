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
import java.util.Objects;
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
 *
 * <p>A marker always exists, so it would hide the definitions that an optional substitution
 * overrides. Each definition of such a key is therefore resolved on its own, as a step, and the key
 * gets the marker of a {@link Choice} between steps. For example, {@code v = 1, v = ${?a}, v =
 * ${?b}} has three steps and two choices, and becomes {@code ${b:${a:1}}}.
 */
final class HoconReferences {
  /** Markers are delimited by Unicode noncharacters. A text that contains one is rejected. */
  private static final char OPEN = '\uFFFE';

  private static final char CLOSE = '\uFFFF';
  private static final Pattern MARK = Pattern.compile(OPEN + "(\\d+)" + CLOSE);

  private static final String CONCATENATION_ERROR =
      "A substitution from another item cannot be concatenated with an object or a list.";

  /** The root member that holds the steps while the library resolves them. */
  private static final String STEPS = OPEN + "steps";

  /** The number of choices that a value may nest, which also ends a cycle of them. */
  private static final int CHOICE_DEPTH_MAX = 64;

  private sealed interface Marker {}

  private record Substitution(String key, boolean optional) implements Marker {}

  /** The step {@code upper} if its optional substitutions give a value, otherwise {@code lower}. */
  private record Choice(String upper, String lower) implements Marker {}

  private final ConfigObject unresolved;
  private final NavigableMap<String, Leaf> leaves;
  private final Map<String, Integer> lines = new HashMap<>();
  private final Set<String> optional = new HashSet<>();
  private final Set<String> required = new HashSet<>();
  private final Set<String> undefined = new HashSet<>();
  private final List<Marker> markers = new ArrayList<>();

  /** The steps by name. {@link #resolve()} replaces each with its result, or removes it. */
  private final Map<String, ConfigValue> steps = new HashMap<>();

  private int stepCount;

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
    for (Map.Entry<String, Leaf> entry : leaves.entrySet()) {
      Leaf leaf = entry.getValue();
      List<Definition> definitions = leaf.definitions();
      if (definitions.stream().noneMatch(Definition::object)
          && definitions.stream().skip(1).anyMatch(each -> mayBeAbsent(each, withoutOptional))) {
        String path = ConfigUtil.joinPath(names(entry.getKey()));
        config = config.withValue(path, toSteps(path, leaf, withoutOptional));
      }
    }
    ConfigObject resolved =
        resolve(config.withValue(STEPS, ConfigValueFactory.fromMap(steps)), true);
    steps.clear();
    steps.putAll(resolved.toConfig().getObject(STEPS));
    ConfigObject defaults =
        resolve(config.withValue(STEPS, ConfigValueFactory.fromMap(steps)), false);
    return withInheritedDefaults(resolved.withoutKey(STEPS), defaults);
  }

  /** Returns whether a definition has a value only if another item defines a substitution. */
  private static boolean mayBeAbsent(Definition definition, ConfigObject withoutOptional) {
    return definition.plain()
        && definition.references().stream()
            .allMatch(reference ->
                reference.optional()
                    && valueAt(withoutOptional, ConfigUtil.splitPath(reference.path())) == null);
  }

  /**
   * Adds a step for each definition of a key, and returns the value that replaces them. A
   * definition that refers to its own key gets the step before it, and the first one refers to
   * other items.
   */
  private ConfigValue toSteps(String path, Leaf leaf, ConfigObject withoutOptional) {
    String otherItems = addStep(mark(new Substitution(key(path), !required.contains(path))));
    String previous = null;
    for (Definition definition : leaf.definitions()) {
      String before = previous == null ? otherItems : previous;
      String text = "v=" + definition.redirect(path, STEPS + "." + before);
      ConfigValue value = Objects.requireNonNull(HoconReader.parse(text).get("v"));
      String step = addStep(value.withOrigin(value.origin().withLineNumber(leaf.line())));
      previous =
          previous != null && mayBeAbsent(definition, withoutOptional)
              ? addStep(mark(new Choice(step, previous)))
              : step;
    }
    return Objects.requireNonNull(steps.get(previous));
  }

  private String addStep(ConfigValue value) {
    String name = "s" + stepCount++;
    steps.put(name, value);
    return name;
  }

  /**
   * Adds the defaults that members inherit from a merged object, such as that of {@code host} in
   * {@code prod = ${base} { host = ${?HOST} }}.
   *
   * @param defaults the same object without the optional substitutions that are in no step
   */
  private ConfigObject withInheritedDefaults(ConfigObject resolved, ConfigObject defaults) {
    ConfigObject result = resolved;
    for (Map.Entry<String, ConfigValue> member : resolved.entrySet()) {
      ConfigValue value = member.getValue();
      ConfigValue lower = valueAt(defaults, List.of(member.getKey()));
      ConfigValue replacement = value;
      if (value instanceof ConfigObject object && lower instanceof ConfigObject lowerObject) {
        replacement = withInheritedDefaults(object, lowerObject);
      } else if (lower != null && soleMarker(value) instanceof Substitution own && own.optional) {
        replacement = mark(new Choice(addStep(value), addStep(lower)));
      }
      if (replacement != value) {
        result = result.withValue(member.getKey(), replacement);
      }
    }
    return result;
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
        return isOptional && !includeOptional
            ? null
            : mark(new Substitution(key(path), isOptional));
      }

      @Override
      public ConfigResolver withFallback(ConfigResolver fallback) {
        return this; // Ignores the library's fallback, which may read environment variables.
      }
    };
  }

  /** Returns a path as the key of a reference. */
  private static String key(String path) {
    return String.join(".", ConfigUtil.splitPath(path)).replace(":", "\\:");
  }

  private ConfigValue mark(Marker marker) {
    markers.add(marker);
    return ConfigValueFactory.fromAnyRef(OPEN + "" + (markers.size() - 1) + CLOSE, "item");
  }

  /** Returns the marker that is the whole value, or null. */
  private @Nullable Marker soleMarker(ConfigValue value) {
    Matcher mark =
        MARK.matcher(
            value.valueType() == ConfigValueType.STRING ? value.unwrapped().toString() : "");
    return mark.matches() ? markers.get(Integer.parseInt(mark.group(1))) : null;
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

  /** Returns null if the value is absent, or requires one that is. */
  private static @Nullable ConfigValue valueAt(ConfigObject root, List<String> names) {
    try {
      ConfigValue value = root;
      for (String name : names) {
        value = value instanceof ConfigObject object ? object.get(name) : null;
      }
      if (value != null) {
        var _ = value.valueType(); // Throws if it is unresolved.
      }
      return value;
    } catch (ConfigException.NotResolved e) {
      return null;
    }
  }

  private static List<String> names(String key) {
    return List.of(key.split(HoconLeaves.SEPARATOR, -1));
  }

  static boolean isMarked(String text) {
    return text.indexOf(OPEN) >= 0;
  }

  /** Replaces the markers in a value with references. */
  String toReferences(ConfigValue marked, int line) {
    return expand(marked, "", line, 0);
  }

  /**
   * Returns a value or a step as text with references.
   *
   * @param fallback applies if the value is absent, or its optional substitutions are
   * @param depth how many choices contain the value
   */
  private String expand(@Nullable ConfigValue value, String fallback, int line, int depth) {
    if (value == null) {
      return fallback;
    }
    if (value instanceof ConfigObject || value instanceof ConfigList) {
      throw error(line, CONCATENATION_ERROR);
    }
    Marker sole = soleMarker(value);
    if (sole != null) {
      return expand(sole, fallback, line, depth);
    }
    String text = Objects.toString(value.unwrapped(), "");
    if (!fallback.isEmpty() && isMarked(text) && MARK.matcher(text).replaceAll("").isEmpty()) {
      throw error(line, "Concatenated optional substitutions cannot override a value. Use one.");
    }
    if (depth > 0 && (text.indexOf('{') >= 0 || text.indexOf('}') >= 0)) {
      throw error(line, "A default value that a substitution overrides cannot contain braces.");
    }
    if (text.contains("\\" + OPEN)) {
      throw error(line, "A backslash before a substitution would escape it.");
    }
    return MARK.matcher(text)
        .replaceAll(mark ->
            Matcher.quoteReplacement(
                expand(markers.get(Integer.parseInt(mark.group(1))), "", line, depth)));
  }

  private String expand(Marker marker, String fallback, int line, int depth) {
    if (marker instanceof Substitution substitution) {
      return "${" + substitution.key + (substitution.optional ? ":" + fallback : "") + "}";
    }
    if (depth == CHOICE_DEPTH_MAX) {
      throw error(line, "Optional substitutions form a cycle, or are nested too deeply.");
    }
    Choice choice = (Choice) marker;
    String lower = expand(steps.get(choice.lower), fallback, line, depth + 1);
    return expand(steps.get(choice.upper), lower, line, depth + 1);
  }

  private static FormatException error(int line, String message) {
    return new FormatException(new Problem(line, 0, message));
  }
}
