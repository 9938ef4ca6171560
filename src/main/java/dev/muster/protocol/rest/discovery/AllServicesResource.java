package dev.muster.protocol.rest.discovery;

import dev.muster.config.Namespaces;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.discovery.InstanceKey;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.config.ItemSearch;
import dev.muster.protocol.rest.namespace.NamespaceLists.Place;
import dev.muster.service.Cursor;
import dev.muster.service.Workers;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** The services of all namespaces. */
@Path("/api/v1/services")
@Tag(name = "Services")
@Produces(MediaType.APPLICATION_JSON)
public class AllServicesResource {
  private final LongPolls polls;
  private final ResponseCache encoded;
  private final ServiceLists lists;

  AllServicesResource(LongPolls polls, ResponseCache encoded, ServiceLists lists) {
    this.polls = polls;
    this.encoded = encoded;
    this.lists = lists;
  }

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Parameter(name = ServiceLists.FAILING, in = ParameterIn.QUERY)
  @Parameter(
      name = ItemSearch.SEARCH,
      in = ParameterIn.QUERY,
      description = ServiceLists.SEARCH_DESCRIPTION,
      schema = @Schema(type = SchemaType.STRING, minLength = 1, maxLength = 256))
  @Operation(
      operationId = "listAllServices",
      summary = "Lists the services of all namespaces (supports long polling)",
      description = ServiceLists.PAGES)
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, ServiceLists.PARAMETERS);
    ServiceLists.Wanted wanted = ServiceLists.Wanted.of(query);
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    Place after = Place.of(cursor);
    String key = limit + "&" + cursor;
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, InstanceKey.SERVICES),
        state -> {
          Node all = state.tree().find(InstanceKey.SERVICES);
          if (all == null) {
            return new Look.Seen(
                EntityTag.ABSENT,
                () -> HttpResult.of(200).withJson(lists.page(wanted, limit).end(cursor, 0, false)));
          }
          return new Look.Seen(
              all.stat().subtreeRevision(),
              all.subtreeBytes() > Workers.INLINE_BYTES_MAX && !encoded.knows(key, all),
              () ->
                  HttpResult.of(200)
                      .withJson(
                          encoded.json(
                              key, all, () -> page(state, all, wanted, after, cursor, limit))));
        });
  }

  private Object page(
      State state, Node all, ServiceLists.Wanted wanted, Place after, Cursor cursor, int limit) {
    SortedMap<String, Node> namespaces = new TreeMap<>(all.children());
    namespaces.keySet().removeIf(name -> !Namespaces.exists(state, name));
    ServiceLists.Page page = lists.page(wanted, limit);
    boolean more = false;
    for (Map.Entry<String, Node> entry : namespaces.tailMap(after.namespace()).entrySet()) {
      String namespace = entry.getKey();
      String from = namespace.equals(after.namespace()) ? after.name() : "";
      more = !page.take(namespace, entry.getValue(), from);
      if (more) {
        break;
      }
    }
    long total = 0;
    for (Node services : namespaces.values()) {
      total += services.children().size();
    }
    return page.end(cursor, total, more);
  }
}
