package dev.muster.quarkus.config;

import dev.muster.client.EffectiveQuery;
import dev.muster.client.RestartOptions;
import dev.muster.client.internal.framework.RestartSettings;
import dev.muster.quarkus.Connection;
import dev.muster.quarkus.internal.DevServicesSettings;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigValue;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * The {@code muster.*} settings of the config source.
 *
 * @param extensions empty to use all that the server supports
 * @param isOptional whether the application may start without configuration from Muster
 */
record Settings(
    Connection connection,
    Optional<String> app,
    List<String> items,
    Optional<List<String>> extensions,
    int ordinal,
    boolean isOptional,
    boolean countsRequests,
    Optional<RestartOptions> restarts,
    Duration startTimeout) {
  static final String APP = "muster.app";
  static final String ITEMS = "muster.items";
  static final String EXTENSIONS = "muster.extensions";
  static final String ORDINAL = "muster.ordinal";
  static final String OPTIONAL = "muster.optional";
  static final String COUNT_REQUESTS = "muster.count-requests";
  static final String START_TIMEOUT = "muster.start-timeout-millis";

  /** Above every application.properties and application.yaml, below .env and the environment. */
  static final int ORDINAL_DEFAULT = 275;

  static final long START_TIMEOUT_MILLIS_DEFAULT = 10_000;
  static final long START_TIMEOUT_MILLIS_MAX = 10 * 60_000;

  /**
   * Reads the settings; empty if neither an application nor items are named.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  static Optional<Settings> of(Function<String, Optional<String>> configured) {
    Function<String, Optional<String>> setting = DevServicesSettings.over(configured);
    Optional<String> app = setting.apply(APP).map(Settings::trimmed);
    List<String> items = setting.apply(ITEMS).map(Settings::list).orElse(List.of());
    Optional<RestartOptions> restarts = RestartSettings.read(setting);
    if (restarts.isPresent() && app.isEmpty() && !items.isEmpty()) {
      throw new IllegalArgumentException(RestartSettings.RESTART + " requires " + APP);
    }
    if (app.isEmpty() && items.isEmpty()) {
      return Optional.empty();
    }
    Connection connection =
        Connection.of(configured)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    (app.isPresent() ? APP : ITEMS)
                        + " requires "
                        + Connection.URL
                        + ", for example "
                        + Connection.URL
                        + "=http://10.0.0.1:8080"));
    return Optional.of(
        new Settings(
            connection,
            app,
            items,
            setting.apply(EXTENSIONS).map(Settings::list),
            ordinal(setting),
            flag(setting, OPTIONAL, false),
            flag(setting, COUNT_REQUESTS, true),
            restarts,
            Duration.ofMillis(
                number(
                    setting,
                    START_TIMEOUT,
                    START_TIMEOUT_MILLIS_DEFAULT,
                    1,
                    START_TIMEOUT_MILLIS_MAX))));
  }

  /** Reads the settings from the other sources of a config that is being built. */
  static Optional<Settings> from(ConfigSourceContext context) {
    return of(lookup(context));
  }

  /** Returns a lookup in those sources, for which a blank value is not set. */
  static Function<String, Optional<String>> lookup(ConfigSourceContext context) {
    return key ->
        Optional.ofNullable(context.getValue(key))
            .map(ConfigValue::getValue)
            .filter(value -> !value.isBlank());
  }

  static int ordinal(Function<String, Optional<String>> setting) {
    return (int) number(setting, ORDINAL, ORDINAL_DEFAULT, Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  /** Returns a warning if there is a URL, but no application or item is set, not even as empty. */
  static Optional<String> missingApp(Function<String, Optional<String>> configured) {
    Function<String, Optional<String>> setting = DevServicesSettings.over(configured);
    if (setting.apply(Connection.URL).orElse("").isBlank()
        || setting.apply(APP).isPresent()
        || setting.apply(ITEMS).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        "This application loads no configuration from Muster. Set muster.app=%s to load it, or muster.app= to turn off this warning."
            .formatted(setting.apply("quarkus.application.name").orElse("NAME")));
  }

  Duration cacheDelay() {
    return RestartSettings.cacheDelay(restarts.isPresent(), startTimeout);
  }

  EffectiveQuery query(List<String> profiles) {
    List<String> requested =
        items.stream().map(item -> isOptional && !item.endsWith("?") ? item + "?" : item).toList();
    if (app.isEmpty()) {
      return EffectiveQuery.ofItems(requested).withProfiles(profiles);
    }
    EffectiveQuery query =
        EffectiveQuery.ofApp(app.get()).withItems(requested).withProfiles(profiles);
    return extensions.map(query::withExtensions).orElse(query);
  }

  private static String trimmed(String app) {
    return app.strip().replaceAll("^/+|/+$", "");
  }

  private static List<String> list(String text) {
    return Arrays.stream(text.split(",", -1))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }

  private static long number(
      Function<String, Optional<String>> setting,
      String key,
      long defaultValue,
      long min,
      long max) {
    Optional<String> text = setting.apply(key).map(String::strip);
    try {
      long value = text.map(Long::parseLong).orElse(defaultValue);
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException notANumber) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        key + " must be a number from " + min + " to " + max + ", not '" + text.orElse("") + "'");
  }

  private static boolean flag(
      Function<String, Optional<String>> setting, String key, boolean defaultValue) {
    String text = setting.apply(key).orElse(Boolean.toString(defaultValue));
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true" -> true;
      case "false" -> false;
      default ->
          throw new IllegalArgumentException(key + " must be true or false, not '" + text + "'");
    };
  }
}
