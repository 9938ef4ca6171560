package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.recipe.Barriers;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.BarrierService;
import dev.muster.service.coordination.BarrierService.BarrierPage;
import dev.muster.service.coordination.BarrierService.BarrierStatus;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

@Path("/api/v1/namespaces/{namespace}/barriers")
@Tag(name = "Coordination")
public class BarriersResource {
  private final BarrierService barriers;

  BarriersResource(BarrierService barriers) {
    this.barriers = barriers;
  }

  public record BarrierPath(@RestPath String namespace, @RestPath String barrier) {
    PrimitiveKey key() {
      return Barriers.key(NamespaceChecks.requireName(namespace), barrier);
    }
  }

  @GET
  @Operation(
      operationId = "listBarriers",
      summary = "Lists raised barriers (supports long polling)")
  public Uni<Versioned<BarrierPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return barriers.list(call(), namespace, page.cursor(), poll.strictOptions());
  }

  @GET
  @Path("/{barrier}")
  @Operation(
      operationId = "getBarrier",
      summary = "Returns whether a barrier is raised, optionally waiting until it is lifted",
      description =
          "With only `Prefer: wait=30`, the request waits until the barrier is lifted or the"
              + " time runs out; check `raised` in the response. With `If-None-Match` as well,"
              + " it is a long poll for any change.")
  public Uni<Versioned<BarrierStatus>> get(
      @BeanParam BarrierPath path, @BeanParam PollParams poll) {
    ReadOptions options = poll.strictOptions();
    return options.known().isEmpty() && !options.timeout().isZero()
        ? barriers.awaitLifted(call(), path.key(), options)
        : barriers.get(call(), path.key(), options);
  }

  @PUT
  @Path("/{barrier}")
  @Operation(operationId = "raiseBarrier", summary = "Raises a barrier (idempotent)")
  @Performs(Action.BARRIER_PUT)
  @Accepts(ApiHeader.FENCE)
  @Statuses(201)
  public Uni<Versioned<BarrierStatus>> raise(@BeanParam BarrierPath path) {
    return barriers.raise(call(), path.key());
  }

  @DELETE
  @Path("/{barrier}")
  @Operation(
      operationId = "liftBarrier",
      summary = "Lifts a barrier and releases all waiters (idempotent)")
  @Performs(Action.BARRIER_DELETE)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  public Uni<Versioned<BarrierStatus>> lift(@BeanParam BarrierPath path) {
    return barriers.lift(call(), path.key(), precondition());
  }
}
