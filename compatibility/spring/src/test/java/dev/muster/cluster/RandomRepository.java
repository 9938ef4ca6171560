package dev.muster.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Generates, from a seed, a repository that Config Server accepts, changes to it, and the
 * applications and profiles to request.
 */
final class RandomRepository {
  private static final List<String> FOLDERS =
      List.of(
          "",
          "",
          "",
          "",
          "cart/",
          "teams/",
          "teams/a/",
          "teams/a/live/",
          "teams/a-b/",
          "env/prod/",
          "env/eu/",
          "on_random_1/",
          "unlisted/",
          "shared/");
  private static final List<String> NAMES = List.of("application", "cart", "cart", "db");
  private static final List<String> SUFFIXES =
      List.of("", "", "", "-prod", "-eu", "-default", "-base");
  private static final List<String> EXTENSIONS =
      List.of("yml", "yml", "yaml", "properties", "json");
  private static final List<String> CONDITIONS =
      List.of("prod", "!prod", "default", "eu,base", "prod & !eu", "!default");
  private static final List<String> IMPORTS =
      List.of(
          "db.yml",
          "optional:db.properties",
          "shared/db.yml",
          "shared/",
          "db.yaml,cart.properties",
          "${shop.absent:db}.yml",
          "optional:../db.yml",
          "absent.yml",
          "optional:teams/*/");
  private static final List<String> YAML_VALUES =
      List.of(
          "off",
          "on",
          "Yes",
          "true",
          "'off'",
          "10_000",
          "010",
          "0x1F",
          "0o17",
          "1.10",
          ".5",
          "1e3",
          "12:30",
          "2024-01-31",
          "~",
          "''",
          "9000000000",
          "Grüße",
          "!!str 1.10",
          "a b",
          "${shop.region}",
          "${shop.absent:7}",
          "x-${shop.absent}");

  /** ASCII only: Config Server garbles UTF-8 in a properties file, and Muster does not. */
  private static final List<String> PROPERTIES_VALUES =
      List.of(
          "off", "010", "", "a b ", "\\u4e0a", "\\u00fc", "a\\\n  b", "${shop.region}", "a:b=c");

  private final Random random;
  private final List<String> encrypted;
  private final Map<String, String> files = new TreeMap<>();
  private int serial;

  /** Generates the initial files. {@code encrypted} supplies the {@code {cipher}} values. */
  RandomRepository(long seed, List<String> encrypted) {
    this.random = new Random(seed);
    this.encrypted = encrypted;
    files.put(
        "application.yml",
        pick(List.of("", "", "", "spring.profiles.include: base\n", "spring.profiles.active: eu\n"))
            + "spring.profiles.group.live: prod,eu\n"
            + content("yml"));
    for (int i = 0; i < 24; i++) {
      addFile();
    }
  }

  Map<String, String> files() {
    return files;
  }

  /** Deletes, replaces and adds some files. */
  void change() {
    for (int i = 0; i < 4; i++) {
      files.remove(pick(List.copyOf(files.keySet())));
      addFile();
    }
  }

  String application() {
    return pick(List.of("cart", "cart", "cart", "db,cart", "other", "application"));
  }

  String profiles() {
    return pick(
        List.of("default", "prod", "prod", "eu", "prod,eu", "eu,prod", "live", "base,prod"));
  }

  private void addFile() {
    String folder = pick(FOLDERS);
    String suffix = pick(SUFFIXES);
    String extension = pick(EXTENSIONS);
    files.put(folder + pick(NAMES) + suffix + "." + extension, content(extension));
    if (random.nextInt(4) == 0) {
      files.put(folder + "note" + suffix + ".txt", ++serial + " ${shop.a:none} \\${shop.a}");
    }
  }

  private String content(String extension) {
    if (extension.equals("json")) {
      return "{\"shop\": {\"a\": " + ++serial + "}}";
    }
    boolean yaml = !extension.equals("properties");
    List<String> documents = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      List<String> lines = yaml ? yamlLines() : propertiesLines();
      String format = yaml ? "%s: '%s'" : "%s=%s";
      lines.add(format.formatted("shop.a", "v" + ++serial));
      if (random.nextInt(8) == 0) {
        lines.add(format.formatted("shop.password", "{cipher}" + pick(encrypted)));
      }
      if (random.nextInt(5) == 0) {
        lines.add(format.formatted("spring.config.import", pick(IMPORTS)));
      }
      if (!documents.isEmpty() && random.nextInt(4) > 0) {
        lines.add(format.formatted("spring.config.activate.on-profile", pick(CONDITIONS)));
      }
      documents.add(String.join("\n", lines) + "\n");
    }
    return String.join(yaml ? "---\n" : "#---\n", documents);
  }

  private List<String> yamlLines() {
    return some(
        "shop.b: " + pick(YAML_VALUES),
        "shop.c: " + pick(YAML_VALUES),
        "shop.hosts: " + pick(List.of("[a, b, c]", "[d]", "[{name: e, up: on}]")),
        "shop.empty: " + pick(List.of("[]", "{}", "")),
        "shop.codes: {x: 1, no: 2, 1.5: 3, '[a.b]': 4}",
        "base: &base {x: 1, z: 2}\nmore: {<<: *base, z: " + ++serial + "}",
        "'%prod.d': " + ++serial);
  }

  private List<String> propertiesLines() {
    return some(
        "shop.b=" + pick(PROPERTIES_VALUES),
        "shop.b : " + pick(PROPERTIES_VALUES),
        "shop.c " + pick(PROPERTIES_VALUES),
        "shop.hosts[]=" + pick(List.of("a, b", "c\\,d,e,", "f")),
        "%prod.d=" + ++serial);
  }

  private List<String> some(String... lines) {
    List<String> shuffled = new ArrayList<>(List.of(lines));
    Collections.shuffle(shuffled, random);
    return new ArrayList<>(shuffled.subList(0, random.nextInt(4)));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
