package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.Standing;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.core.Bytes;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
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
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Locks: exclusive, or shared by readers; several of them all or none. */
@Path("/api/v1/namespaces/{namespace}/locks")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class LocksResource {
  private final SyncRequests requests;
  private final SyncViews views;

  LocksResource(SyncRequests requests, SyncViews views) {
    this.requests = requests;
    this.views = views;
  }

  /**
   * How a session wants locks.
   *
   * @param mode {@code write}, or {@code read} for sharing them with other readers
   * @param modes of single ones, by name, where they differ
   * @param note what for, for people
   */
  public record LockClaim(
      @Nullable String mode, @Nullable Map<String, String> modes, @Nullable String note) {
    static final LockClaim DEFAULT = new LockClaim(null, null, null);

    SortedMap<SyncKey, Claim> of(SortedSet<SyncKey> keys) {
      Map<String, String> each = modes == null ? Map.of() : modes;
      for (String name : each.keySet()) {
        if (keys.stream().noneMatch(key -> key.name().equals(name))) {
          throw new ServiceException(
                  ErrorCode.INVALID_FIELD,
                  "The field 'modes' refers to a lock that is not in the request path.")
              .with("field", "modes." + name);
        }
      }
      SortedMap<SyncKey, Claim> claims = new TreeMap<>();
      for (SyncKey key : keys) {
        String own = each.get(key.name());
        claims.put(
            key,
            new Claim(
                own == null ? permits("mode", mode) : permits("modes." + key.name(), own),
                note == null ? "" : note,
                Bytes.EMPTY));
      }
      return claims;
    }

    private static int permits(String field, @Nullable String mode) {
      if (mode == null || mode.equals(SyncJson.WRITE)) {
        return Claim.ALL;
      }
      if (mode.equals(SyncJson.READ)) {
        return Claim.SHARED;
      }
      throw new ServiceException(
              ErrorCode.INVALID_FIELD, "The field '" + field + "' must be 'read' or 'write'.")
          .with("field", field);
    }
  }

  /** What is set of a lock. */
  public record LockSettings(@Nullable Long lockDelaySeconds) {}

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(
      operationId = "listLocks",
      summary = "Lists locks that are in use or configured (supports long polling)")
  public Uni<HttpResult> list(@Context RoutingContext context) {
    return views.list(context, Kind.LOCK);
  }

  @GET
  @Path("/{lock}")
  @Parameter(name = Query.FROM, in = ParameterIn.QUERY)
  @Operation(
      operationId = "getLock",
      summary =
          "Returns a lock's holders, fencing tokens and waiters (supports long polling and SSE)")
  public Uni<HttpResult> get(@Context RoutingContext context) {
    return views.show(context, Kind.LOCK);
  }

  @PUT
  @Path("/{lock}")
  @Operation(
      operationId = "putLock",
      summary = "Sets the lock delay that applies after a holder's session expires")
  @RequestBody(
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = LockSettings.class)))
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query.of(context, Set.of());
    SyncKey key = SyncRequests.key(context, Kind.LOCK);
    return Bodies.json(context, LockSettings.class)
        .flatMap(
            body ->
                requests.configure(
                    context, key, SyncRequests.settings(null, body.lockDelaySeconds())));
  }

  @DELETE
  @Path("/{lock}")
  @Operation(operationId = "deleteLock", summary = "Deletes an unused lock and its settings")
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    return requests.delete(context, Kind.LOCK);
  }

  @PUT
  @Path("/{locks}/claims/{session}")
  @Parameter(name = SyncRequests.STAY, in = ParameterIn.QUERY)
  @Operation(
      operationId = "acquireLock",
      summary = "Acquires one or more locks atomically for a session, optionally waiting",
      description =
          "Separate lock names with commas: `orders,stock`. The request is idempotent, and"
              + " returns immediately unless it has `Prefer: wait=30`. If the locks are not"
              + " acquired in time, the request fails and the session leaves the queue. With"
              + " `stay=true` the session keeps its place until it repeats the request,"
              + " releases the locks or ends.")
  @RequestBody(
      required = false,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = LockClaim.class)))
  @APIResponse(
      responseCode = "200",
      description = "The session holds the locks",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  @APIResponse(
      responseCode = "202",
      description = "The session is waiting for the locks",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  public Uni<HttpResult> acquire(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(SyncRequests.STAY));
    SortedSet<SyncKey> keys = keys(context);
    Uni<SortedMap<SyncKey, Claim>> body =
        Bodies.optionalJson(context, LockClaim.class)
            .map(sent -> (sent == null ? LockClaim.DEFAULT : sent).of(keys));
    return requests.claim(context, query, body, shape(context));
  }

  @GET
  @Path("/{locks}/claims/{session}")
  @Operation(
      operationId = "getLockClaim",
      summary = "Returns whether a session holds or is waiting for locks")
  @APIResponse(
      responseCode = "200",
      description = "The session holds the locks",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  @APIResponse(
      responseCode = "202",
      description = "The session is waiting for the locks",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  public Uni<HttpResult> claim(@Context RoutingContext context) {
    return requests.standing(context, keys(context), shape(context));
  }

  @DELETE
  @Path("/{locks}/claims/{session}")
  @Parameter(name = SyncRequests.TOKEN, in = ParameterIn.QUERY)
  @Parameter(name = SyncRequests.FORCE, in = ParameterIn.QUERY)
  @Operation(
      operationId = "releaseLock",
      summary = "Releases a session's locks or cancels its wait. Operators can force this",
      description =
          "`force=true` does not require the session secret, and records `author` and `message`"
              + " in the audit log.")
  public Uni<HttpResult> release(@Context RoutingContext context) {
    return requests.release(context, keys(context));
  }

  private static SortedSet<SyncKey> keys(RoutingContext context) {
    SortedSet<SyncKey> keys = SyncRequests.keys(context, Kind.LOCK);
    dev.muster.core.Limits.atMost(
        "locks.together", keys.size(), CoordinationLimits.LOCKS_TOGETHER_MAX, "locks");
    return keys;
  }

  private static SyncRequests.Shape shape(RoutingContext context) {
    String session = RequestPath.of(context).segment(SyncRequests.SESSION);
    return standing -> answer(session, standing);
  }

  private static HttpResult answer(String session, Standing standing) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("session", session);
    body.put("held", standing.isHeld());
    if (standing.isHeld()) {
      Map<String, Object> tokens = new LinkedHashMap<>();
      standing.tokens().forEach((key, token) -> tokens.put(key.name(), token));
      if (tokens.size() == 1) {
        body.put("token", standing.tokens().get(standing.tokens().firstKey()));
      }
      body.put("tokens", tokens);
    } else {
      body.put("position", standing.position());
    }
    body.put("revision", standing.revision());
    return HttpResult.of(standing.isHeld() ? 200 : 202).withJson(body);
  }
}
