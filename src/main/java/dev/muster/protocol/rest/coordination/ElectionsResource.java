package dev.muster.protocol.rest.coordination;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.core.Bytes;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.JsonText;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Elections: one leader at a time, the next one in order of candidacy. */
@Path("/api/v1/namespaces/{namespace}/elections")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class ElectionsResource {
  private final SyncRequests requests;
  private final SyncViews views;

  ElectionsResource(SyncRequests requests, SyncViews views) {
    this.requests = requests;
    this.views = views;
  }

  /**
   * What a candidate tells of itself, for those who follow the leader.
   *
   * @param address where it can be reached
   * @param data whatever else they want to know
   */
  public record Proclamation(@Nullable String address, @Nullable JsonText data) {
    Claim claim() {
      Map<String, Object> body = new LinkedHashMap<>();
      if (address != null) {
        body.put("address", address);
      }
      if (data != null) {
        body.put("data", new RawValue(data.text()));
      }
      return new Claim(1, "", Bytes.wrap(Json.encode(body)));
    }
  }

  /** What is set of an election. */
  public record ElectionSettings(@Nullable Long lockDelaySeconds) {}

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(
      operationId = "listElections",
      summary = "Lists elections that are in use or configured (supports long polling)")
  public Uni<HttpResult> list(@Context RoutingContext context) {
    return views.list(context, Kind.ELECTION);
  }

  @GET
  @Path("/{election}")
  @Parameter(name = Query.FROM, in = ParameterIn.QUERY)
  @Operation(
      operationId = "getElection",
      summary =
          "Returns an election's leader, term, proclamation and candidates (supports long"
              + " polling and SSE)")
  public Uni<HttpResult> get(@Context RoutingContext context) {
    return views.show(context, Kind.ELECTION);
  }

  @PUT
  @Path("/{election}")
  @Operation(
      operationId = "putElection",
      summary = "Sets the delay before a new leader is elected after the leader's session expires")
  @RequestBody(
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = ElectionSettings.class)))
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query.of(context, Set.of());
    SyncKey key = SyncRequests.key(context, Kind.ELECTION);
    return Bodies.json(context, ElectionSettings.class)
        .flatMap(
            body ->
                requests.configure(
                    context, key, SyncRequests.settings(null, body.lockDelaySeconds())));
  }

  @DELETE
  @Path("/{election}")
  @Operation(
      operationId = "deleteElection",
      summary = "Deletes an unused election and its settings")
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    return requests.delete(context, Kind.ELECTION);
  }

  @PUT
  @Path("/{election}/candidates/{session}")
  @Parameter(name = SyncRequests.STAY, in = ParameterIn.QUERY)
  @Operation(
      operationId = "campaign",
      summary = "Enters a session as a candidate, optionally waiting until it is elected",
      description =
          "Works like acquiring a lock. Use `stay=true` to remain a candidate after the request"
              + " ends. The body is the value to proclaim once elected; until then, a new"
              + " request replaces it.")
  @RequestBody(
      required = false,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = Proclamation.class)))
  @APIResponse(
      responseCode = "200",
      description = "The session is the leader",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  @APIResponse(
      responseCode = "202",
      description = "The session is a waiting candidate",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  public Uni<HttpResult> campaign(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(SyncRequests.STAY));
    SyncKey key = key(context);
    Uni<SortedMap<SyncKey, Claim>> body =
        Bodies.optionalJson(context, Proclamation.class)
            .map(sent -> SyncRequests.single(key, sent == null ? Claim.of(1) : sent.claim()));
    return requests.claim(context, query, body, shape(context, key));
  }

  @GET
  @Path("/{election}/candidates/{session}")
  @Operation(
      operationId = "getCandidate",
      summary = "Returns whether a session is the leader, or its position in the queue")
  @APIResponse(
      responseCode = "200",
      description = "The session is the leader",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  @APIResponse(
      responseCode = "202",
      description = "The session is a waiting candidate",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  public Uni<HttpResult> candidate(@Context RoutingContext context) {
    SyncKey key = key(context);
    return requests.standing(context, List.of(key), shape(context, key));
  }

  @DELETE
  @Path("/{election}/candidates/{session}")
  @Parameter(name = SyncRequests.TOKEN, in = ParameterIn.QUERY)
  @Parameter(name = SyncRequests.FORCE, in = ParameterIn.QUERY)
  @Operation(
      operationId = "resign",
      summary = "Resigns leadership or withdraws a candidate. Operators can force this")
  public Uni<HttpResult> resign(@Context RoutingContext context) {
    return requests.release(context, List.of(key(context)));
  }

  @PUT
  @Path("/{election}/candidates/{session}/proclamation")
  @Parameter(name = SyncRequests.TOKEN, in = ParameterIn.QUERY)
  @Operation(operationId = "proclaim", summary = "Updates the leader's proclamation")
  @RequestBody(
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = Proclamation.class)))
  public Uni<HttpResult> proclaim(@Context RoutingContext context) {
    return requests.proclaim(
        context, key(context), Bodies.json(context, Proclamation.class).map(Proclamation::claim));
  }

  private static SyncKey key(RoutingContext context) {
    return SyncRequests.key(context, Kind.ELECTION);
  }

  private static SyncRequests.Shape shape(RoutingContext context, SyncKey key) {
    String session = RequestPath.of(context).segment(SyncRequests.SESSION);
    return standing -> SyncRequests.answer(session, key, "term", standing);
  }
}
