package dev.muster.spring.config;

import dev.muster.spring.internal.Environments;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Finds Muster's keys that a higher source defines, such as an environment variable or an argument.
 * A source that a post-processor derives from Muster's values, as by decrypting them, overrides
 * nothing.
 */
final class Overrides {
  private final ConfigurableEnvironment local;

  /** The sources that initializers and tests have added after the post-processors. */
  private final Set<String> added;

  Overrides(Reloader reloader, KeyReaders readers) {
    local = reloader.environments().local();
    added =
        Environments.sourcesOf(reloader.withoutDocuments())
            .map(PropertySource::getName)
            .filter(name -> !readers.isProcessed(name))
            .collect(Collectors.toSet());
  }

  /** Returns the overridden ones of the keys that the environment's documents have. */
  Set<String> find(ConfigurableEnvironment environment, Set<String> keys) {
    Set<String> overridden = new HashSet<>();
    for (PropertySource<?> source :
        Environments.sourcesOf(environment)
            .takeWhile(each -> !Documents.isDocument(each))
            .toList()) {
      PropertySource<?> withoutMuster =
          added.contains(source.getName())
              ? source
              : local.getPropertySources().get(source.getName());
      ConfigurationPropertySource actual = ConfigurationPropertySource.from(source);
      ConfigurationPropertySource own =
          withoutMuster == null ? null : ConfigurationPropertySource.from(withoutMuster);
      if (actual != null && own != null) {
        keys.stream()
            .filter(key -> rivals(key).anyMatch(name -> agree(actual, own, name)))
            .forEach(overridden::add);
      }
    }
    return overridden;
  }

  /** Returns the names that override a key. The first source with a list defines all of it. */
  private static Stream<ConfigurationPropertyName> rivals(String key) {
    String list = key.replaceFirst("\\[\\d+].*", "");
    return (list.equals(key) ? Stream.of(key) : Stream.of(key, list, list + "[0]"))
        .map(each -> ConfigurationPropertyName.adapt(each, '.'));
  }

  private static boolean agree(
      ConfigurationPropertySource actual,
      ConfigurationPropertySource own,
      ConfigurationPropertyName name) {
    ConfigurationProperty expected = own.getConfigurationProperty(name);
    return expected != null && expected.equals(actual.getConfigurationProperty(name));
  }
}
