package dev.muster.client;

import dev.muster.client.internal.transport.ApiPaths;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A filter and order for the instances of a service. The servers validate and apply it, and do not
 * notify watches of changes to other instances. Immutable.
 *
 * <pre>{@code
 * Selection.passing().withTags("v2").where("!tag.canary").near("eu-1a", "eu-1").spillBelow(3)
 * }</pre>
 */
public final class Selection {
  private static final Selection ALL = new Selection(Map.of());
  private static final Selection PASSING = ALL.with("health", "passing");

  private final Map<String, String> parameters;

  private Selection(Map<String, String> parameters) {
    this.parameters = parameters;
  }

  /** Selects the instances that should get new traffic, sorted by id. */
  public static Selection passing() {
    return PASSING;
  }

  /** Selects the passing instances and those with a warning. */
  public static Selection passingOrWarning() {
    return ALL.with("health", "warning");
  }

  /** Selects all instances, including those that are critical, draining or in maintenance. */
  public static Selection all() {
    return ALL;
  }

  /** Requires all of these tags. */
  public Selection withTags(String... tags) {
    return with("tag", String.join(",", List.of(tags)));
  }

  /**
   * Requires a match with a selector, such as {@code version in (2.0, 2.1), !tag.canary}. See
   * docs/guides/service-discovery.md.
   */
  public Selection where(String selector) {
    return with("where", selector);
  }

  /** Requires a port with this name. */
  public Selection withPort(String name) {
    return with("port", name);
  }

  /**
   * Sorts by proximity: the consumer's zone first, then its region, then the rest.
   *
   * @param zone the consumer's zone, or empty if unknown
   * @param region the consumer's region, or empty if unknown
   */
  public Selection near(String zone, String region) {
    return with("zone", zone).with("region", region);
  }

  /** Omits farther instances unless there are fewer than {@code count} nearer ones. */
  public Selection spillBelow(int count) {
    return with("spillBelow", Integer.toString(count));
  }

  /**
   * Limits the result to a stable subset for this consumer. Subsets spread consumers evenly.
   *
   * @param consumer the consumer's name, ideally stable across restarts
   */
  public Selection subset(int count, String consumer) {
    return with("subset", Integer.toString(count)).with("client", consumer);
  }

  private Selection with(String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(parameters);
    if (value.isEmpty()) {
      more.remove(name);
    } else {
      more.put(name, value);
    }
    return new Selection(more);
  }

  /** Returns the query string. It is never empty, so callers can append {@code &}. */
  String query() {
    StringBuilder query = new StringBuilder();
    parameters.forEach((name, value) ->
        query.append(name).append('=').append(ApiPaths.encode(value, "")).append('&'));
    return query.append("limit=").append(Limits.INSTANCE_PAGE_SIZE).toString();
  }

  @Override
  public String toString() {
    return parameters.isEmpty() ? "all" : parameters.toString();
  }
}
