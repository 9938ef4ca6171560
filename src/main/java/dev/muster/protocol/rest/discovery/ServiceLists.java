package dev.muster.protocol.rest.discovery;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.config.ConfigLimits;
import dev.muster.config.Counts;
import dev.muster.core.Bytes;
import dev.muster.core.Node;
import dev.muster.discovery.Health;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Protection;
import dev.muster.discovery.ServiceSettings;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.config.ItemSearch;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Services in listings: with how many of their instances pass, and picked by that. */
@Singleton
public class ServiceLists {
  public static final String FAILING = "failing";
  static final Set<String> PARAMETERS =
      Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR, FAILING, ItemSearch.SEARCH);

  static final String SEARCH_DESCRIPTION = "Case-insensitive substring of the service name";
  static final String PAGES =
      "With `failing` or `search`, a page ends after scanning 10,000 services. "
          + "Follow `next` even if the page is empty.";

  private final Counts<Tally> tallies = new Counts<>(RequestLimits.COUNTED_SERVICES_MAX, Tally::of);

  /**
   * How the instances of a service do.
   *
   * @param passing those that new traffic goes to
   * @param kept those of them that are critical
   * @param drained those that somebody has taken out of traffic, alone or with their host
   */
  private record Tally(int instances, int passing, int kept, int drained) {
    static Tally of(Node service) {
      int instances = 0;
      int passing = 0;
      int kept = 0;
      int drained = 0;
      for (Node instance : InstanceKey.instances(service).values()) {
        instances++;
        drained += InstanceStatus.isOut(instance) ? 1 : 0;
        if (InstanceStatus.isServed(instance, Health.PASSING)) {
          passing++;
          kept += InstanceStatus.isKept(instance) ? 1 : 0;
        }
      }
      return new Tally(instances, passing, kept, drained);
    }
  }

  /**
   * Which services are listed.
   *
   * @param failing only those with instances that do not pass, though nobody has drained them, or
   *     are kept in spite of it, and those whose instances are all drained
   * @param inName a part of the name, whatever its case; absent for any
   */
  record Wanted(boolean failing, @Nullable String inName) {
    static Wanted of(Query query) {
      return new Wanted(query.flag(FAILING), ItemSearch.text(query, ItemSearch.SEARCH));
    }
  }

  Page page(Wanted wanted, int limit) {
    return new Page(wanted, limit);
  }

  /** A page that is being filled, by one thread. */
  final class Page {
    private final Wanted wanted;
    private final int limit;
    private final List<Object> services = new ArrayList<>();
    private int looks;
    private String last = "";

    private Page(Wanted wanted, int limit) {
      this.wanted = wanted;
      this.limit = limit;
    }

    /**
     * Takes the services of a namespace that are wanted.
     *
     * @param namespace that they are told to be of; absent where all are of one
     * @param after the service that the page begins after, by name
     * @return false if the page ends before the last one: it is full, or has looked at enough
     */
    boolean take(@Nullable String namespace, Node all, String after) {
      for (Map.Entry<String, Node> each : all.children().tailMap(after, false).entrySet()) {
        String name = each.getKey();
        Node service = each.getValue();
        if (looks++ == ConfigLimits.PAGE_LOOKED_AT_MAX) {
          return false;
        }
        if (isWanted(name, service)) {
          if (services.size() == limit) {
            return false;
          }
          services.add(describe(namespace, name, service));
        }
        last = namespace == null ? name : namespace + "/" + name;
      }
      return true;
    }

    private boolean isWanted(String name, Node service) {
      return (wanted.inName == null || ItemSearch.isIn(name, wanted.inName))
          && (!wanted.failing || isFailing(service));
    }

    /**
     * @param total how many services there are, wanted or not
     * @param more whether one was not taken
     */
    Map<String, Object> end(Cursor cursor, long total, boolean more) {
      Map<String, Object> body = new LinkedHashMap<>();
      body.put("services", services);
      body.put("total", total);
      if (more) {
        body.put("next", cursor.next(last));
      }
      return body;
    }
  }

  /** What was drained fails only where nothing is left. */
  private boolean isFailing(Node service) {
    Tally tally = tallies.of(service);
    return tally.passing - tally.kept + tally.drained < tally.instances
        || (tally.passing == 0 && tally.drained > 0)
        || Protection.stored(service) != null;
  }

  private Map<String, Object> describe(@Nullable String namespace, String name, Node service) {
    Map<String, Object> body = new LinkedHashMap<>();
    if (namespace != null) {
      body.put("namespace", namespace);
    }
    body.put("name", name);
    ServiceSettings.Summary summary = ServiceSettings.Summary.of(service);
    if (!summary.owner().isEmpty()) {
      body.put("owner", summary.owner());
    }
    if (!summary.description().isEmpty()) {
      body.put("description", summary.description());
    }
    Tally tally = tallies.of(service);
    body.put("instances", tally.instances);
    body.put("passing", tally.passing);
    if (tally.kept > 0) {
      body.put("kept", tally.kept);
    }
    if (tally.drained > 0) {
      body.put("drained", tally.drained);
    }
    Bytes protection = Protection.stored(service);
    if (protection != null) {
      body.put("protected", new RawValue(new String(protection.array(), StandardCharsets.UTF_8)));
    }
    body.put("revision", service.stat().subtreeRevision());
    return body;
  }
}
