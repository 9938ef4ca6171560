package dev.muster.protocol.rest.discovery;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Health;
import dev.muster.discovery.Selection;
import dev.muster.protocol.http.Query;
import dev.muster.selector.Selector;
import dev.muster.selector.SelectorException;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The query parameters that pick instances. */
public final class SelectionQuery {
  public static final String HEALTH = "health";
  public static final String TAG = "tag";
  public static final String WHERE = "where";
  public static final String PORT = "port";
  public static final String ZONE = "zone";
  public static final String REGION = "region";
  public static final String SPILL_BELOW = "spillBelow";
  public static final String SUBSET = "subset";
  public static final String CLIENT = "client";

  /** Those that look at one instance at a time. */
  static final Set<String> FILTERS = Set.of(HEALTH, TAG, WHERE, PORT);

  /** Those that look at all of them together. */
  static final Set<String> PREFERENCES = Set.of(ZONE, REGION, SPILL_BELOW, SUBSET, CLIENT);

  private static final int CLIENT_LENGTH_MAX = 128;

  private SelectionQuery() {}

  static Selection of(Query query) {
    return of(query, null);
  }

  /**
   * What is picked.
   *
   * @param worst the health where none is asked for; absent for all, with those that are taken out
   */
  static Selection of(Query query, @Nullable Health worst) {
    Selection.Place near = near(query);
    int subset = number(query, SUBSET, RequestLimits.PAGE_ITEMS_MAX);
    String client = query.text(CLIENT, "");
    if (client.length() > CLIENT_LENGTH_MAX || client.isEmpty() != (subset == 0)) {
      throw ServiceException.invalidParameter(
          CLIENT,
          "must be sent together with '"
              + SUBSET
              + "' and be a consumer name of 1 to "
              + CLIENT_LENGTH_MAX
              + " characters");
    }
    int spillBelow = number(query, SPILL_BELOW, RequestLimits.PAGE_ITEMS_MAX);
    if (spillBelow > 0 && near == null) {
      throw ServiceException.invalidParameter(
          SPILL_BELOW, "requires '" + ZONE + "' or '" + REGION + "'");
    }
    return new Selection(
        worst(query, worst),
        tags(query),
        where(query),
        port(query),
        near,
        spillBelow,
        subset,
        client);
  }

  private static @Nullable Health worst(Query query, @Nullable Health otherwise) {
    String health = query.text(HEALTH);
    if (health == null) {
      return otherwise;
    }
    Health worst = Health.find(health);
    if (worst == null || worst == Health.CRITICAL) {
      throw ServiceException.invalidParameter(
          HEALTH,
          "must be 'passing', or 'warning' to include instances with a warning. Omit it to list"
              + " all instances");
    }
    return worst;
  }

  private static SortedSet<String> tags(Query query) {
    String tags = query.text(TAG);
    if (tags == null) {
      return Collections.emptySortedSet();
    }
    SortedSet<String> wanted = new TreeSet<>(Arrays.asList(tags.split(",", -1)));
    if (wanted.contains("") || wanted.size() > DiscoveryLimits.TAGS_MAX) {
      throw ServiceException.invalidParameter(
          TAG,
          "must be a comma-separated list of at most "
              + DiscoveryLimits.TAGS_MAX
              + " tags, for example v2,canary");
    }
    return wanted;
  }

  private static Selector where(Query query) {
    try {
      return Selector.parse(query.text(WHERE, ""));
    } catch (SelectorException invalid) {
      throw ServiceException.invalidParameter(
          WHERE, "is not a valid selector: " + invalid.getMessage());
    }
  }

  private static @Nullable String port(Query query) {
    String port = query.text(PORT);
    if (port != null && port.isEmpty()) {
      throw ServiceException.invalidParameter(PORT, "must be a port name, for example grpc");
    }
    return port;
  }

  private static Selection.@Nullable Place near(Query query) {
    String zone = query.text(ZONE);
    String region = query.text(REGION);
    if ((zone != null && zone.isEmpty()) || (region != null && region.isEmpty())) {
      throw ServiceException.invalidParameter(zone == null ? REGION : ZONE, "must not be empty");
    }
    return zone == null && region == null ? null : new Selection.Place(zone, region);
  }

  private static int number(Query query, String name, int max) {
    return (int) query.number(name, 0, 1, max);
  }
}
