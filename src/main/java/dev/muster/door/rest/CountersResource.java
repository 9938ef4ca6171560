package dev.muster.door.rest;

import dev.muster.coordination.Place;
import dev.muster.coordination.recipe.Counters;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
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
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Counters: whole numbers that many change at once. */
@Path("/api/v1/namespaces/{namespace}/counters")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class CountersResource {
  private final Counters counters;
  private final RecipeRequests requests;
  private final Fencing fencing;

  CountersResource(Counters counters, RecipeRequests requests, Fencing fencing) {
    this.fencing = fencing;
    this.counters = counters;
    this.requests = requests;
  }

  /**
   * A counter.
   *
   * @param revision that gave it its value; 0 if it was never set, or is deleted
   */
  public record CounterShown(String name, long value, long revision) {
    static CounterShown of(String name, Counters.Counter counter) {
      return new CounterShown(name, counter.value(), counter.modifiedRevision());
    }
  }

  /** A page of counters. */
  public record CounterPage(List<CounterShown> counters, @Nullable String next) {}

  /** A counter after a change. */
  public record CounterChanged(String name, long value, long previous, long revision) {}

  /** A counter that is not set any more. */
  public record CounterDeleted(String name, long revision) {}

  /** What is added; may be negative. */
  public record Addition(@Nullable Long add) {}

  /** What it is set to. */
  public record CounterBody(@Nullable Long value) {}

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(operationId = "listCounters", summary = "Lists counters (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "A page of results, sorted by name",
      content = @Content(schema = @Schema(implementation = CounterPage.class)))
  public Uni<Answer> list(@Context RoutingContext context) {
    return requests.list(
        context,
        Counters.COLLECTION,
        (name, node) -> {
          Counters.Counter counter = Counters.of(node);
          return counter.isSet() ? CounterShown.of(name, counter) : null;
        },
        CounterPage::new);
  }

  @GET
  @Path("/{counter}")
  @Operation(
      operationId = "getCounter",
      summary = "Returns a counter's value, or 0 if it is not set (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "The counter's value",
      content = @Content(schema = @Schema(implementation = CounterShown.class)))
  public Uni<Answer> get(@Context RoutingContext context) {
    Place place = RecipeRequests.place(context, Counters::place);
    return requests.show(
        context,
        new Look.At(Scope.NODE, Counters.value(place)),
        place,
        state -> {
          Counters.Counter counter = Counters.of(state, place);
          return new Look.Seen(
              counter.modifiedRevision(),
              () -> Answer.of(200, state).withJson(CounterShown.of(place.name(), counter)));
        });
  }

  @POST
  @Path("/{counter}")
  @Operation(operationId = "addToCounter", summary = "Adds to a counter atomically")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = Addition.class)))
  @APIResponse(
      responseCode = "200",
      description = "The new and previous values",
      content = @Content(schema = @Schema(implementation = CounterChanged.class)))
  @Fenced
  public Uni<Answer> add(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Counters::place);
    Counters fenced = fencing.over(context, place.namespace(), counters, counters::over);
    return Bodies.json(context, Addition.class)
        .flatMap(
            body -> {
              Long add = body.add();
              if (add == null) {
                throw InstanceBody.missing(
                    "add", "an integer to add, or a negative integer to subtract");
              }
              return Uni.createFrom().completionStage(() -> fenced.add(place, add));
            })
        .map(changed -> answer(200, place, changed));
  }

  @PUT
  @Path("/{counter}")
  @Operation(
      operationId = "putCounter",
      summary = "Sets a counter. Use If-Match or If-None-Match for compare-and-set")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = CounterBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The counter was updated",
      content = @Content(schema = @Schema(implementation = CounterChanged.class)))
  @APIResponse(
      responseCode = "201",
      description = "The counter was created",
      content = @Content(schema = @Schema(implementation = CounterChanged.class)))
  @Fenced
  public Uni<Answer> put(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Counters::place);
    Counters fenced = fencing.over(context, place.namespace(), counters, counters::over);
    var precondition = ConfigProblems.precondition(context);
    return Bodies.json(context, CounterBody.class)
        .flatMap(
            body -> {
              Long value = body.value();
              if (value == null) {
                throw InstanceBody.missing("value", "an integer");
              }
              return Uni.createFrom().completionStage(() -> fenced.set(place, value, precondition));
            })
        .map(changed -> answer(changed.created() ? 201 : 200, place, changed));
  }

  private static Answer answer(int status, Place place, Counters.Changed changed) {
    Counters.Counter after = changed.after();
    return Answer.of(status)
        .withRevision(changed.revision())
        .withEtag(after.modifiedRevision())
        .withJson(
            new CounterChanged(
                place.name(), after.value(), changed.before(), after.modifiedRevision()));
  }

  @DELETE
  @Path("/{counter}")
  @Operation(operationId = "deleteCounter", summary = "Deletes a counter, which resets it to 0")
  @APIResponse(
      responseCode = "200",
      description = "The counter was deleted",
      content = @Content(schema = @Schema(implementation = CounterDeleted.class)))
  @Fenced
  public Uni<Answer> delete(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, Counters::place);
    Counters fenced = fencing.over(context, place.namespace(), counters, counters::over);
    if (EntityTag.condition(context) instanceof EntityTag.Condition.Absent) {
      throw new Problem(Code.INVALID_HEADER, "'If-None-Match: *' cannot be used with DELETE.");
    }
    var precondition = ConfigProblems.precondition(context);
    return Uni.createFrom()
        .completionStage(() -> fenced.delete(place, precondition))
        .map(
            revision ->
                Answer.of(200)
                    .withRevision(revision)
                    .withJson(new CounterDeleted(place.name(), revision)));
  }
}
