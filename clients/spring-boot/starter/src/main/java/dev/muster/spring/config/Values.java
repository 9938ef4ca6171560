package dev.muster.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.PropertyPlaceholderHelper;

/** The values that an application sees: those of all its sources, with placeholders resolved. */
final class Values {
  private static final PropertyPlaceholderHelper PLACEHOLDERS =
      new PropertyPlaceholderHelper("${", "}", ":", '\\', true);

  private final Map<ConfigurationPropertyName, ConfigurationProperty> properties = new HashMap<>();

  /** Copies the enumerable sources. That leaves out {@code random.*}, which would always differ. */
  Values(ConfigurableEnvironment environment) {
    for (ConfigurationPropertySource source :
        ConfigurationPropertySources.from(environment.getPropertySources())) {
      if (source instanceof IterableConfigurationPropertySource names) {
        names.forEach(name -> properties.computeIfAbsent(name, source::getConfigurationProperty));
      }
    }
  }

  /** Returns the names whose values differ, each with the key that its source uses for it. */
  Map<ConfigurationPropertyName, String> differenceFrom(Values other) {
    Map<ConfigurationPropertyName, String> changed = new HashMap<>();
    for (Values side : List.of(other, this)) {
      side.properties.forEach(
          (name, property) -> {
            if (!Objects.equals(comparable(name), other.comparable(name))) {
              changed.put(
                  name,
                  property.getOrigin() instanceof PropertySourceOrigin origin
                      ? origin.getPropertyName()
                      : name.toString());
            }
          });
    }
    return changed;
  }

  /** A list element includes its source, because the first source with a list defines all of it. */
  private @Nullable String comparable(ConfigurationPropertyName name) {
    ConfigurationProperty property = properties.get(name);
    if (property == null) {
      return null;
    }
    String value = property.getValue().toString();
    try {
      value = PLACEHOLDERS.replacePlaceholders(value, this::unresolved);
    } catch (IllegalArgumentException circular) {
      // The text is compared as written. Validation rejects it if a bean uses it.
    }
    return name.hasIndexedElement() && property.getOrigin() instanceof PropertySourceOrigin origin
        ? origin.getPropertySource().getName() + '\n' + value
        : value;
  }

  private @Nullable String unresolved(String key) {
    ConfigurationProperty property = properties.get(ConfigurationPropertyName.adapt(key, '.'));
    return property == null ? null : property.getValue().toString();
  }
}
