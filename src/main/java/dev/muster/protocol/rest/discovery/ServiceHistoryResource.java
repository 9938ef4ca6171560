package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.discovery.ServicesResource.ServicePath;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.ServiceHistoryService;
import dev.muster.service.discovery.ServiceHistoryService.OutageDismissed;
import dev.muster.service.discovery.ServiceHistoryService.ServiceHistory;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/services")
@Tag(name = "Services")
public class ServiceHistoryResource {
  private final ServiceHistoryService histories;

  ServiceHistoryResource(ServiceHistoryService histories) {
    this.histories = histories;
  }

  @GET
  @Path("/{service}/history")
  @Operation(
      operationId = "getServiceHistory",
      summary = "Read what has happened to a service's instances in the last week")
  public Uni<Versioned<ServiceHistory>> get(
      @BeanParam ServicePath path,
      @Parameter(
              description =
                  "Returns only the events that name this instance, or that do not name all of theirs")
          @RestQuery
          @Nullable String instance,
      @BeanParam ReadParams read) {
    return histories.get(call(), path.key(), instance, read.options());
  }

  @DELETE
  @Path("/{service}/outage")
  @Operation(
      operationId = "dismissOutage",
      summary = "Stop expecting a service's crashed instances, and listing it for their sake")
  @Performs(Action.OUTAGE_DELETE)
  public Uni<Versioned<OutageDismissed>> dismiss(@BeanParam ServicePath path) {
    return histories.dismiss(call(), path.key());
  }
}
