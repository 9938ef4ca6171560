package dev.muster.service.discovery;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.muster.config.ConfigLimits;
import dev.muster.discovery.catalog.Weights;
import dev.muster.discovery.history.ServiceRecord;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.Visibility;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** All services, those of one namespace, or a single service, at one revision. */
public final class ServiceSet extends CatalogView {
  /** Bounds the search for removed instances. */
  private static final int SEARCHED_REVISIONS_MAX = 20_000;

  private final Path path;
  private final LongFunction<List<Event>> history;
  private final Visibility visibility;

  ServiceSet(State state, Path path, LongFunction<List<Event>> history, Visibility visibility) {
    super(state, state.tree().find(path));
    this.history = history;
    this.path = path;
    this.visibility = visibility;
  }

  @Override
  public boolean isCallerSpecific() {
    return visibility.isFiltered();
  }

  /** An instance as it was when it was removed. */
  public record RemovedInstance(String service, InstanceView view) {}

  /**
   * Returns the instances that were removed after a revision, newest first, as far as this node's
   * history of changes reaches.
   *
   * @param sinceMillis a removal has no time of its own, so the search ends at an older write
   */
  public List<RemovedInstance> removedAfter(long revision, long sinceMillis) {
    List<RemovedInstance> removed = new ArrayList<>();
    for (long at = version();
        at > Math.max(revision, Math.max(0, version() - SEARCHED_REVISIONS_MAX));
        at--) {
      for (Event event : history.apply(at)) {
        if (event.type() == Event.Type.CREATED
            && event.node().stat().createdMillis() < sinceMillis) {
          return removed;
        }
        Path changed = event.path();
        if (event.type() == Event.Type.DELETED
            && InstanceKey.isInstance(changed)
            && changed.isAtOrUnder(path)
            && !changed.parent().name().equals(AgentOptions.NODES_SERVICE)) {
          removed.add(
              new RemovedInstance(
                  changed.parent().name(),
                  InstanceView.listed(null, Weights.DEFAULT, changed.name(), event.node())));
        }
      }
    }
    return removed;
  }

  /** Filters a list of services. {@code search} is a case-insensitive substring of the name. */
  public record ServiceFilter(boolean failing, @Nullable String search) {
    public ServiceFilter {
      if (search != null
          && (search.isEmpty() || search.length() > RequestLimits.SEARCH_CHARS_MAX)) {
        throw MusterException.invalidParameter(
            "search", "must be 1 to " + RequestLimits.SEARCH_CHARS_MAX + " characters");
      }
      search = search == null ? null : search.toLowerCase(Locale.ROOT);
    }

    private boolean matches(State state, Path service) {
      return (search == null || service.name().toLowerCase(Locale.ROOT).contains(search))
          && (!failing || ServiceSummary.isFailing(state, service));
    }
  }

  @Schema(
      requiredProperties = {
        "namespace",
        "name",
        "status",
        "instances",
        "serving",
        "passing",
        "revision"
      })
  public record NamespacedService(String namespace, @JsonUnwrapped ServiceSummary summary) {}

  public record AllServicesPage(
      List<NamespacedService> services,
      long total,
      @Nullable String next,
      @Nullable Boolean filtered) {
    public ServicePage withoutNamespaces() {
      return new ServicePage(
          services.stream().map(NamespacedService::summary).toList(), total, next, filtered);
    }
  }

  public record ServicePage(
      List<ServiceSummary> services,
      long total,
      @Nullable String next,
      @Nullable Boolean filtered) {}

  /** Returns the services that clients discover, sorted by namespace and name. */
  public List<ServiceView> services() {
    List<ServiceView> all = new ArrayList<>();
    byNamespace()
        .forEach((namespace, services) ->
            services.forEach(
                (name, service) -> all.add(new ServiceView(state, namespace, name, service))));
    all.removeIf(service -> service.name().equals(AgentOptions.NODES_SERVICE));
    return all;
  }

  /**
   * Returns a page of summaries. The scan is bounded, so even an empty page may have a successor.
   */
  public AllServicesPage page(ServiceFilter filter, Cursor cursor) {
    // Across namespaces, a cursor holds "namespace/name".
    boolean qualified = path.equals(InstanceKey.SERVICES);
    String last = cursor.after();
    int slash = qualified ? last.indexOf('/') : -1;
    if (qualified && slash < 0 && !last.isEmpty()) {
      throw Cursor.invalid();
    }
    String firstNamespace = qualified ? last.substring(0, Math.max(slash, 0)) : path.segment(1);
    String afterName = last.substring(slash + 1);

    var namespaces = byNamespace();
    namespaces.replaceAll(this::withLostServices);
    long total = namespaces.values().stream().mapToLong(Map::size).sum();
    List<NamespacedService> page = new ArrayList<>();
    int scanned = 0;
    for (var namespace : namespaces.tailMap(firstNamespace).entrySet()) {
      String after = namespace.getKey().equals(firstNamespace) ? afterName : "";
      for (String name : namespace.getValue().tailMap(after, false).keySet()) {
        Path service = NamespaceNodes.services(namespace.getKey()).trustedChild(name);
        boolean matches = filter.matches(state, service);
        if (scanned++ == ConfigLimits.PAGE_SCAN_MAX || (matches && page.size() == cursor.limit())) {
          return new AllServicesPage(page, total, cursor.next(last), visibility.flag());
        }
        if (matches) {
          page.add(new NamespacedService(namespace.getKey(), ServiceSummary.of(state, service)));
        }
        last = qualified ? namespace.getKey() + "/" + name : name;
      }
    }
    return new AllServicesPage(page, total, null, visibility.flag());
  }

  /** Adds the services that are down and have no node. Only their names count, not their nodes. */
  private NavigableMap<String, Node> withLostServices(
      String namespace, NavigableMap<String, Node> services) {
    NavigableMap<String, Node> lost = new TreeMap<>();
    ServiceRecord.conditions(state, namespace)
        .forEach((name, condition) -> {
          if (condition.lostMillis() != null && !services.containsKey(name)) {
            lost.put(name, state.tree().root());
          }
        });
    if (lost.isEmpty()) {
      return services;
    }
    NavigableMap<String, Node> all = new TreeMap<>(services);
    all.putAll(visibility.retain(lost, name -> Addresses.service(namespace, name)));
    return all;
  }

  private SortedMap<String, NavigableMap<String, Node>> byNamespace() {
    SortedMap<String, NavigableMap<String, Node>> all = new TreeMap<>();
    if (node != null) {
      switch (path.depth() - InstanceKey.SERVICES.depth()) {
        case 0 -> node.children().forEach((name, services) -> all.put(name, services.children()));
        case 1 -> all.put(path.name(), node.children());
        default -> all.put(path.parent().name(), new TreeMap<>(Map.of(path.name(), node)));
      }
    }
    all.keySet().removeIf(name -> !NamespaceNodes.exists(state, name));
    all.replaceAll((namespace, services) ->
        visibility.retain(services, name -> Addresses.service(namespace, name)));
    return all;
  }
}
