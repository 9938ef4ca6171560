package dev.muster.config.effective.parse;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Properties of an item that apply together: a document, or its keys with the same SmallRye profile
 * prefix, such as {@code %prod.}.
 *
 * @param prefix the profiles in that prefix; empty for keys without one
 * @param properties by effective key, without includes and activation keys
 */
public record Section(
    Activation activation,
    List<String> prefix,
    Map<String, Property> properties,
    List<Include> includes) {
  public static final String PROFILE_GROUP = "spring.profiles.group.";
  public static final String SPRING_IMPORT = "spring.config.import";
  public static final Section EMPTY =
      new Section(Activation.ALWAYS, List.of(), Map.of(), List.of());

  /** Splits a flattened document into its sections. */
  static List<Section> of(Map<String, Property> document) {
    Map<String, Property> plain = new LinkedHashMap<>();
    Map<List<String>, Map<String, Property>> byPrefix =
        new LinkedHashMap<>(Map.of(List.of(), plain));
    document.forEach((key, property) -> {
      List<String> prefix = prefixOf(key);
      byPrefix
          .computeIfAbsent(prefix, first -> new LinkedHashMap<>())
          .put(prefix.isEmpty() ? key : key.substring(key.indexOf('.') + 1), property);
    });
    Activation activation = Activation.extract(plain);
    List<Section> sections = new ArrayList<>();
    byPrefix.forEach((prefix, properties) -> {
      List<Include> includes = Include.extract(properties);
      sections.add(
          new Section(activation, prefix, Collections.unmodifiableMap(properties), includes));
    });
    return sections;
  }

  private static List<String> prefixOf(String key) {
    int dot = key.startsWith("%") ? key.indexOf('.') : -1;
    List<String> names = dot < 0 ? List.of() : ListProperty.split(key.substring(1, dot));
    return names.stream().allMatch(ClientSpec::isProfile) ? names : List.of();
  }

  /** Returns the position of the last active profile in the prefix, or -1 if there is none. */
  public int rank(List<String> active) {
    return prefix.stream().mapToInt(active::indexOf).max().orElse(-1);
  }

  /** Describes when the section applies; empty if it always does. */
  public String condition() {
    return prefix.isEmpty() ? activation.describe() : "profile " + String.join(",", prefix);
  }

  /** Returns the profiles that the section depends on or defines as a group. */
  public Set<String> profiles() {
    Set<String> names = new HashSet<>(prefix);
    activation.profiles().keySet().forEach(text -> names.addAll(ProfileExpression.names(text)));
    for (String key : properties.keySet()) {
      if (key.startsWith(PROFILE_GROUP)) {
        names.add(key.substring(PROFILE_GROUP.length()).replaceFirst("\\[\\d+]$", ""));
      }
    }
    names.removeIf(name -> !ClientSpec.isProfile(name));
    return names;
  }
}
