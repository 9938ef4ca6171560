package dev.muster.config.effective;

import static dev.muster.config.effective.RandomFiles.PROFILES;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Checks that Muster and Spring Boot, configured as in Config Server, agree on random repositories.
 */
@Tag("extended")
class SpringDifferentialTest {
  private static final List<String> KEYS =
      List.of(
          "log",
          "log.db",
          "log.db.sql",
          "db.host",
          "db.pool",
          "url",
          "limits[eu.west]",
          "limits[us.east]");

  @TempDir Path repositories;

  @Test
  @Tag("gate")
  void anApplicationSeesTheSameValuesForTheFirstSeeds() throws IOException {
    assertSameValues(20);
  }

  @Test
  void anApplicationSeesTheSameValues() throws IOException {
    assertSameValues(RandomFiles.seeds());
  }

  private void assertSameValues(int seeds) throws IOException {
    for (int seed = 0; seed < seeds; seed++) {
      RandomFiles random = new RandomFiles(seed);
      Map<String, String> files = repository(random);
      List<String> profiles = random.sample(PROFILES, 0, 2);
      try (ShopNamespace shop = new ShopNamespace().enableAppNamedLayers()) {
        files.forEach(shop::put);
        Map<String, Object> merged = new HashMap<>();
        shop.effective("cart", profiles.toArray(String[]::new))
            .values()
            .forEach((key, property) -> merged.put(key, property.value()));
        assertEquals(
            observe(spring(repositories.resolve("r" + seed), files, profiles), true),
            observe(environment(merged), false),
            "seed " + seed + ", profiles " + profiles + ", files " + files);
      }
    }
  }

  private static ConfigurableEnvironment spring(
      Path root, Map<String, String> files, List<String> profiles) throws IOException {
    Files.createDirectories(root.resolve("cart"));
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(root.resolve(file.getKey()), file.getValue());
    }
    Map<String, Object> settings = new HashMap<>();
    settings.put("spring.config.name", "application,cart");
    settings.put(
        "spring.config.location", "optional:file:%1$s/;optional:file:%1$s/cart/".formatted(root));
    if (!profiles.isEmpty()) {
      settings.put("spring.profiles.active", String.join(",", profiles));
    }
    ConfigurableEnvironment environment = environment(settings);
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return environment;
  }

  /**
   * Creates an environment that, like Spring Boot's, leaves the profile properties to the loader.
   */
  private static ConfigurableEnvironment environment(Map<String, Object> properties) {
    ConfigurableEnvironment environment =
        new AbstractEnvironment() {
          @Override
          protected String doGetActiveProfilesProperty() {
            return null;
          }

          @Override
          protected String doGetDefaultProfilesProperty() {
            return null;
          }
        };
    environment.getPropertySources().addFirst(new MapPropertySource("given", properties));
    return environment;
  }

  private static Map<String, Object> observe(ConfigurableEnvironment environment, boolean resolve) {
    Map<String, Object> seen = new TreeMap<>();
    KEYS.forEach(key ->
        seen.put(
            key,
            resolve
                ? environment.getProperty(key)
                : environment.getPropertySources().get("given").getProperty(key)));
    seen.put(
        "hosts",
        Binder.get(environment).bind("hosts", Bindable.listOf(String.class)).orElse(List.of()));
    return seen;
  }

  private static Map<String, String> repository(RandomFiles random) {
    Map<String, String> files = new TreeMap<>();
    for (String base : List.of("application", "cart", "cart/application", "cart/cart", "billing")) {
      for (String profile : List.of("", "-default", "-dev", "-prod", "-eu")) {
        for (String extension : List.of(".yml", ".yaml", ".properties")) {
          if (random.oneIn(profile.isEmpty() ? 3 : 10)) {
            boolean isYaml = !extension.equals(".properties");
            List<String> documents = new ArrayList<>();
            do {
              documents.add(
                  isYaml && random.oneIn(8) ? "" : document(random, isYaml, profile.isEmpty()));
            } while (random.oneIn(2));
            files.put(base + profile + extension, random.file(isYaml, documents));
          }
        }
      }
    }
    return files;
  }

  private static String document(RandomFiles random, boolean isYaml, boolean mayActivate) {
    StringBuilder text = new StringBuilder();
    if (random.oneIn(2)) {
      String quote = isYaml ? "'" : "";
      String condition =
          expression(random, 2) + (random.oneIn(4) ? ", " + expression(random, 1) : "");
      text.append("spring.config.activate.on-profile: " + quote + condition + quote + "\n");
    } else if (mayActivate && random.oneIn(3)) {
      String key =
          random.pick(
              List.of("active", "default", "include", "group.prod", "group.eu", "group.default"));
      text.append(list(random, isYaml, "spring.profiles." + key, random.sample(PROFILES, 1, 2)));
    }
    for (String key : random.sample(KEYS, 1, 3)) {
      String value =
          key.equals("url")
              ? random.value("x://${db.host:none}/#", "${missing:${log:#}}")
              : random.value("v#", "#", "08#", "#.5");
      text.append(key + ": " + value + "\n");
    }
    if (isYaml && random.oneIn(3)) {
      text.append(
          random.value("db:\n", "db: {}\n", "db:\n  host: h#\n", "limits:\n  '[eu.west]': #\n"));
    }
    if (random.oneIn(3)) {
      text.append(list(random, isYaml, "hosts", random.sample(List.of("a", "b", "c", "d"), 0, 3)));
    }
    return text.toString();
  }

  private static String list(
      RandomFiles random, boolean isYaml, String key, List<String> elements) {
    if (random.oneIn(3)) {
      return key + ": " + String.join(",", elements) + "\n";
    }
    return isYaml
        ? key + ": " + elements + "\n"
        : IntStream.range(0, elements.size())
            .mapToObj(i -> key + "[" + i + "]=" + elements.get(i) + "\n")
            .collect(Collectors.joining());
  }

  private static String expression(RandomFiles random, int depth) {
    String not = random.oneIn(3) ? "!" : "";
    if (depth == 0 || random.oneIn(2)) {
      return not + (random.oneIn(6) ? "default" : random.pick(PROFILES));
    }
    return not
        + "("
        + expression(random, depth - 1)
        + random.pick(List.of(" & ", "|"))
        + expression(random, depth - 1)
        + ")";
  }
}
