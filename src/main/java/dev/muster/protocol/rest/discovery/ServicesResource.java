package dev.muster.protocol.rest.discovery;

import dev.muster.config.Namespaces;
import dev.muster.core.Event;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.discovery.InstanceKey;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.EventStreams;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.config.ItemSearch;
import dev.muster.service.Cursor;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import dev.muster.service.watch.StreamEvent;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** The services of a namespace. */
@Path("/api/v1/namespaces/{namespace}/services")
@Tag(name = "Services")
@Produces(MediaType.APPLICATION_JSON)
public class ServicesResource {
  private static final int NAMESPACE = 3;

  private final LongPolls polls;
  private final ResponseCache encoded;
  private final EventStreams streams;
  private final ServiceLists lists;

  ServicesResource(
      LongPolls polls, ResponseCache encoded, EventStreams streams, ServiceLists lists) {
    this.lists = lists;
    this.polls = polls;
    this.encoded = encoded;
    this.streams = streams;
  }

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Parameter(name = Query.FROM, in = ParameterIn.QUERY)
  @Parameter(name = ServiceLists.FAILING, in = ParameterIn.QUERY)
  @Parameter(
      name = ItemSearch.SEARCH,
      in = ParameterIn.QUERY,
      description = ServiceLists.SEARCH_DESCRIPTION,
      schema = @Schema(type = SchemaType.STRING, minLength = 1, maxLength = 256))
  @Operation(
      operationId = "listServices",
      summary = "Lists services with their instance counts; long poll, or SSE",
      description = ServiceLists.PAGES)
  public Uni<HttpResult> list(@Context RoutingContext context) {
    String namespace = RequestPath.of(context).segment(NAMESPACE);
    dev.muster.core.Path path = InstanceKey.namespacePath(namespace);
    if (Headers.wantsEvents(context)) {
      return streams.answer(
          context,
          Query.of(context, EventStreams.PARAMETERS),
          new Look.At(Scope.CHILDREN, path),
          state -> find(state, path, namespace),
          event -> describe(event, path));
    }
    Query query = Query.of(context, ServiceLists.PARAMETERS);
    ServiceLists.Wanted wanted = ServiceLists.Wanted.of(query);
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    String key = limit + "&" + cursor;
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, path),
        state -> {
          Node services = find(state, path, namespace);
          return new Look.Seen(
              services.stat().subtreeRevision(),
              services.subtreeBytes() > Workers.INLINE_BYTES_MAX && !encoded.knows(key, services),
              () ->
                  HttpResult.of(200, state)
                      .withJson(
                          encoded.json(
                              key, services, () -> page(services, wanted, cursor, limit))));
        });
  }

  /** The node of the namespace's services, which is there as long as the namespace. */
  static Node find(State state, dev.muster.core.Path path, String namespace) {
    Node node = Namespaces.exists(state, namespace) ? state.tree().find(path) : null;
    if (node == null) {
      throw new ServiceException(
          ErrorCode.UNKNOWN_NAMESPACE, "namespace '" + namespace + "' does not exist");
    }
    return node;
  }

  private Object page(Node services, ServiceLists.Wanted wanted, Cursor cursor, int limit) {
    ServiceLists.Page page = lists.page(wanted, limit);
    boolean more = !page.take(null, services, cursor.after());
    return page.end(cursor, services.children().size(), more);
  }

  /** A service that appears or, some time after its last instance, disappears. */
  private static @Nullable StreamEvent describe(Event event, dev.muster.core.Path services) {
    boolean service = event.path().depth() == services.depth() + 1;
    return switch (event.type()) {
      case CREATED -> service ? event("created", event) : null;
      case DELETED -> service ? event("deleted", event) : null;
      case DATA_CHANGED, ATTRIBUTES_CHANGED -> null;
    };
  }

  private static StreamEvent event(String name, Event event) {
    return new StreamEvent(name, Map.of("name", event.path().name(), "revision", event.revision()));
  }
}
