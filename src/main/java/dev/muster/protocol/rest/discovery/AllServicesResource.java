package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.format.json.Json;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.service.Cursor;
import dev.muster.service.discovery.CatalogService;
import dev.muster.service.discovery.ServiceSet;
import dev.muster.service.discovery.ServiceSet.AllServicesPage;
import dev.muster.service.discovery.ServiceSet.ServiceFilter;
import dev.muster.service.watch.Views;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

@Path("/api/v1/services")
@Tag(name = "Services")
public class AllServicesResource {
  private final CatalogService catalog;
  private final Views views;

  AllServicesResource(CatalogService catalog, Views views) {
    this.catalog = catalog;
    this.views = views;
  }

  @GET
  @Operation(
      operationId = "listAllServices",
      summary = "List the services of all namespaces",
      description = ServiceSearch.PAGING_DESCRIPTION)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(AllServicesPage.class)
  public Uni<HttpResult> list(
      @BeanParam ServiceSearch search, @BeanParam PageParams page, @BeanParam PollParams poll) {
    ServiceFilter filter = search.filter();
    Cursor cursor = page.cursor();
    var json =
        new SharedJson<ServiceSet>(views, cursor, all -> Json.encode(all.page(filter, cursor)));
    return catalog.list(null, json).run(call(), poll.options()).map(SharedJson::respond);
  }
}
