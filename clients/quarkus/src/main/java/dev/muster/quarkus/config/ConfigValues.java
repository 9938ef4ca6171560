package dev.muster.quarkus.config;

import dev.muster.client.EffectiveConfig;
import io.smallrye.config.ConfigValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One version of the configuration under SmallRye Config's property names. Immutable.
 *
 * @param names the property names to list
 * @param values by name and by alias. Aliases are not listed, because config mappings would reject
 *     them as unknown
 * @param secretNames the names defined by secret items
 * @param lists the answers to {@link ListReplacement}
 */
record ConfigValues(
    Set<String> names,
    Map<String, ConfigValue> values,
    Set<String> secretNames,
    Map<String, ConfigValue> lists) {
  static final ConfigValues EMPTY = new ConfigValues(Set.of(), Map.of(), Set.of(), Map.of());

  /** Matches a quoted segment, to skip it, or a bracketed name that is not a list index. */
  private static final Pattern BRACKET_NAME =
      Pattern.compile("\"[^\"]*\"|\\.?\\[(?!\\d+]|\\*])([^\\[\\]\"]+)]");

  private static final String FIRST_ELEMENT = "[0]";

  static ConfigValues of(EffectiveConfig config, String namespace, int ordinal) {
    Map<String, ConfigValue> values = new HashMap<>();
    Map<String, ConfigValue> aliases = new HashMap<>();
    Set<String> secretNames = new HashSet<>();
    config
        .properties()
        .forEach((key, property) -> {
          String name = nameOf(key);
          ConfigValue value =
              ConfigValue.builder()
                  .withName(name)
                  .withValue(property.value())
                  .withRawValue(property.value())
                  .withConfigSourceName(
                      namespace + "/" + property.layer() + (config.isStale() ? " (stale)" : ""))
                  .withConfigSourceOrdinal(ordinal)
                  .build();
          if (name.equals(key)) {
            values.put(name, value);
          } else {
            values.putIfAbsent(name, value);
            aliases.put(key, value);
            aliases.put(renameBrackets(key, part -> "[" + part + "]"), value);
          }
          if (property.layer().isSecret()) {
            secretNames.add(name);
          }
        });
    Set<String> names = Set.copyOf(values.keySet());
    values.forEach((name, first) -> {
      if (name.endsWith(FIRST_ELEMENT)) {
        String list = name.substring(0, name.length() - FIRST_ELEMENT.length());
        String joined = join(list, values);
        aliases.put(list, first.from().withValue(joined).withRawValue(joined).build());
      }
    });
    aliases.forEach((alias, value) -> values.putIfAbsent(alias, value.withName(alias)));
    return new ConfigValues(names, Map.copyOf(values), Set.copyOf(secretNames), lists(values));
  }

  /** Returns SmallRye's name for a key of the effective configuration. */
  static String nameOf(String key) {
    return renameBrackets(key, part -> part.contains(".") ? '"' + part + '"' : part);
  }

  /** A first element defines a list, and so does a plain value, such as the empty one. */
  private static Map<String, ConfigValue> lists(Map<String, ConfigValue> values) {
    Map<String, ConfigValue> lists = new HashMap<>();
    values.forEach((name, value) -> {
      String list = Objects.requireNonNullElse(ListReplacement.listOf(name), name);
      if (name.equals(list) || name.startsWith(list + FIRST_ELEMENT)) {
        ConfigValue answer = value.from().withValue("true").withRawValue("true").build();
        lists.put(list + ListReplacement.NAMES, answer);
        lists.put(list + ListReplacement.VALUES, answer);
      }
    });
    return lists;
  }

  private static String renameBrackets(String key, Function<String, String> segment) {
    return BRACKET_NAME
        .matcher(key)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                match.group(1) == null
                    ? match.group()
                    : (match.start() == 0 ? "" : ".") + segment.apply(match.group(1))));
  }

  /** Returns the comma-separated form of a list, which arrays and expressions read. */
  private static String join(String list, Map<String, ConfigValue> values) {
    List<String> elements = new ArrayList<>();
    ConfigValue element;
    while ((element = values.get(list + "[" + elements.size() + "]")) != null) {
      elements.add(element.getValue().replace("\\", "\\\\").replace(",", "\\,"));
    }
    return String.join(",", elements);
  }

  /** Returns this version on top of the previous one: removed keys stay readable but unlisted. */
  ConfigValues over(ConfigValues previous) {
    Map<String, ConfigValue> both = new HashMap<>(previous.values);
    both.putAll(values);
    Map<String, ConfigValue> unlisted = new HashMap<>(lists);
    unlisted
        .keySet()
        .removeIf(key -> key.endsWith(ListReplacement.VALUES) && !previous.lists.containsKey(key));
    return new ConfigValues(names, both, secretNames, unlisted);
  }
}
