package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.okOrAccepted;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.participant;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.timeout;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.DoubleBarriers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.DoubleBarrierService;
import dev.muster.service.coordination.DoubleBarrierService.BarrierEntered;
import dev.muster.service.coordination.DoubleBarrierService.BarrierLeft;
import dev.muster.service.coordination.DoubleBarrierService.DoubleBarrierDetail;
import dev.muster.service.coordination.DoubleBarrierService.DoubleBarrierPage;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;

@Path("/api/v1/namespaces/{namespace}/double-barriers")
@Tag(name = "Coordination")
@Produces(HttpResult.JSON)
public class DoubleBarriersResource {
  private final DoubleBarrierService barriers;

  DoubleBarriersResource(DoubleBarrierService barriers) {
    this.barriers = barriers;
  }

  public record DoubleBarrierPath(@RestPath String namespace, @RestPath String barrier) {
    PrimitiveKey key() {
      return DoubleBarriers.key(NamespaceChecks.requireName(namespace), barrier);
    }
  }

  public record EnterBody(
      @Schema(
              format = "int32",
              minimum = "1",
              maximum = "" + CoordinationLimits.BARRIER_MEMBERS_MAX)
          Long members) {}

  @GET
  @Operation(
      operationId = "listDoubleBarriers",
      summary = "Lists double barriers that have members (supports long polling)")
  public Uni<Versioned<DoubleBarrierPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return barriers.list(call(), namespace, page.cursor(), poll.strictOptions());
  }

  @GET
  @Path("/{barrier}")
  @Operation(
      operationId = "getDoubleBarrier",
      summary = "Returns a double barrier's members and whether it is open (supports long polling)")
  public Uni<Versioned<DoubleBarrierDetail>> get(
      @BeanParam DoubleBarrierPath path, @BeanParam PollParams poll) {
    return barriers.get(call(), path.key(), poll.strictOptions());
  }

  @PUT
  @Path("/{barrier}/members/{session}")
  @Operation(
      operationId = "enterDoubleBarrier",
      summary = "Enters a double barrier, optionally waiting for the other members",
      description =
          "The request is idempotent; repeat it to keep waiting. A session that arrives during"
              + " an open round waits for the next round.")
  @Performs(Action.DOUBLE_BARRIER_PUT)
  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH, ApiHeader.PREFER})
  @APIResponseSchema(BarrierEntered.class)
  @Statuses(202)
  public Uni<HttpResult> enter(
      @BeanParam DoubleBarrierPath path, @RestPath String session, EnterBody body) {
    return barriers
        .enter(call(), path.key(), participant(session), body.members(), timeout())
        .map(result -> okOrAccepted(result.get().open(), result));
  }

  @DELETE
  @Path("/{barrier}/members/{session}")
  @Operation(
      operationId = "leaveDoubleBarrier",
      summary = "Leaves a double barrier, optionally waiting for the other members to leave",
      description = "The request is idempotent; repeat it to keep waiting.")
  @Performs(Action.DOUBLE_BARRIER_DELETE)
  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH, ApiHeader.PREFER})
  public Uni<Versioned<BarrierLeft>> leave(
      @BeanParam DoubleBarrierPath path,
      @RestPath String session,
      @Parameter(description = "The round to wait for after leaving. Defaults to the open round")
          @RestQuery
          long round) {
    return barriers.leave(call(), path.key(), participant(session), round, timeout());
  }
}
