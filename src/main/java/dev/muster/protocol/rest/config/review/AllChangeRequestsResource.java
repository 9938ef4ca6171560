package dev.muster.protocol.rest.config.review;

import dev.muster.config.review.ChangeRequest;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.config.review.ChangeRequestsResource.RequestLine;
import dev.muster.protocol.rest.namespace.NamespaceLists;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** The change requests of all namespaces. */
@Path("/api/v1/change-requests")
@Tag(name = "Change requests")
@Produces(MediaType.APPLICATION_JSON)
public class AllChangeRequestsResource {
  private static final String MISSED = "missed";
  private static final Set<String> PARAMETERS =
      Query.names(NamespaceLists.PARAMETERS, Set.of(ChangeRequestsResource.OPEN, MISSED));

  private final NamespaceLists lists;

  AllChangeRequestsResource(NamespaceLists lists) {
    this.lists = lists;
  }

  /** A request with its namespace. */
  public record NamespacedRequest(String namespace, RequestLine request) {}

  /** A page of requests. */
  public record AllRequestsPage(List<NamespacedRequest> requests, @Nullable String next) {}

  @GET
  @Operation(
      operationId = "listAllChangeRequests",
      summary = "Lists the change requests of all namespaces, oldest first in each; long-polls",
      description = NamespaceLists.PAGES)
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Parameter(
      name = ChangeRequestsResource.OPEN,
      in = ParameterIn.QUERY,
      description = ChangeRequestsResource.OPEN_DESCRIPTION,
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Parameter(
      name = MISSED,
      in = ParameterIn.QUERY,
      description = "Only requests whose scheduled publication failed",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(
      responseCode = "200",
      description = "A page of change requests",
      content = @Content(schema = @Schema(implementation = AllRequestsPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, PARAMETERS);
    boolean open = query.flag(ChangeRequestsResource.OPEN);
    boolean missed = query.flag(MISSED);
    return lists.<NamespacedRequest>answer(
        context,
        query,
        ChangeRequest.ALL,
        (namespace, name, node) -> {
          ChangeRequest request = ChangeRequest.read(name, node);
          return (open && request.ended() != null) || (missed && request.missed().isEmpty())
              ? null
              : new NamespacedRequest(namespace, RequestLine.of(request));
        },
        AllRequestsPage::new);
  }
}
