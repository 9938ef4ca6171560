package dev.muster.spring.config;

import dev.muster.client.ConfigRejectedException;
import dev.muster.client.EffectiveConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * One version of Muster's values, with a property source per document. It is an environment because
 * Spring Boot's binder then reads the sources one by one, as it reads the application's own.
 */
final class Version extends AbstractEnvironment {
  private final List<OriginTrackedMapPropertySource> highestFirst = new ArrayList<>();

  /**
   * Creates a version. Fails with {@link ConfigRejectedException} if a value is still encrypted.
   *
   * @param onRead receives each key that is looked up, whether or not it has a value
   */
  Version(List<EffectiveConfig.Source> sources, Consumer<String> onRead) {
    Map<String, Integer> documents = new HashMap<>();
    for (EffectiveConfig.Source source : sources) {
      String item = source.layer() == null ? "overrides" : source.layer().item();
      int document = documents.merge(item, 1, Integer::sum);
      Map<String, Object> values = new LinkedHashMap<>();
      source.values().forEach((key, value) -> values.put(key, convert(key, value)));
      highestFirst.add(
          0, new OriginTrackedMapPropertySource("muster:" + item + " #" + document, values, true));
    }
    getPropertySources()
        .addFirst(
            new MapPropertySource("musterReads", Map.of()) {
              @Override
              public @Nullable Object getProperty(String key) {
                onRead.accept(key);
                return null;
              }
            });
    highestFirst.forEach(getPropertySources()::addLast);
  }

  /** Returns the value with the type that it has in Spring Cloud Config's client. */
  private static Object convert(String key, Object value) {
    if (value instanceof String text && text.startsWith("{cipher}")) {
      throw new ConfigRejectedException(
          key + " is encrypted, but the servers have no muster.spring.encrypt key");
    }
    return value instanceof Long number && number == number.intValue()
        ? (Object) number.intValue()
        : value;
  }

  /** Returns the first source that has exactly this key, or null. Counts as a read of the key. */
  @Nullable PropertySource<?> sourceOf(String key) {
    for (PropertySource<?> source : getPropertySources()) {
      if (source.getProperty(key) != null) {
        return source;
      }
    }
    return null;
  }

  Stream<String> keys() {
    return highestFirst.stream().flatMap(source -> source.getSource().keySet().stream()).distinct();
  }
}
