package dev.muster.protocol.rest.config.delivery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.config.delivery.ListenerService;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Lists the listeners of items: the clients that currently watch them. */
@Path("/api/v1/namespaces/{namespace}/listeners")
@Tag(name = "Configuration")
public class ListenersResource {
  private final ListenerService listeners;

  ListenersResource(ListenerService listeners) {
    this.listeners = listeners;
  }

  @GET
  @Path("/{item:.+}")
  @Operation(
      operationId = "listListeners",
      summary =
          "Lists an item's listeners on all nodes with their revisions, most out of date first",
      description =
          "Includes clients that poll the item (alone or in a batch), stream it, or watch a"
              + " listing that contains it. An item that does not exist yet can have listeners.")
  public Uni<Versioned<ListenerService.ListenerList>> ofItem(
      @BeanParam ItemPath path,
      @Parameter(description = "The maximum number of results")
          @RestQuery
          @Min(1)
          @Max(RequestLimits.PAGE_ITEMS_MAX)
          @DefaultValue("" + RequestLimits.PAGE_ITEMS_DEFAULT)
          int limit) {
    return listeners.listeners(call(), path.key(), limit);
  }

  @GET
  @Operation(
      operationId = "listListened",
      summary = "Lists watched items with their listener counts across all nodes",
      description =
          "A client that watches a listing is counted once under its prefix (`prefix` is true),"
              + " not under each item.")
  public Uni<Versioned<ListenerService.WatchedItemPage>> list(
      @RestPath String namespace,
      @Parameter(description = "Includes only items whose names start with this prefix") @RestQuery
          @Nullable String prefix,
      @BeanParam PageParams page) {
    return listeners.watchedItems(call(), namespace, prefix == null ? "" : prefix, page.cursor());
  }
}
