package dev.muster.protocol.rest.config.delivery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.config.ConfigHttp;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.config.delivery.ListenerService;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Lists the clients that watch or read configuration or services. */
@Path("/api/v1/clients")
@Tag(name = "Cluster")
public class ClientsResource {
  private final ListenerService listeners;

  ClientsResource(ListenerService listeners) {
    this.listeners = listeners;
  }

  @GET
  @Operation(
      operationId = "listClients",
      summary =
          "Lists clients that watch or read configuration or services, most out of date first",
      description =
          "Covers all nodes. Each client has a sample of its subscriptions, with outdated ones"
              + " first.")
  public Uni<Versioned<ListenerService.ClientList>> list(
      @Parameter(description = "The maximum number of results")
          @RestQuery
          @Min(1)
          @Max(RequestLimits.PAGE_ITEMS_MAX)
          @DefaultValue("" + RequestLimits.PAGE_ITEMS_DEFAULT)
          int limit,
      @Parameter(
              description =
                  "Searches client names, addresses, user agents and protocols (case-insensitive)")
          @RestQuery
          @Schema(minLength = 1, maxLength = RequestLimits.SEARCH_CHARS_MAX)
          @Nullable String search,
      @Parameter(description = "Includes only clients that are out of date") @RestQuery
          boolean behind) {
    return listeners.clients(call(), ConfigHttp.checkSearchLength("search", search), behind, limit);
  }
}
