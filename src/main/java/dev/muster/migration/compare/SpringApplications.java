package dev.muster.migration.compare;

import dev.muster.migration.compare.MusterNamespace.Item;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives applications and profiles from files, because Config Server cannot list them. */
final class SpringApplications {
  /** The name of the files that every application gets. */
  static final String SHARED = "application";

  /** The item that lists the folders and patterns of a namespace's Git repositories. */
  static final String LAYOUT = ".muster-repositories";

  private static final Pattern EXTENSION = Pattern.compile("\\.(ya?ml|properties)$");
  private static final String VALUE =
      "(?:\\[\\d+])?[\"']?[ \\t]*[:=]([^#\\n]*+(?:\\s+- [^#\\n]*)*+)";
  private static final Pattern ON_PROFILE =
      Pattern.compile("(?im)(?:\\bon-?profile|^(?:spring\\.|[ ]{1,8})profiles)" + VALUE);
  private static final Pattern ON_PLATFORM = Pattern.compile("(?i)on-?cloud-?platform" + VALUE);
  private static final Pattern NAME = Pattern.compile("(?U)\\w[\\w.-]*");

  private SpringApplications() {}

  static boolean isPropertySource(Item item) {
    return EXTENSION.matcher(item.name()).find();
  }

  /** Returns each application's profiles. A profile with commas activates several at once. */
  static Map<String, Set<String>> profiles(
      List<Item> items, Collection<String> extraApps, Collection<String> extraProfiles) {
    List<Item> files = items.stream().filter(SpringApplications::isPropertySource).toList();
    Set<String> shared = new TreeSet<>(extraProfiles);
    shared.add(SpringClient.DEFAULT);
    Map<String, Set<String>> apps = new TreeMap<>(Map.of(SHARED, shared));
    extraApps.forEach(app -> apps.putIfAbsent(app, new TreeSet<>()));
    Set<String> known = new TreeSet<>(apps.keySet());
    for (Item file : files) {
      String stem = stem(file);
      known.add(stem);
      known.add(folder(file));
      apps.putIfAbsent(stem.matches(SHARED + "(-.*)?") ? folder(file) : SHARED, new TreeSet<>());
      if (stem.startsWith(SHARED + "-")) {
        shared.add(stem.substring(SHARED.length() + 1));
      }
    }
    for (Item file : files) {
      // "a-b-c" can be profile "b-c" of "a", profile "c" of "a-b", or an application.
      String stem = stem(file);
      Set<String> owners = new TreeSet<>();
      for (int dash = stem.indexOf('-', 1); dash > 0; dash = stem.indexOf('-', dash + 1)) {
        String app = stem.substring(0, dash);
        String profile = stem.substring(dash + 1);
        if (!profile.isEmpty() && (known.contains(app) || shared.contains(profile))) {
          owners.add(app);
          apps.computeIfAbsent(app, name -> new TreeSet<>()).add(profile);
        }
      }
      for (String app : owners.isEmpty() ? Set.of(stem) : owners) {
        apps.computeIfAbsent(app, name -> new TreeSet<>()).addAll(documentProfiles(file));
      }
    }
    apps.remove("");
    apps.values().forEach(profiles -> profiles.addAll(List.copyOf(shared)));
    return apps;
  }

  /**
   * Returns a client for each pattern of the namespace's Git repositories, by the repository's
   * folder. A client is an application and its profiles, separated by a slash.
   */
  static Map<String, List<String>> patternClients(List<Item> items) {
    Map<String, List<String>> clients = new TreeMap<>();
    items.stream()
        .filter(item -> item.name().equals(LAYOUT))
        .flatMap(item -> item.content().lines())
        .map(line -> List.of(line.split(" ", -1)))
        .forEach(words ->
            clients.put(
                words.get(0),
                words.stream()
                    .skip(1)
                    .map(pattern -> pattern.contains("/") ? pattern : pattern + "/default")
                    .map(pattern -> pattern.replace("*", "x"))
                    .toList()));
    return clients;
  }

  static Set<String> platforms(List<Item> items) {
    return Stream.concat(
            Stream.of(SpringClient.NO_PLATFORM),
            items.stream()
                .filter(SpringApplications::isPropertySource)
                .flatMap(item -> ON_PLATFORM.matcher(item.content()).results())
                .flatMap(match -> names(match.group(1))))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the name of the item's folder, which the search path {@code {application}} selects. */
  static String folder(Item item) {
    List<String> segments = item.segments();
    return segments.size() == (item.repository().isEmpty() ? 1 : 2)
        ? SHARED
        : segments.get(segments.size() - 2);
  }

  private static String stem(Item file) {
    return EXTENSION.matcher(file.file()).replaceFirst("");
  }

  private static Set<String> documentProfiles(Item file) {
    Set<String> profiles = new TreeSet<>();
    ON_PROFILE
        .matcher(file.content())
        .results()
        .flatMap(match -> Stream.of(match.group(1).split("[,\\n]", -1)))
        .forEach(expression -> {
          names(expression).forEach(profiles::add);
          if (expression.contains("&")) {
            String required = expression.replaceAll("!\\s*(\\([^)]*\\)|[^\\s&|)]+)", "");
            profiles.add(names(required).collect(Collectors.joining(",")));
          }
        });
    profiles.remove("");
    return profiles;
  }

  private static Stream<String> names(String text) {
    return NAME.matcher(text).results().map(MatchResult::group);
  }
}
