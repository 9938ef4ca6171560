package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.Place;
import dev.muster.coordination.recipe.Barriers;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.Fenced;
import dev.muster.protocol.rest.Fencing;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.Reads;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Barriers: raised by one, and all who come wait until one lifts them. */
@Path("/api/v1/namespaces/{namespace}/barriers")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class BarriersResource {
  private final Barriers barriers;
  private final RecipeRequests requests;
  private final Reads reads;
  private final Ledger ledger;
  private final Fencing fencing;

  BarriersResource(
      Barriers barriers, RecipeRequests requests, Reads reads, Ledger ledger, Fencing fencing) {
    this.fencing = fencing;
    this.barriers = barriers;
    this.requests = requests;
    this.reads = reads;
    this.ledger = ledger;
  }

  /**
   * A barrier.
   *
   * @param revision that raised it; 0 if it is not raised
   */
  public record BarrierShown(
      String name, boolean raised, long revision, @Nullable Long sinceMillis) {
    static BarrierShown of(String name, @Nullable Node raised) {
      return raised == null
          ? new BarrierShown(name, false, EntityTag.ABSENT, null)
          : new BarrierShown(
              name, true, raised.stat().createdRevision(), raised.stat().createdMillis());
    }

    static BarrierShown of(String name, Barriers.Standing standing) {
      return new BarrierShown(
          name,
          standing.sinceRevision() > 0,
          standing.sinceRevision(),
          standing.sinceRevision() > 0 ? standing.sinceMillis() : null);
    }
  }

  /** A page of barriers. */
  public record BarrierPage(List<BarrierShown> barriers, @Nullable String next) {}

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(
      operationId = "listBarriers",
      summary = "Lists raised barriers (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "A page of results, sorted by name",
      content = @Content(schema = @Schema(implementation = BarrierPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    return requests.list(
        context,
        Barriers.COLLECTION,
        (name, node) -> {
          Node raised = Barriers.find(node);
          return raised == null ? null : BarrierShown.of(name, raised);
        },
        BarrierPage::new);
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
  @APIResponse(
      responseCode = "200",
      description = "The barrier's state. An unknown barrier is reported as not raised",
      content = @Content(schema = @Schema(implementation = BarrierShown.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Place place = RecipeRequests.place(context, Barriers::place);
    int waitSeconds = Headers.strictWaitSeconds(context);
    if (waitSeconds > 0 && EntityTag.known(context).isEmpty()) {
      return untilLifted(context, place, waitSeconds);
    }
    return requests.show(
        context,
        new Look.At(Scope.NODE, Barriers.raised(place)),
        place,
        state -> {
          Node raised = Barriers.find(state, place);
          return new Look.Seen(
              raised == null ? EntityTag.ABSENT : raised.stat().createdRevision(),
              () -> HttpResult.of(200, state).withJson(BarrierShown.of(place.name(), raised)));
        });
  }

  private Uni<HttpResult> untilLifted(RoutingContext context, Place place, int waitSeconds) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    return reads
        .state(context, query)
        .flatMap(
            state ->
                // Who passes must not do so only because this node is behind.
                Barriers.find(state, place) != null
                    ? Uni.createFrom().item(state)
                    : Uni.createFrom().completionStage(ledger::fresh))
        .flatMap(
            state ->
                Barriers.find(state, place) == null
                    ? Uni.createFrom().item(state)
                    : requests
                        .until(context, waitSeconds, state, new Lifted(place))
                        .map(over -> ledger.local()))
        .map(
            state ->
                RecipeRequests.waited(
                    HttpResult.of(200, state)
                        .withEtag(etag(Barriers.find(state, place)))
                        .withJson(BarrierShown.of(place.name(), Barriers.find(state, place))),
                    waitSeconds));
  }

  private static long etag(@Nullable Node raised) {
    return raised == null ? EntityTag.ABSENT : raised.stat().createdRevision();
  }

  /** That the barrier is lifted. */
  private record Lifted(Place place) implements ConditionPoll.Wish {
    @Override
    public boolean isMet(State state) {
      return Barriers.find(state, place) == null;
    }

    @Override
    public List<Look.At> where(State state) {
      return List.of(new Look.At(Scope.NODE, Barriers.raised(place)));
    }
  }

  @PUT
  @Path("/{barrier}")
  @Operation(operationId = "raiseBarrier", summary = "Raises a barrier (idempotent)")
  @APIResponse(
      responseCode = "200",
      description = "The barrier was already raised",
      content = @Content(schema = @Schema(implementation = BarrierShown.class)))
  @APIResponse(
      responseCode = "201",
      description = "The barrier was raised",
      content = @Content(schema = @Schema(implementation = BarrierShown.class)))
  @Fenced
  public Uni<HttpResult> raise(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Barriers::place);
    Barriers fenced = fencing.over(context, place.namespace(), barriers, barriers::over);
    return Uni.createFrom()
        .completionStage(() -> fenced.raise(place))
        .map(standing -> answer(standing.changed() ? 201 : 200, place, standing));
  }

  @DELETE
  @Path("/{barrier}")
  @Operation(
      operationId = "liftBarrier",
      summary = "Lifts a barrier and releases all waiters (idempotent)")
  @APIResponse(
      responseCode = "200",
      description = "The barrier is lifted",
      content = @Content(schema = @Schema(implementation = BarrierShown.class)))
  @Fenced
  public Uni<HttpResult> lift(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Barriers::place);
    Barriers fenced = fencing.over(context, place.namespace(), barriers, barriers::over);
    return Uni.createFrom()
        .completionStage(() -> fenced.lift(place))
        .map(standing -> answer(200, place, standing));
  }

  private static HttpResult answer(int status, Place place, Barriers.Standing standing) {
    return HttpResult.of(status)
        .withRevision(standing.revision())
        .withEtag(standing.sinceRevision())
        .withJson(BarrierShown.of(place.name(), standing));
  }
}
