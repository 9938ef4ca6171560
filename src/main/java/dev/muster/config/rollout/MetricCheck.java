package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import java.net.URI;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A Prometheus query whose result must stay within a limit for each application's canaries.
 *
 * @param query PromQL with placeholders such as {@code {{application}}}
 * @param max the highest result that passes
 */
public record MetricCheck(String url, String query, double max) {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{\\s*(\\w*)\\s*}}");

  /** A double-quoted string, a string in other quotes, a comment, or a placeholder outside them. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"(?:\\\\.|[^\"\\\\])*+\"|'(?:\\\\.|[^'\\\\])*+'|`[^`]*`|#.*|" + PLACEHOLDER);

  private static final String WINDOW = "window";
  private static final List<String> TEXTS =
      List.of("namespace", "application", "instances", "addresses", "ids");

  /** One canary, as a query can select it. Without a port, it stands for any at its address. */
  public record Target(String id, String address, int port) {
    private String instancePattern() {
      String host = address.contains(":") ? "[" + address + "]" : address;
      return quote(host) + ":" + (port == 0 ? "[0-9]+" : port);
    }
  }

  /**
   * Returns a check that a user has entered.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static MetricCheck parse(
      @Nullable String url, @Nullable String query, @Nullable Double max) {
    if (url == null || query == null || query.isBlank() || max == null || !Double.isFinite(max)) {
      throw new IllegalArgumentException("A metric check needs a URL, a query and a maximum.");
    }
    checkUrl(url);
    Limits.requireAtMost(
        "rollout.metric.query",
        Bytes.utf8(query).length(),
        ConfigLimits.ROLLOUT_METRIC_QUERY_BYTES_MAX,
        "bytes");

    TOKEN.matcher(query).results().map(MatchResult::group).forEach(MetricCheck::checkPlaceholders);
    return new MetricCheck(url, query, max);
  }

  /** Returns the URL of a server, or throws {@link IllegalArgumentException} if it is invalid. */
  public static String checkUrl(String url) {
    Limits.requireAtMost(
        "rollout.metric.url",
        url.length(),
        ConfigLimits.ROLLOUT_METRIC_URL_CHARS_MAX,
        "characters");
    if (!url.matches("(?i)https?://[^?#@]+") || URI.create(url).getHost() == null) {
      throw new IllegalArgumentException(
          "The URL must be like http://prometheus:9090, without a user, a password or a query.");
    }
    return url;
  }

  /** Clients choose their names, so a text may appear only where {@link #escape} protects it. */
  private static void checkPlaceholders(String token) {
    Matcher placeholder = PLACEHOLDER.matcher(token);
    while (placeholder.find()) {
      String name = placeholder.group(1);
      if (!name.equals(WINDOW) && !TEXTS.contains(name)) {
        throw new IllegalArgumentException(
            "The placeholder %s is unknown. Use one of %s and %s."
                .formatted(placeholder.group(), String.join(", ", TEXTS), WINDOW));
      }
      if (!name.equals(WINDOW) && !token.startsWith("\"")) {
        throw new IllegalArgumentException(
            "The placeholder %s must be inside double quotes.".formatted(placeholder.group()));
      }
    }
  }

  /**
   * Returns the query for an application's canaries. Lists become regular expressions.
   *
   * @param windowMillis how long all of the canaries have run the change
   */
  public String fill(
      String namespace, String application, List<Target> canaries, long windowMillis) {
    return PLACEHOLDER
        .matcher(query)
        .replaceAll(placeholder -> {
          String value =
              switch (placeholder.group(1)) {
                case "namespace" -> namespace;
                case "application" -> application;
                case "instances" -> anyOf(canaries, Target::instancePattern);
                case "addresses" -> anyOf(canaries, each -> quote(each.address));
                case "ids" -> anyOf(canaries, each -> quote(each.id));
                default -> Math.max(1, windowMillis / 1_000) + "s";
              };
          return Matcher.quoteReplacement(escape(value));
        });
  }

  private static String anyOf(List<Target> canaries, Function<Target, String> pattern) {
    return canaries.stream().map(pattern).distinct().collect(Collectors.joining("|", "(?:", ")"));
  }

  /** Returns a regular expression that matches only the text. */
  private static String quote(String text) {
    return text.replaceAll("[\\\\.+*?()|\\[\\]{}^$]", "\\\\$0");
  }

  /** Escapes a text for a double-quoted string. */
  private static String escape(String text) {
    return text.replaceAll("[\\\\\"]", "\\\\$0").replace("\n", "\\n");
  }
}
