package dev.muster.protocol.rest.config.promotion;

import static java.util.Objects.requireNonNullElse;

import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.MaxBytes;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.config.transfer.ChangeParams;
import dev.muster.protocol.rest.config.transfer.TransferResource.TransferParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.config.promotion.PromotionService;
import dev.muster.service.config.transfer.Transfer;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/promote")
@Tag(name = "Configuration")
public class PromotionResource {
  private final PromotionService promotions;

  PromotionResource(PromotionService promotions) {
    this.promotions = promotions;
  }

  @POST
  @Operation(
      operationId = "promoteConfigs",
      summary = "Promote selected items and keys from another namespace",
      description =
          "Leaves everything else as it is, and deletes a selected item or key that the source"
              + " lacks. The `ETag` of a dry run covers both namespaces.")
  @Performs(
      value = Action.CONFIG_PROMOTE,
      unless = @Variant(query = "dryRun", action = Action.IMPORT_OR_COPY_DRY_RUN))
  @Accepts(ApiHeader.IF_MATCH)
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> promote(
      @RestPath String namespace,
      @Parameter(required = true, description = "The namespace to promote from") @RestQuery
          @Nullable String from,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution,
      @MaxBytes(RequestLimits.BODY_BYTES_MAX) PromotionBody body) {
    return promotions.promote(
        attribution.call(),
        requireNonNullElse(from, ""),
        namespace,
        body.picks(),
        new TransferParams(null, null).options(change));
  }
}
