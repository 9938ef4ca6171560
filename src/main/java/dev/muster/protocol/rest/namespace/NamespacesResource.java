package dev.muster.protocol.rest.namespace;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.config.namespace.Namespaces;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.namespace.Namespace;
import dev.muster.service.namespace.NamespaceService;
import dev.muster.service.namespace.NamespaceService.NamespacePage;
import dev.muster.service.namespace.NamespaceService.NamespaceWritten;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces")
@Tag(name = "Namespaces")
public class NamespacesResource {
  private static final String COUNTS_DESCRIPTION =
      "Includes usage counts. The response has no ETag and cannot be long-polled";

  private final NamespaceService namespaces;

  NamespacesResource(NamespaceService namespaces) {
    this.namespaces = namespaces;
  }

  @GET
  @Operation(operationId = "listNamespaces", summary = "List namespaces")
  public Uni<Versioned<NamespacePage>> list(
      @Parameter(description = COUNTS_DESCRIPTION) @RestQuery boolean counts,
      @BeanParam PageParams page,
      @BeanParam PollParams poll) {
    return namespaces.list(call(), page.cursor(), counts, options(poll, counts));
  }

  @GET
  @Path("/{namespace}")
  @Operation(operationId = "getNamespace", summary = "Get a namespace")
  public Uni<Versioned<Namespace>> get(
      @RestPath String namespace,
      @Parameter(description = COUNTS_DESCRIPTION) @RestQuery boolean counts,
      @BeanParam PollParams poll) {
    return namespaces.get(call(), namespace, counts, options(poll, counts));
  }

  @PUT
  @Path("/{namespace}")
  @Operation(operationId = "putNamespace", summary = "Create a namespace or update its settings")
  @Performs(Action.NAMESPACE_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses(201)
  public Uni<Versioned<NamespaceWritten>> put(
      @RestPath String namespace, @Nullable NamespaceBody body) {
    var settings =
        body == null ? Namespaces.NamespaceUpdate.ofDescription(null) : body.toSettings();
    return namespaces.put(call(), namespace, settings, precondition());
  }

  @DELETE
  @Path("/{namespace}")
  @Operation(operationId = "deleteNamespace", summary = "Delete a namespace")
  @Performs(Action.NAMESPACE_DELETE)
  @Accepts(ApiHeader.IF_MATCH)
  public Uni<Versioned<Deleted>> delete(
      @RestPath String namespace,
      @Parameter(description = "Also deletes its contents. Otherwise it must be empty") @RestQuery
          boolean force,
      @Parameter(description = "Requires that it has this many items") @RestQuery
          @Nullable Integer items,
      @Parameter(description = "Requires that it has this many services") @RestQuery
          @Nullable Integer services) {
    return namespaces.delete(call(), namespace, force, precondition(), items, services);
  }

  private static ReadOptions options(PollParams poll, boolean counts) {
    return counts ? new ReadParams(poll.consistency()).options() : poll.options();
  }
}
