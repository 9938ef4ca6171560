package dev.muster.quarkus.config;

import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.PropertyName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tracks the old values in config mappings and in the frameworks' settings. Both take every key
 * under a prefix at startup, so they also miss a new key that nothing has read. Not thread-safe.
 */
final class BoundValues {
  private static final Pattern LIBRARY_KEY =
      Pattern.compile("(smallrye|mp|stork|kafka|otel|camel|muster)\\..*|.*/mp-rest/.*");

  private final List<ConfigClass> mappings;
  private final BuildTimeSettings buildTime;
  private final RequestedNames requested;

  /** The values that were bound and have changed since; empty for a key that was not set. */
  private final Map<String, Optional<String>> outdated = new HashMap<>();

  BoundValues(
      Stream<ConfigClass> mappings,
      InjectionPoints points,
      BuildTimeSettings buildTime,
      RequestedNames requested) {
    this.mappings = Stream.concat(mappings, points.configClasses().stream()).toList();
    this.buildTime = buildTime;
    this.requested = requested;
  }

  /**
   * Records an update of the running application.
   *
   * @param applied the keys that the extension itself has put to use
   */
  void update(ValueChange change, Set<String> applied) {
    for (String key : change.keys()) {
      if (isBound(ConfigValues.nameOf(key))) {
        outdated.putIfAbsent(key, change.before(key));
      }
    }
    outdated.keySet().removeAll(applied);
    outdated.entrySet().removeIf(bound -> bound.getValue().equals(change.after(bound.getKey())));
  }

  Set<String> outdatedKeys() {
    return outdated.keySet();
  }

  /**
   * Libraries find their keys by a prefix. Quarkus maps its runtime settings or looks them up, so a
   * restart does nothing for any other key under {@code quarkus}.
   */
  private boolean isBound(String name) {
    return LIBRARY_KEY.matcher(name).matches()
        || isMapped(name)
        || (name.startsWith("quarkus.") && !buildTime.includes(name) && requested.includes(name));
  }

  boolean isMapped(String name) {
    return mappings.stream().anyMatch(mapping -> binds(mapping, name));
  }

  /** A mapping's names may have wildcards, or name a whole list. */
  private static boolean binds(ConfigClass mapping, String key) {
    return key.startsWith(mapping.getPrefix())
        && mapping.getProperties().keySet().stream()
            .anyMatch(name -> PropertyName.equals(name, key) || key.startsWith(name + "["));
  }
}
