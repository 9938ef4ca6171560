package dev.muster.spring.config;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * The difference between two environments.
 *
 * @param names the names that were added, edited, removed or spelt differently
 */
record Change(Values before, Values after, Set<ConfigurationPropertyName> names) {
  static Change between(Values before, Values after) {
    return new Change(
        before,
        after,
        Stream.concat(before.names().stream(), after.names().stream())
            .filter(name ->
                !before.comparable(name).equals(after.comparable(name))
                    || !before.spellings(name).equals(after.spellings(name)))
            .collect(Collectors.toSet()));
  }

  /** Returns whether a changed name has kept its value, as from {@code gold} to {@code GOLD}. */
  boolean isOnlyRespelt(ConfigurationPropertyName name) {
    return before.comparable(name).equals(after.comparable(name));
  }

  Change reversed() {
    return new Change(after, before, names);
  }

  /** Returns the changed names as their sources spell them. */
  Set<String> keys() {
    return names.stream().map(this::key).collect(Collectors.toCollection(TreeSet::new));
  }

  String key(ConfigurationPropertyName name) {
    String key = after.key(name);
    return key == null ? Objects.requireNonNull(before.key(name)) : key;
  }

  /** Returns whether the name or one below it has changed. */
  boolean touches(ConfigurationPropertyName prefix) {
    return names.stream().anyMatch(name -> isWithin(prefix, name));
  }

  /** Returns the names at or below the prefix that have a value afterwards. */
  Stream<ConfigurationPropertyName> setWithin(ConfigurationPropertyName prefix) {
    return after.names().stream().filter(name -> isWithin(prefix, name));
  }

  static boolean isWithin(ConfigurationPropertyName prefix, ConfigurationPropertyName name) {
    return prefix.equals(name) || prefix.isAncestorOf(name);
  }
}
