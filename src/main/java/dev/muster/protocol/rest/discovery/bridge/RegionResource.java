package dev.muster.protocol.rest.discovery.bridge;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.bridge.engine.RegionExport;
import dev.muster.bridge.engine.RegionExport.Exported;
import dev.muster.bridge.service.RegionService;
import dev.muster.bridge.service.RegionService.RegionListing;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.MaxBytes;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

@Path("/api/v1/namespaces/{namespace}/region/instances")
@Tag(name = "Namespaces")
public class RegionResource {
  private static final int EXPORT_BYTES_MAX = 8 << 20;

  private final RegionService regions;

  RegionResource(RegionService regions) {
    this.regions = regions;
  }

  @GET
  @Operation(
      operationId = "listRegionInstances",
      summary = "List or watch all instances of a namespace, for another region's bridge")
  @Produces(HttpResult.JSON)
  @APIResponseSchema(RegionListing.class)
  @Events("`put` (a `RegionInstance`), `deleted` (`service`, `id`)")
  public Uni<HttpResult> list(
      @RestPath String namespace, @BeanParam ReadParams read, @BeanParam StreamParams stream) {
    if (stream.isRequested()) {
      return regions
          .watch(call(), namespace, read.options(), stream.resumeRevision())
          .map(HttpResult::events);
    }
    return regions
        .list(call(), namespace, read.options())
        .map(listing -> HttpResult.from(listing, HttpResult::withJson));
  }

  @POST
  @Operation(
      operationId = "exportRegionInstances",
      summary = "Write the copies of another region's bridge, and renew their lease")
  @Performs(Action.INSTANCE_PUT)
  public Uni<Versioned<Exported>> export(
      @RestPath String namespace, @MaxBytes(EXPORT_BYTES_MAX) RegionExport body) {
    return regions.export(call(), namespace, body);
  }
}
