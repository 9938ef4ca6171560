package dev.muster.quarkus.config;

import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.PropertyName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the old values that the application still uses because it read them only once: in a
 * framework's settings, a config mapping or a plain injection point. Not thread-safe.
 */
final class StartupValues {
  private static final Pattern FRAMEWORK_KEY =
      Pattern.compile("(quarkus|smallrye|mp|stork|kafka|muster)\\..*|.*/mp-rest/.*");

  /** A part of the application that reads keys once. {@code hasRead} tells whether it has yet. */
  private record Reader(Predicate<String> keys, BooleanSupplier hasRead) {}

  private record Reading(Reader reader, String key) {}

  private final List<Reader> readers = new ArrayList<>();

  /** The values that were read and have changed since; empty for a key that was not set. */
  private final Map<Reading, Optional<String>> outdated = new HashMap<>();

  StartupValues(Stream<ConfigClass> mappings, InjectionPoints points) {
    readers.add(new Reader(FRAMEWORK_KEY.asMatchPredicate(), () -> true));
    Stream.concat(mappings, points.configClasses().stream())
        .forEach(mapping -> readers.add(new Reader(key -> binds(mapping, key), () -> true)));
    points.properties().stream()
        .filter(point -> !point.isLazy())
        .forEach(point -> readers.add(new Reader(key -> injects(point, key), point.holdsValue())));
  }

  /**
   * Records an update of the running application.
   *
   * @param changed the keys that differ between the resolved values before and after the update
   * @return all keys whose current value is not in use
   */
  Set<String> update(Set<String> changed, Map<String, String> before, Map<String, String> after) {
    for (String key : changed) {
      for (Reader reader : readers) {
        if (reader.keys.test(key) && reader.hasRead.getAsBoolean()) {
          outdated.putIfAbsent(new Reading(reader, key), Optional.ofNullable(before.get(key)));
        }
      }
    }
    outdated
        .entrySet()
        .removeIf(
            read -> read.getValue().equals(Optional.ofNullable(after.get(read.getKey().key))));
    return outdated.keySet().stream().map(Reading::key).collect(Collectors.toSet());
  }

  private static boolean binds(ConfigClass mapping, String key) {
    return key.startsWith(mapping.getPrefix())
        && mapping.getProperties().keySet().stream().anyMatch(name -> matches(name, key));
  }

  /** Matches a key against a name, which may have wildcards or name a whole list. */
  private static boolean matches(String name, String key) {
    return PropertyName.equals(name, key) || key.startsWith(name + "[");
  }

  private static boolean injects(InjectionPoints.Property point, String key) {
    boolean isMap = point.type().getTypeName().contains(Map.class.getName());
    return matches(point.name(), key) || (isMap && key.startsWith(point.name() + "."));
  }
}
