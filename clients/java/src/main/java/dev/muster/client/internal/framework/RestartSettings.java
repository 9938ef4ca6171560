package dev.muster.client.internal.framework;

import dev.muster.client.RestartOptions;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the {@code muster.restart*} settings, which are the same in every framework. */
public final class RestartSettings {
  public static final String RESTART = "muster.restart";

  private static final Pattern DURATION = Pattern.compile("(\\d{1,6})(ms|s|m)");

  private final Function<String, Optional<String>> deployment;

  private RestartSettings(Function<String, Optional<String>> deployment) {
    this.deployment = deployment;
  }

  /**
   * Returns the options if the process has opted in.
   *
   * @param deployment looks a key up in sources that do not include Muster's content
   * @throws IllegalArgumentException if a value is invalid
   */
  public static Optional<RestartOptions> read(Function<String, Optional<String>> deployment) {
    RestartSettings settings = new RestartSettings(deployment);
    RestartOptions options =
        new RestartOptions(
            settings.isOn("muster.restart-single", "true", "false"),
            settings.duration("muster.restart-delay", RestartOptions.DEFAULT.delay()),
            settings.duration("muster.restart-timeout", RestartOptions.DEFAULT.timeout()));
    return settings.isOn(RESTART, "exit", "never") ? Optional.of(options) : Optional.empty();
  }

  /**
   * Returns how long a start keeps trying the servers before it uses the cache. A process that has
   * opted in may have been restarted for content that its cache lacks, so it waits for most of its
   * start timeout.
   */
  public static Duration cacheDelay(boolean hasOptedIn, Duration startTimeout) {
    return hasOptedIn ? startTimeout.multipliedBy(3).dividedBy(4) : Duration.ZERO;
  }

  private boolean isOn(String key, String on, String off) {
    String text = get(key).orElse(off);
    if (!text.equals(on) && !text.equals(off)) {
      throw invalid(key, on + " or " + off);
    }
    return text.equals(on);
  }

  /** Requires a unit, because Spring and Quarkus disagree about what a plain number means. */
  private Duration duration(String key, Duration defaultValue) {
    Matcher parts = DURATION.matcher(get(key).orElse(defaultValue.toMillis() + "ms"));
    if (!parts.matches()) {
      throw invalid(key, "a duration such as 500ms, 35s or 2m");
    }
    long amount = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "ms" -> Duration.ofMillis(amount);
      case "s" -> Duration.ofSeconds(amount);
      default -> Duration.ofMinutes(amount);
    };
  }

  private Optional<String> get(String key) {
    return deployment
        .apply(key)
        .map(text -> text.strip().toLowerCase(Locale.ROOT))
        .filter(text -> !text.isEmpty());
  }

  private IllegalArgumentException invalid(String key, String expected) {
    return new IllegalArgumentException(
        key + " must be " + expected + ", not '" + get(key).orElse("") + "'");
  }
}
