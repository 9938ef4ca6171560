package dev.muster.quarkus.config;

import dev.muster.client.EffectiveConfig;
import dev.muster.client.internal.framework.SimilarKeys;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the keys that nothing has looked up, and that no mapping, injection point or expression
 * names. Such a key is often misspelt.
 */
record UnreadKeys(
    RequestedNames requested,
    InjectionPoints points,
    BoundValues bound,
    BuildTimeSettings buildTime) {
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^${}:]+)");

  /**
   * Returns the unread keys of a version, each with a similar key that is read, if any.
   *
   * @param isExplained whether a key is unused for another reason. A new entry of a map, for
   *     example, cannot be read before a restart
   */
  Map<String, String> in(EffectiveConfig config, Predicate<String> isExplained) {
    Set<String> referenced =
        config.properties().values().stream()
            .flatMap(property -> REFERENCE.matcher(property.value()).results())
            .map(reference -> reference.group(1))
            .collect(Collectors.toSet());
    Predicate<String> isUsed =
        isExplained
            .or(referenced::contains)
            .or(points::includes)
            .or(bound::isMapped)
            .or(buildTime::includes)
            .or(requested::includes);
    List<String> unread =
        config.properties().keySet().stream()
            .filter(key -> namesOf(key).noneMatch(isUsed))
            .toList();
    List<String> known =
        Stream.concat(requested.stream(), buildTime.names())
            .filter(name -> !name.contains("*"))
            .toList();
    return SimilarKeys.suggest(unread, known);
  }

  /** Returns the names under which an application can read a key. */
  private static Stream<String> namesOf(String key) {
    String name = ConfigValues.nameOf(key);
    return Stream.of(name, key, Objects.requireNonNullElse(ListReplacement.listOf(name), name))
        .distinct();
  }
}
