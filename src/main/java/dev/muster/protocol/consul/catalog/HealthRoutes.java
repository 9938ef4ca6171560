package dev.muster.protocol.consul.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.discovery.instance.Health;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The endpoints under {@code /v1/health}. */
@Singleton
class HealthRoutes implements ConsulRoutes {
  private static final Comparator<ObjectNode> BY_NODE_AND_ID =
      Comparator.<ObjectNode, String>comparing(check -> check.path("Node").asText())
          .thenComparing(check -> check.path("CheckID").asText());

  private final CatalogQueries queries;
  private final ConsulDocuments documents;

  HealthRoutes(CatalogQueries queries, ConsulDocuments documents) {
    this.queries = queries;
    this.documents = documents;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .get("health/service/{service}", Action.READ, this::service)
        .get("health/checks/{service}", Action.READ, this::serviceChecks)
        .get("health/node/{node}", Action.BROWSE, this::node)
        .get("health/state/{state}", Action.BROWSE, this::state);
  }

  private Uni<HttpResult> service(Exchange exchange) {
    return queries.queryService(
        exchange,
        true,
        (entries, criteria) ->
            criteria.encodeEach(
                entries,
                "health",
                entry ->
                    !criteria.passing() || entry.health() == Health.PASSING
                        ? Optional.of(documents.serviceHealth(entry))
                        : Optional.empty()));
  }

  private Uni<HttpResult> serviceChecks(Exchange exchange) {
    return queries.queryService(
        exchange,
        false,
        (entries, criteria) ->
            GoJson.encode(
                criteria.filter(entries.flatMap(documents::serviceChecks).sorted(BY_NODE_AND_ID))));
  }

  private Uni<HttpResult> node(Exchange exchange) {
    String node = exchange.path("node");
    return queries.queryNamespace(
        exchange,
        (namespace, criteria) ->
            criteria.filter(
                checks(
                    criteria
                        .select(namespace)
                        .filter(entry -> entry.node().equalsIgnoreCase(node)))));
  }

  private Uni<HttpResult> state(Exchange exchange) {
    String state = exchange.path("state");
    Predicate<ObjectNode> inState =
        check -> state.equals("any") || state.equals(check.path("Status").asText());
    return queries.queryNamespace(
        exchange,
        (namespace, criteria) ->
            criteria.filter(checks(criteria.select(namespace)).filter(inState)));
  }

  private Stream<ObjectNode> checks(Stream<ServiceEntry> entries) {
    return entries
        .flatMap(
            entry -> Stream.concat(documents.nodeChecks(entry), documents.serviceChecks(entry)))
        .distinct()
        .sorted(BY_NODE_AND_ID);
  }
}
