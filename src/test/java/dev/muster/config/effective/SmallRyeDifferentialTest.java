package dev.muster.config.effective;

import static dev.muster.config.effective.RandomFiles.PROFILES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.source.yaml.YamlConfigSource;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that Muster and SmallRye Config read the same values from random Quarkus files. */
@Tag("gate")
class SmallRyeDifferentialTest {
  private static final List<String> LOWEST_FIRST =
      List.of(
          "application.yaml",
          "application.properties",
          "cart/application.yaml",
          "cart/application.properties");

  /** The YAML template for each key. */
  private static final SortedMap<String, String> KEYS =
      new TreeMap<>(
          Map.of(
              "cache", "cache: {~: '#'}",
              "cache.size", "cache: {size: #}",
              "db.host", "db: {host: #}",
              "url", "url: '#'",
              "quarkus.log.category.\"io.vertx\".level",
                  "quarkus: {log: {category: {\"io.vertx\": {level: #}}}}"));

  @TempDir Path folder;

  @Test
  void anApplicationSeesTheSameValues() throws IOException {
    for (int seed = 0; seed < RandomFiles.seeds(); seed++) {
      RandomFiles random = new RandomFiles(seed);
      List<String> profiles = random.sample(PROFILES, 0, 3);
      SmallRyeConfigBuilder builder =
          new SmallRyeConfigBuilder().addDefaultInterceptors().withProfiles(profiles);
      Map<String, String> files = new LinkedHashMap<>();
      try (ShopNamespace shop = new ShopNamespace()) {
        for (String name : LOWEST_FIRST) {
          boolean isYaml = name.endsWith(".yaml");
          files.put(name, file(random, isYaml));
          URL url =
              Files.writeString(folder.resolve(name.replace('/', '-')), files.get(name))
                  .toUri()
                  .toURL();
          builder.withSources(
              isYaml
                  ? new YamlConfigSource(url, files.size())
                  : new PropertiesConfigSource(url, files.size()));
        }
        files.forEach(shop::put);
        SmallRyeConfig config = builder.build();
        Map<String, String> expected = new TreeMap<>();
        KEYS.keySet()
            .forEach(key ->
                config
                    .getOptionalValue(key, String.class)
                    .ifPresent(value -> expected.put(key, value)));
        Map<String, String> actual = new TreeMap<>();
        shop.effective("cart", profiles.toArray(String[]::new))
            .values()
            .forEach((key, property) -> actual.put(key, property.value()));
        assertEquals(
            expected, actual, "seed " + seed + ", profiles " + profiles + ", files " + files);
      }
    }
  }

  private static String file(RandomFiles random, boolean isYaml) {
    List<String> documents = new ArrayList<>();
    for (String prefix : random.sample(List.of("", "%dev", "%prod", "%eu", "%prod,canary"), 1, 5)) {
      for (String key : random.sample(List.copyOf(KEYS.keySet()), 1, 3)) {
        String value =
            key.equals("url")
                ? random.value("x://${db.host:none}/#")
                : random.value("v#", "#", "000#", "#.10");
        String line = isYaml ? KEYS.get(key).replace("#", value) : key + "=" + value;
        documents.add(
            (prefix.isEmpty() ? "" : isYaml ? "'" + prefix + "':\n  " : prefix + ".")
                + line
                + "\n");
      }
    }
    return random.file(isYaml, documents);
  }
}
