package dev.muster.quarkus.config;

import io.smallrye.config.ConfigMappings.ConfigClass;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that the application's beans inject.
 *
 * @param configClasses the {@code @ConfigProperties} classes with their prefixes
 */
record InjectionPoints(Set<Property> properties, Set<ConfigClass> configClasses) {
  static final InjectionPoints NONE = new InjectionPoints(Set.of(), Set.of());

  boolean names(String key) {
    return properties.stream().anyMatch(point -> point.name.equals(key));
  }

  /** Returns whether a key is injected, by itself or as an entry of a map. */
  boolean includes(String key) {
    return names(key)
        || properties.stream()
            .anyMatch(point ->
                key.startsWith(point.name + ".")
                    && point.type.getTypeName().contains(Map.class.getName()));
  }

  /**
   * A {@code @ConfigProperty} injection point.
   *
   * @param type without an enclosing {@code Provider}, {@code Instance} or {@code Supplier}
   * @param isLazy whether it has such a wrapper and is therefore read on demand
   */
  record Property(String name, Type type, @Nullable String defaultValue, boolean isLazy) {}
}
