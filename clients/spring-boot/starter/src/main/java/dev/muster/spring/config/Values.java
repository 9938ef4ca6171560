package dev.muster.spring.config;

import dev.muster.spring.internal.Environments;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertyResolver;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;

/**
 * The values of an environment, in a form that can be compared. Placeholders are resolved, except
 * for {@code ${random.*}}, which would always differ.
 */
final class Values {
  /**
   * A value, and where it comes from.
   *
   * @param text null if the source failed to decrypt it
   */
  private record Value(String source, String key, @Nullable String text) {}

  private final Map<ConfigurationPropertyName, Value> values = new HashMap<>();
  private final Map<ConfigurationPropertyName, Set<String>> spellings = new HashMap<>();
  private final PropertyResolver placeholders;

  Values(ConfigurableEnvironment environment) {
    for (PropertySource<?> source : Environments.sourcesOf(environment).toList()) {
      if (ConfigurationPropertySource.from(source)
          instanceof IterableConfigurationPropertySource names) {
        for (ConfigurationPropertyName name : names) {
          values.computeIfAbsent(name, any -> read(source, names, name));
          spellings.computeIfAbsent(name, any -> new TreeSet<>()).add(spell(name));
        }
      }
    }
    MutablePropertySources unresolved = new MutablePropertySources();
    unresolved.addLast(
        new PropertySource<Object>("values") {
          @Override
          public @Nullable Object getProperty(String key) {
            Value value = values.get(ConfigurationPropertyName.adapt(key, '.'));
            return value == null ? null : value.text;
          }
        });
    PropertySourcesPropertyResolver resolver = new PropertySourcesPropertyResolver(unresolved);
    resolver.setIgnoreUnresolvableNestedPlaceholders(true);
    placeholders = resolver;
  }

  private static @Nullable Value read(
      PropertySource<?> source, ConfigurationPropertySource view, ConfigurationPropertyName name) {
    try {
      ConfigurationProperty property = view.getConfigurationProperty(name);
      if (property == null) {
        return null;
      }
      String key =
          property.getOrigin() instanceof PropertySourceOrigin origin
              ? origin.getPropertyName()
              : name.toString();
      return new Value(source.getName(), key, property.getValue().toString());
    } catch (RuntimeException undecryptable) {
      return new Value(source.getName(), name.toString(), null);
    }
  }

  private static String spell(ConfigurationPropertyName name) {
    return IntStream.range(0, name.getNumberOfElements())
        .mapToObj(i -> name.getElement(i, ConfigurationPropertyName.Form.ORIGINAL))
        .collect(Collectors.joining("."));
  }

  /** Returns the name's spellings in all sources. A map gets an entry for each of them. */
  Set<String> spellings(ConfigurationPropertyName name) {
    return spellings.getOrDefault(name, Set.of());
  }

  Set<ConfigurationPropertyName> names() {
    return values.keySet();
  }

  /** Returns the key as its source spells it, or null if the name has no value. */
  @Nullable String key(ConfigurationPropertyName name) {
    Value value = values.get(name);
    return value == null ? null : value.key;
  }

  boolean isUndecryptable(ConfigurationPropertyName name) {
    Value value = values.get(name);
    return value != null && value.text == null;
  }

  boolean isRandom(ConfigurationPropertyName name) {
    return comparable(name).contains("${random.");
  }

  /** Returns a text that differs whenever a reader of the name would get something else. */
  String comparable(ConfigurationPropertyName name) {
    Value value = values.get(name);
    if (value == null || value.text == null) {
      return value == null ? "unset" : "undecryptable";
    }
    // The first source with an element of a list defines the whole list.
    return (isInList(name) ? value.source : "") + '=' + text(name);
  }

  /** Returns a value with its placeholders resolved, or an empty text if there is none. */
  String text(ConfigurationPropertyName name) {
    Value value = values.get(name);
    String text = value == null || value.text == null ? "" : value.text;
    try {
      return placeholders.resolvePlaceholders(text);
    } catch (IllegalArgumentException circular) {
      return text; // Validation rejects it if a bean uses it.
    }
  }

  private static boolean isInList(ConfigurationPropertyName name) {
    return !name.isEmpty() && (name.isLastElementIndexed() || isInList(name.getParent()));
  }
}
