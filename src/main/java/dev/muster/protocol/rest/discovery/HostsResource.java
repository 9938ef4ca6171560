package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.HostService;
import dev.muster.service.discovery.HostService.HostPage;
import dev.muster.service.discovery.HostService.MaintenanceChanged;
import dev.muster.service.discovery.HostService.MaintenancePreview;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/hosts")
@Tag(name = "Services")
public class HostsResource {
  private final HostService hosts;

  HostsResource(HostService hosts) {
    this.hosts = hosts;
  }

  public record Maintenance(
      @Schema(minLength = 1, maxLength = DiscoveryLimits.MAINTENANCE_BYTES_MAX) String reason,
      @Nullable List<String> expectedWarnings) {}

  @GET
  @Operation(operationId = "listHosts", summary = "List hosts in maintenance")
  public Uni<Versioned<HostPage>> list(@BeanParam PageParams page, @BeanParam PollParams poll) {
    return hosts.list(call(), page.cursor(), poll.options());
  }

  @GET
  @Path("/{address}/maintenance/preview")
  @Operation(
      operationId = "previewMaintenance",
      summary = "Show what a host's maintenance would take out of traffic")
  public Uni<Versioned<MaintenancePreview>> preview(
      @RestPath String address, @BeanParam ReadParams read) {
    return hosts.previewMaintenance(call(), address, read.options());
  }

  @PUT
  @Path("/{address}/maintenance")
  @Operation(
      operationId = "beginMaintenance",
      summary = "Take a host's current and future instances out of traffic")
  @Performs(Action.MAINTENANCE_PUT)
  public Uni<Versioned<MaintenanceChanged>> begin(@RestPath String address, Maintenance body) {
    return hosts.beginMaintenance(call(), address, body.reason(), body.expectedWarnings());
  }

  @DELETE
  @Path("/{address}/maintenance")
  @Operation(operationId = "endMaintenance", summary = "End the maintenance of a host")
  @Performs(Action.MAINTENANCE_DELETE)
  public Uni<Versioned<MaintenanceChanged>> end(@RestPath String address) {
    return hosts.endMaintenance(call(), address);
  }
}
