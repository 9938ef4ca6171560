package dev.muster.config.rollout;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.ConfigLimits;
import dev.muster.store.core.Limits;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * What a rollout asks of its canaries, apart from their reports and their health. Immutable.
 *
 * @param publishesUntried whether to go on without the applications that do not use the canary yet
 * @param bakeMillis how long after its publication a change is rolled back if it fails; 0 for the
 *     namespace's
 * @param skipsBake whether there is no bake time, even if the namespace has one
 * @param skipsRetest whether the first failure counts, without a {@link Retest}
 * @param ignoresRequests whether the requests that processes serve have no say
 */
public record RolloutChecks(
    boolean publishesUntried,
    @Nullable MetricCheck metric,
    long bakeMillis,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean skipsBake,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean skipsRetest,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ignoresRequests) {
  public static final RolloutChecks NONE = new RolloutChecks(false, null, 0);

  private static final String UNTRIED = "untried";
  private static final String METRIC_URL = "metric-url";
  private static final String METRIC_QUERY = "metric-query";
  private static final String METRIC_MAX = "metric-max";
  private static final String BAKE = "bake";
  private static final String RETEST = "retest";
  private static final String REQUESTS = "requests";

  public RolloutChecks {
    Limits.requireBetween(
        "rollout.bake", bakeMillis, 0, ConfigLimits.ROLLOUT_BAKE_MILLIS_MAX, "ms");
  }

  public RolloutChecks(boolean publishesUntried, @Nullable MetricCheck metric, long bakeMillis) {
    this(publishesUntried, metric, bakeMillis, false, false, false);
  }

  /** Returns these checks with {@code bake=0s}. */
  public RolloutChecks withoutBake() {
    return of(addTo(TreePMap.empty()).plus(BAKE, "0"));
  }

  /** Returns the setting {@code retest}, or null for its default. */
  public @Nullable Boolean retest() {
    return skipsRetest ? false : null;
  }

  /**
   * Parses the setting {@code untried}, and returns whether it is {@code publish}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static boolean parseUntried(String text) {
    if (!text.equals("publish") && !text.equals("wait")) {
      throw new IllegalArgumentException("Use 'wait' or 'publish'.");
    }
    return text.equals("publish");
  }

  /**
   * Parses the setting {@code requests}, and returns whether it is {@code ignore}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static boolean parseRequests(String text) {
    if (!text.equals("judge") && !text.equals("ignore")) {
      throw new IllegalArgumentException("Use 'judge' or 'ignore'.");
    }
    return text.equals("ignore");
  }

  /** Returns the setting {@code requests}, or null for its default. */
  public @Nullable String requests() {
    return ignoresRequests ? "ignore" : null;
  }

  public RolloutChecks ignoringRequests() {
    return new RolloutChecks(publishesUntried, metric, bakeMillis, skipsBake, skipsRetest, true);
  }

  /** Returns the setting {@code untried}, or null for its default. */
  public @Nullable String untried() {
    return publishesUntried ? "publish" : null;
  }

  /** Returns the bake time as users write it, or null if there is none. */
  public @Nullable String bake() {
    if (skipsBake) {
      return "0s";
    }
    return bakeMillis == 0 ? null : RolloutSteps.formatDuration(bakeMillis);
  }

  static RolloutChecks of(PSortedMap<String, String> attributes) {
    String url = attributes.get(METRIC_URL);
    return new RolloutChecks(
        attributes.containsKey(UNTRIED),
        url == null
            ? null
            : new MetricCheck(
                url,
                attributes.getOrDefault(METRIC_QUERY, ""),
                Double.parseDouble(attributes.getOrDefault(METRIC_MAX, "0"))),
        Long.parseLong(attributes.getOrDefault(BAKE, "0")),
        "0".equals(attributes.get(BAKE)),
        attributes.containsKey(RETEST),
        attributes.containsKey(REQUESTS));
  }

  PSortedMap<String, String> addTo(PSortedMap<String, String> attributes) {
    PSortedMap<String, String> all =
        publishesUntried ? attributes.plus(UNTRIED, "publish") : attributes;
    if (metric != null) {
      all =
          all.plus(METRIC_URL, metric.url())
              .plus(METRIC_QUERY, metric.query())
              .plus(METRIC_MAX, Double.toString(metric.max()));
    }
    all = skipsRetest ? all.plus(RETEST, "false") : all;
    all = ignoresRequests ? all.plus(REQUESTS, "ignore") : all;
    return bake() == null ? all : all.plus(BAKE, Long.toString(bakeMillis));
  }
}
