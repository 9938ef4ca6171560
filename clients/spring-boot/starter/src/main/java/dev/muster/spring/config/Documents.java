package dev.muster.spring.config;

import dev.muster.client.EffectiveConfig.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigData.Option;
import org.springframework.boot.context.config.ConfigData.Options;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.PropertySource;

/** Converts Muster's documents to config data, with a plain property source for each. */
final class Documents {
  private static final String NAME_PREFIX = "muster:";
  private static final Options WITH_PROFILES = Options.of(Option.IGNORE_IMPORTS);
  private static final Options WITHOUT_PROFILES = WITH_PROFILES.with(Option.IGNORE_PROFILES);

  private Documents() {}

  /**
   * Converts the documents. The server has already followed their imports.
   *
   * @param activating the documents that may activate profiles
   */
  static ConfigData of(List<Source> documents, List<Source> activating) {
    Map<String, Integer> counts = new HashMap<>();
    List<PropertySource<?>> sources = new ArrayList<>();
    Map<String, Options> options = new HashMap<>();
    for (Source document : documents) {
      String item = document.layer() == null ? "overrides" : document.layer().item();
      String name = NAME_PREFIX + item + " #" + counts.merge(item, 1, Integer::sum);
      sources.add(new OriginTrackedMapPropertySource(name, values(document), true));
      options.put(name, activating.contains(document) ? WITH_PROFILES : WITHOUT_PROFILES);
    }
    return new ConfigData(sources, source -> options.get(source.getName()));
  }

  static boolean isDocument(PropertySource<?> source) {
    return source.getName().startsWith(NAME_PREFIX);
  }

  static boolean mentionProfiles(List<Source> documents) {
    return documents.stream()
        .flatMap(document -> document.values().keySet().stream())
        .anyMatch(key -> key.startsWith("spring.profiles."));
  }

  /** Returns the values with the types that they have in Spring Cloud Config's client. */
  private static Map<String, Object> values(Source document) {
    Map<String, Object> values = new LinkedHashMap<>(document.values());
    values.keySet().removeIf(Documents::isCondition);
    values.replaceAll((key, value) ->
        value instanceof Long number && number == number.intValue()
            ? (Object) number.intValue()
            : value);
    return values;
  }

  /**
   * Returns whether the key selects documents, and so is neither read nor overridden as a value.
   */
  static boolean isDirective(String key) {
    return isCondition(key)
        || Stream.of("spring.config.import", "spring.profiles.include", "muster.include")
            .anyMatch(key::startsWith);
  }

  /** The server has evaluated these keys, and Spring Boot would reject the legacy ones. */
  private static boolean isCondition(String key) {
    return key.startsWith("spring.config.activate.")
        || key.equals("spring.profiles")
        || key.startsWith("spring.profiles[");
  }
}
