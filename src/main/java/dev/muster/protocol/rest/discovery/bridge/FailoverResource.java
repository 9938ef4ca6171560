package dev.muster.protocol.rest.discovery.bridge;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.bridge.service.FailoverService;
import dev.muster.bridge.service.FailoverService.RegionStatus;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/region/superseded")
@Tag(name = "Namespaces")
public class FailoverResource {
  private final FailoverService failovers;

  FailoverResource(FailoverService failovers) {
    this.failovers = failovers;
  }

  @Schema(requiredProperties = "promotion")
  public record PromotionNotice(@Nullable String promotion) {}

  @GET
  @Operation(
      operationId = "getSuperseded",
      summary =
          "Get whether a namespace refuses changes, because its standby has become the primary")
  public Uni<Versioned<RegionStatus>> get(@RestPath String namespace, @BeanParam ReadParams read) {
    return failovers.status(call(), namespace, read.options());
  }

  @PUT
  @Operation(
      operationId = "supersedeNamespace",
      summary = "Refuse changes, because the standby has become the primary",
      description =
          "The new primary's bridge sends this. A cut-over that is known already has no effect."
              + " `admin` on the namespace can replace `admin` on `/standby`.")
  @Performs(Action.REGION_SUPERSEDE)
  public Uni<Versioned<RegionStatus>> put(@RestPath String namespace, PromotionNotice body) {
    return failovers.supersede(call(), namespace, body.promotion);
  }

  @DELETE
  @Operation(
      operationId = "resumeNamespace",
      summary = "Accept changes again, although the standby has become the primary")
  @Performs(Action.REGION_RESUME)
  public Uni<Versioned<RegionStatus>> delete(@RestPath String namespace) {
    return failovers.resume(call(), namespace);
  }
}
