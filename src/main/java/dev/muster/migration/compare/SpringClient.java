package dev.muster.migration.compare;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Computes the properties of a Spring Boot application whose {@code application.yml} imports {@code
 * configserver:}. It follows Spring's {@code ConfigServerConfigDataLoader} and {@code
 * ConfigDataEnvironment}, and shares no code with the adapter that it checks.
 *
 * @param requested the value of {@code spring.profiles.active}, or {@code default} for none
 * @param platform the cloud platform, or {@code none}
 */
record SpringClient(String requested, String platform) {
  static final String DEFAULT = "default";
  static final String NO_PLATFORM = "none";

  private static final String ACTIVATE = "spring.config.activate.";
  private static final Pattern TOKEN = Pattern.compile("[()&|!]|[^()&|!\\s]+");
  private static final Pattern INDEX = Pattern.compile("\\[\\d+].*");

  /** A property source. */
  record Source(String name, Map<String, JsonNode> values) {
    static Source parse(JsonNode json) {
      Map<String, JsonNode> values = new LinkedHashMap<>();
      for (var property : json.path("source").properties()) {
        JsonNode value = property.getValue();
        value = value.has("origin") && value.has("value") ? value.path("value") : value;
        if (!value.isNull()) {
          values.put(property.getKey(), value);
        }
      }
      return new Source(json.path("name").asText(), values);
    }

    /** Binds a YAML list or a comma-separated value. */
    List<String> list(String key) {
      String wanted = relaxedName(key);
      return values.entrySet().stream()
          .filter(each -> each.getKey().regionMatches(true, 0, "spring.", 0, 7))
          .filter(each -> bindingName(each.getKey()).equals(wanted))
          .flatMap(each -> split(each.getValue().asText()))
          .toList();
    }
  }

  /**
   * A property's winning value.
   *
   * @param shadowed whether binding skips it, because a higher source has the same list or another
   *     spelling of the key
   */
  record Property(JsonNode value, String source, boolean shadowed) {}

  /** Returns the properties, given a function that fetches the sources for a list of profiles. */
  Map<String, Property> load(Function<String, List<Source>> fetch) {
    // The client fetches before it knows its profiles, and keeps that response.
    List<Source> initial = fetch.apply(DEFAULT);
    List<String> profiles = profiles(initial);
    List<Source> sources = new ArrayList<>();
    if (!profiles.equals(List.of(DEFAULT))) {
      sources.addAll(fetch.apply(String.join(",", profiles)));
    }
    sources.sort(Comparator.comparing(source -> !isProfileSpecific(source, profiles)));
    sources.addAll(initial);
    Map<String, Source> byName = new LinkedHashMap<>();
    for (Source source : sources) {
      if (isActive(source, profiles)) {
        byName.remove(source.name); // The lower of two sources with one name replaces the higher.
        byName.put(source.name, source);
      }
    }
    Map<String, Property> properties = new TreeMap<>();
    Set<String> bound = new HashSet<>();
    for (Source source : byName.values()) {
      source.values.forEach((key, value) ->
          properties.putIfAbsent(
              key, new Property(value, source.name, bound.contains(bindingName(key)))));
      source.values.keySet().forEach(key -> bound.add(bindingName(key)));
    }
    properties.keySet().removeIf(key -> key.startsWith(ACTIVATE));
    return properties;
  }

  private List<String> profiles(List<Source> initial) {
    List<Source> sources =
        initial.stream()
            .filter(source -> source.list(ACTIVATE + "on-profile").isEmpty())
            .filter(source -> isActive(source, List.of()) && !isProfileSpecific(source, List.of()))
            .toList();
    List<String> active = new ArrayList<>();
    sources.forEach(source -> active.addAll(source.list("spring.profiles.include")));
    active.addAll(
        requested.equals(DEFAULT)
            ? first(sources, "spring.profiles.active")
            : split(requested).toList());
    if (active.isEmpty()) {
      active.addAll(first(sources, "spring.profiles.default"));
    }
    Deque<String> pending = new ArrayDeque<>(active.isEmpty() ? List.of(DEFAULT) : active);
    Set<String> expanded = new LinkedHashSet<>();
    while (!pending.isEmpty()) {
      String profile = pending.pop();
      if (expanded.add(profile)) {
        new ArrayDeque<>(first(sources, "spring.profiles.group." + profile))
            .descendingIterator()
            .forEachRemaining(pending::push);
      }
    }
    return List.copyOf(expanded);
  }

  private static List<String> first(List<Source> sources, String key) {
    return sources.stream()
        .map(source -> source.list(key))
        .filter(list -> !list.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** Returns whether the source's name marks it as profile-specific, so it takes precedence. */
  private static boolean isProfileSpecific(Source source, List<String> profiles) {
    return source.name.equals("overrides")
        || profiles.stream()
            .filter(profile -> !profile.equals(DEFAULT))
            .anyMatch(profile -> source.name.matches(".*[-,]" + Pattern.quote(profile) + "\\b.*"));
  }

  private boolean isActive(Source source, List<String> profiles) {
    List<String> expressions = source.list(ACTIVATE + "on-profile");
    return source.list(ACTIVATE + "on-cloud-platform").stream()
            .allMatch(each -> relaxedName(each).equals(relaxedName(platform)))
        && (expressions.isEmpty()
            || expressions.stream()
                .map(each -> TOKEN.matcher(each).results().map(MatchResult::group).toList())
                .anyMatch(tokens -> expression(new ArrayDeque<>(tokens), profiles)));
  }

  /** Evaluates tokens up to the closing parenthesis. Spring forbids mixing operators in them. */
  private static boolean expression(Deque<String> tokens, List<String> profiles) {
    boolean result = operand(tokens, profiles);
    for (String next = tokens.poll(); next != null && !next.equals(")"); next = tokens.poll()) {
      boolean right = operand(tokens, profiles);
      result = next.equals("&") ? result && right : result || right;
    }
    return result;
  }

  private static boolean operand(Deque<String> tokens, List<String> profiles) {
    String token = tokens.isEmpty() ? "" : tokens.pop();
    return switch (token) {
      case "!" -> !operand(tokens, profiles);
      case "(" -> expression(tokens, profiles);
      default -> profiles.contains(token);
    };
  }

  private static Stream<String> split(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).filter(each -> !each.isEmpty());
  }

  /** Returns the name that Spring binds. For a list element, that is the name of the list. */
  private static String bindingName(String key) {
    return relaxedName(INDEX.matcher(key).replaceFirst(""));
  }

  private static String relaxedName(String key) {
    return key.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
  }
}
