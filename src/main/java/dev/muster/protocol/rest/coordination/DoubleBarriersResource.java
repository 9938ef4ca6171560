package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.Place;
import dev.muster.coordination.recipe.DoubleBarrier;
import dev.muster.coordination.recipe.DoubleBarriers;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.discovery.InstanceBody;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.session.SessionId;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Double barriers: so many begin together, and end together. */
@Path("/api/v1/namespaces/{namespace}/double-barriers")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class DoubleBarriersResource {
  private static final String ROUND = "round";

  private final DoubleBarriers barriers;
  private final RecipeRequests requests;
  private final Ledger ledger;

  DoubleBarriersResource(DoubleBarriers barriers, RecipeRequests requests, Ledger ledger) {
    this.barriers = barriers;
    this.requests = requests;
    this.ledger = ledger;
  }

  // ---- looking

  /** A double barrier in a list. */
  public record DoubleBarrierLine(String name, boolean open, int members, int needed) {}

  /** A page of double barriers. */
  public record DoubleBarrierPage(List<DoubleBarrierLine> doubleBarriers, @Nullable String next) {}

  /**
   * Who has entered.
   *
   * @param inside whether it is open to it; else it waits
   */
  public record BarrierMember(String session, boolean inside, long enteredMillis) {
    static BarrierMember of(DoubleBarrier.Member member, boolean inside) {
      return new BarrierMember(SessionId.format(member.session()), inside, member.enteredMillis());
    }
  }

  /**
   * A double barrier.
   *
   * @param needed how many a round has; 0 if nobody is in it
   * @param round the revision that opened it; absent if it is not open
   */
  public record DoubleBarrierShown(
      String name, boolean open, int needed, @Nullable Long round, List<BarrierMember> members) {
    static DoubleBarrierShown of(String name, DoubleBarrier barrier) {
      List<BarrierMember> members = new ArrayList<>();
      barrier.inside().forEach(member -> members.add(BarrierMember.of(member, true)));
      barrier.waiting().forEach(member -> members.add(BarrierMember.of(member, false)));
      return new DoubleBarrierShown(
          name,
          barrier.isOpen(),
          barrier.needed(),
          barrier.isOpen() ? barrier.round() : null,
          members);
    }
  }

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(
      operationId = "listDoubleBarriers",
      summary = "Lists double barriers that have members (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "A page of results, sorted by name",
      content = @Content(schema = @Schema(implementation = DoubleBarrierPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    return requests.list(
        context,
        DoubleBarriers.COLLECTION,
        (name, node) -> {
          DoubleBarrier barrier = DoubleBarrier.of(node);
          return barrier.members() == 0
              ? null
              : new DoubleBarrierLine(name, barrier.isOpen(), barrier.members(), barrier.needed());
        },
        DoubleBarrierPage::new);
  }

  @GET
  @Path("/{barrier}")
  @Operation(
      operationId = "getDoubleBarrier",
      summary = "Returns a double barrier's members and whether it is open (supports long polling)")
  @APIResponse(
      responseCode = "200",
      description = "The members of the current round, then the waiting members, in arrival order",
      content = @Content(schema = @Schema(implementation = DoubleBarrierShown.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Place place = RecipeRequests.place(context, DoubleBarriers::place);
    return requests.show(
        context,
        new Look.At(Scope.SUBTREE, place.path()),
        place,
        state -> {
          Node node = place.find(state);
          Supplier<byte[]> json =
              () -> Json.encode(DoubleBarrierShown.of(place.name(), DoubleBarrier.of(node)));
          return new Look.Seen(
              node == null ? EntityTag.ABSENT : node.stat().subtreeRevision(),
              false,
              () -> HttpResult.of(200, state).withJson(json.get()),
              json);
        });
  }

  // ---- entering

  /** How many a round has, whoever enters included. */
  public record EnterBody(@Nullable Long members) {}

  /**
   * How it stands with one who has entered.
   *
   * @param members how many are inside with it, or wait with it
   * @param round the revision that opened it to this one; absent as long as it is not
   */
  public record Entered(
      String session,
      boolean entered,
      boolean open,
      int members,
      int needed,
      @Nullable Long round) {}

  @PUT
  @Path("/{barrier}/members/{session}")
  @Operation(
      operationId = "enterDoubleBarrier",
      summary = "Enters a double barrier, optionally waiting for the other members",
      description =
          "The request is idempotent; repeat it to keep waiting. A session that arrives during"
              + " an open round waits for the next round.")
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = EnterBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The barrier is open",
      content = @Content(schema = @Schema(implementation = Entered.class)))
  @APIResponse(
      responseCode = "202",
      description = "The session has entered and is waiting for more members",
      content = @Content(schema = @Schema(implementation = Entered.class)))
  public Uni<HttpResult> enter(@Context RoutingContext context) {
    Query.of(context, Set.of());
    Place place = RecipeRequests.place(context, DoubleBarriers::place);
    int waitSeconds = Headers.strictWaitSeconds(context);
    long id = SessionSecrets.id(RecipeRequests.member(context));
    String secret = SessionSecrets.of(context);
    return Bodies.json(context, EnterBody.class)
        .flatMap(
            body -> {
              Long members = body.members();
              if (members == null) {
                throw InstanceBody.missing(
                    "members", "the number of members required, including this one");
              }
              return requests
                  .session(id, secret)
                  .flatMap(
                      session ->
                          Uni.createFrom()
                              .completionStage(() -> barriers.enter(place, session, members)));
            })
        .flatMap(
            standing ->
                standing.open() || waitSeconds == 0
                    ? Uni.createFrom().item(standing)
                    : untilOpen(context, place, id, waitSeconds))
        .map(
            standing ->
                RecipeRequests.waited(
                    HttpResult.of(standing.open() ? 200 : 202)
                        .withRevision(standing.revision())
                        .withJson(
                            new Entered(
                                SessionId.format(id),
                                true,
                                standing.open(),
                                standing.members(),
                                standing.needed(),
                                standing.open() ? standing.round() : null)),
                    waitSeconds));
  }

  private Uni<DoubleBarriers.Standing> untilOpen(
      RoutingContext context, Place place, long session, int waitSeconds) {
    State state = ledger.local();
    Opened wish = new Opened(barriers, place, session);
    Uni<DoubleBarriers.Standing> now =
        Uni.createFrom().item(() -> DoubleBarriers.standing(ledger.local(), place, session));
    return wish.isMet(state)
        ? now
        : requests.until(context, waitSeconds, state, wish).flatMap(over -> now);
  }

  /** That it is open to a member. */
  private record Opened(DoubleBarriers barriers, Place place, long session)
      implements ConditionPoll.Wish {
    @Override
    public boolean isMet(State state) {
      if (DoubleBarriers.standing(state, place, session).open()) {
        return true;
      }
      if (DoubleBarrier.of(state, place).canOpen()) { // a death has ended the round before
        var unused = barriers.open(place); // if it fails, whoever comes next does the same
      }
      return false;
    }

    /**
     * That it opens is a change of the barrier itself; only the end of the round before may be a
     * death and no more.
     */
    @Override
    public List<Look.At> where(State state) {
      return DoubleBarrier.of(state, place).isOpen()
          ? List.of(new Look.At(Scope.SUBTREE, place.path()))
          : List.of(
              new Look.At(Scope.NODE, place.path()),
              new Look.At(Scope.NODE, DoubleBarriers.member(place, session)));
    }
  }

  // ---- leaving

  /**
   * How it stands with one who has left.
   *
   * @param round that it was in; absent if it was not open to it
   * @param remaining how many of that round have not left
   */
  public record BarrierLeft(String session, boolean left, int remaining, @Nullable Long round) {}

  @DELETE
  @Path("/{barrier}/members/{session}")
  @Parameter(
      name = ROUND,
      in = ParameterIn.QUERY,
      description =
          "The round to wait for when repeating the request after leaving. Defaults to the open"
              + " round",
      schema = @Schema(type = SchemaType.INTEGER, format = "int64"))
  @Operation(
      operationId = "leaveDoubleBarrier",
      summary = "Leaves a double barrier, optionally waiting for the other members to leave",
      description = "The request is idempotent; repeat it to keep waiting.")
  @APIResponse(
      responseCode = "200",
      description = "The session has left. All members have left if `remaining` is 0",
      content = @Content(schema = @Schema(implementation = BarrierLeft.class)))
  public Uni<HttpResult> leave(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(ROUND));
    Place place = RecipeRequests.place(context, DoubleBarriers::place);
    int waitSeconds = Headers.strictWaitSeconds(context);
    long asked = query.number(ROUND, 0, 0, Long.MAX_VALUE);
    return requests
        .session(context)
        .flatMap(
            session ->
                Uni.createFrom()
                    .completionStage(() -> barriers.leave(place, session, asked))
                    .flatMap(
                        left ->
                            left.remaining() == 0 || waitSeconds == 0
                                ? Uni.createFrom().item(left)
                                : untilAllHaveLeft(context, place, left.round(), waitSeconds))
                    .map(
                        left ->
                            RecipeRequests.waited(
                                HttpResult.of(200)
                                    .withRevision(left.revision())
                                    .withJson(
                                        new BarrierLeft(
                                            SessionId.format(session),
                                            true,
                                            left.remaining(),
                                            left.round() == 0 ? null : left.round())),
                                waitSeconds)));
  }

  private Uni<DoubleBarriers.Left> untilAllHaveLeft(
      RoutingContext context, Place place, long round, int waitSeconds) {
    State state = ledger.local();
    AllLeft wish = new AllLeft(place, round);
    Uni<DoubleBarriers.Left> now =
        Uni.createFrom()
            .item(
                () -> {
                  State then = ledger.local();
                  return new DoubleBarriers.Left(
                      round, DoubleBarrier.of(then, place).remaining(round), then.revision());
                });
    return wish.isMet(state)
        ? now
        : requests.until(context, waitSeconds, state, wish).flatMap(over -> now);
  }

  /** That all of a round have left. */
  private record AllLeft(Place place, long round) implements ConditionPoll.Wish {
    @Override
    public boolean isMet(State state) {
      return DoubleBarrier.of(state, place).remaining(round) == 0;
    }

    /** One who is still in, by chance: so that not all who wait wake whenever one leaves. */
    @Override
    public List<Look.At> where(State state) {
      List<DoubleBarrier.Member> inside = DoubleBarrier.of(state, place).inside();
      long other = inside.get(ThreadLocalRandom.current().nextInt(inside.size())).session();
      return List.of(new Look.At(Scope.NODE, DoubleBarriers.member(place, other)));
    }
  }
}
