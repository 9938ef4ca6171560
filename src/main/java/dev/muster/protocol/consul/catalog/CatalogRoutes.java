package dev.muster.protocol.consul.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.ForeignNames;
import dev.muster.discovery.catalog.Selection;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.consul.ConsulServers;
import dev.muster.protocol.consul.filter.FilterParser;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.PeerService;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.ServiceView;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The read endpoints under {@code /v1/catalog}. */
@Singleton
class CatalogRoutes implements ConsulRoutes {
  private static final int SUMMARY_BYTES_MAX = 4 << 20;
  private static final int OBJECT_OVERHEAD_BYTES = 64;

  private final CatalogQueries queries;
  private final ConsulDocuments documents;
  private final PeerService peers;

  /**
   * What the service list needs of a service.
   *
   * @param registrations a checksum that changes when an instance is added, redefined or removed,
   *     but not with its health
   */
  private record Summary(List<String> tags, long registrations) {}

  /**
   * Summaries by service. Most clients watch the service list, so a change must not decode the
   * unchanged services again.
   */
  private final Cache<Object, Summary> summaries =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(SUMMARY_BYTES_MAX)
          .weigher((Object service, Summary summary) ->
              OBJECT_OVERHEAD_BYTES * (2 + summary.tags.size())
                  + summary.tags.stream().mapToInt(String::length).sum())
          .build();

  CatalogRoutes(CatalogQueries queries, ConsulDocuments documents, PeerService peers) {
    this.peers = peers;
    this.queries = queries;
    this.documents = documents;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .get("catalog/datacenters", Action.BROWSE, this::datacenters)
        .get(
            "catalog/services",
            Action.BROWSE,
            exchange -> queries.queryNamespace(exchange, this::services, this::registrations))
        .get("catalog/service/{service}", Action.READ, this::service)
        .get("catalog/nodes", Action.BROWSE, this::nodes)
        .get("catalog/node/{node}", Action.BROWSE, exchange -> node(exchange, true))
        .get("catalog/node-services/{node}", Action.BROWSE, exchange -> node(exchange, false));
  }

  private Uni<HttpResult> datacenters(Exchange exchange) {
    return exchange.constant(
        ConsulQuery.withIndex(ConsulJson.ok(List.of(documents.datacenter())), Versioned.ABSENT));
  }

  private Map<String, List<String>> services(NamespaceView namespace, CatalogCriteria criteria) {
    Predicate<JsonNode> filter = FilterParser.parse(criteria.expression());
    Map<String, List<String>> services = new LinkedHashMap<>();
    for (ServiceView service : namespace.services().toList()) {
      String name = ForeignNames.unescape(service.name());
      if (criteria.selectsAll()) {
        services.put(name, summary(service).tags);
      } else {
        var found =
            criteria
                .select(service)
                .filter(entry -> filter.test(documents.catalogService(entry)))
                .toList();
        if (!found.isEmpty()) {
          services.put(name, tags(found.stream()));
        }
      }
    }
    return services;
  }

  /**
   * As in Consul, any change to a registration ends a wait for the service list. Spring Cloud and
   * Traefik take that as the signal to read the instances again.
   */
  private List<Long> registrations(NamespaceView namespace) {
    return namespace.services().map(service -> summary(service).registrations).toList();
  }

  private Summary summary(ServiceView service) {
    return summaries.get(
        service.identity(),
        key -> {
          var digest = new CRC32C();
          service
              .select(Selection.ALL)
              .forEach(instance -> {
                digest.update(instance.id().getBytes(UTF_8));
                digest.update(instance.json().array());
              });
          return new Summary(tags(ServiceEntry.all(service)), digest.getValue());
        });
  }

  private static List<String> tags(Stream<ServiceEntry> entries) {
    return entries.flatMap(entry -> entry.tags().stream()).distinct().sorted().toList();
  }

  private Uni<HttpResult> service(Exchange exchange) {
    return queries.queryService(
        exchange,
        false,
        (entries, criteria) ->
            criteria.encodeEach(
                entries, "catalog", entry -> Optional.of(documents.catalogService(entry))));
  }

  private Uni<HttpResult> nodes(Exchange exchange) {
    return withServers(
        exchange,
        (namespace, criteria, servers) -> {
          // The servers have no metadata.
          Map<String, ObjectNode> nodes =
              new TreeMap<>(criteria.nodeMeta().isEmpty() ? servers : Map.of());
          criteria
              .select(namespace)
              .forEach(entry -> nodes.computeIfAbsent(entry.node(), name -> documents.node(entry)));
          return criteria.filter(nodes.values().stream());
        });
  }

  private interface NodesRenderer {
    Object render(
        NamespaceView namespace, CatalogCriteria criteria, Map<String, ObjectNode> servers);
  }

  /** Queries the catalog together with the nodes of Muster's own servers, by name. */
  private Uni<HttpResult> withServers(Exchange exchange, NodesRenderer renderer) {
    return ConsulServers.voters(peers, exchange)
        .chain(voters -> {
          Map<String, ObjectNode> servers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
          voters
              .byName()
              .forEach((name, address) -> servers.put(name, documents.server(name, address)));
          return queries.queryNamespace(
              exchange,
              voters.byName().toString(),
              (namespace, criteria) -> renderer.render(namespace, criteria, servers));
        });
  }

  private Uni<HttpResult> node(Exchange exchange, boolean keyedById) {
    String node = exchange.path("node");
    return withServers(
        exchange,
        (namespace, criteria, servers) -> {
          var entries =
              criteria
                  .select(namespace)
                  .filter(entry -> entry.node().equalsIgnoreCase(node))
                  .toList();
          ObjectNode found = entries.isEmpty() ? servers.get(node) : documents.node(entries.get(0));
          if (found == null) {
            return keyedById
                ? NullNode.getInstance()
                : ConsulDocuments.object().putNull("Node").putNull("Services");
          }
          List<ObjectNode> services =
              criteria.filter(
                  entries.stream().filter(entry -> !entry.isRecord()).map(documents::service));
          return ConsulDocuments.object()
              .putPOJO("Node", found)
              .putPOJO(
                  "Services",
                  keyedById ? ConsulDocuments.keyedBy("ID", services.stream()) : services);
        });
  }
}
