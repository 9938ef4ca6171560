package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.ProtectionService;
import dev.muster.service.discovery.ProtectionService.ZonePage;
import dev.muster.service.discovery.ProtectionService.ZoneProtectionEnded;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/zones")
@Tag(name = "Services")
public class ZonesResource {
  private final ProtectionService protection;

  ZonesResource(ProtectionService protection) {
    this.protection = protection;
  }

  @GET
  @Operation(operationId = "listZones", summary = "List the zones of registered instances")
  public Uni<Versioned<ZonePage>> list(@BeanParam PageParams page, @BeanParam ReadParams read) {
    return protection.listZones(call(), page.cursor(), read.options());
  }

  @DELETE
  @Path("/{zone}/protection")
  @Operation(
      operationId = "endProtectionOfZone",
      summary = "End a zone's mass-failure protection, so unresponsive instances expire")
  @Performs(Action.ZONE_PROTECTION_DELETE)
  public Uni<Versioned<ZoneProtectionEnded>> endProtection(
      @RestPath String zone,
      @Parameter(description = "Requires that the protection has this `sinceMillis`") @RestQuery
          @Nullable Long sinceMillis) {
    return protection.endForZone(call(), zone, sinceMillis);
  }
}
