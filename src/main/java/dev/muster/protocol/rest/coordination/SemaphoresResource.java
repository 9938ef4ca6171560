package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.core.Bytes;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.discovery.InstanceBody;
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

/** Semaphores: a number of permits, for as many at a time. */
@Path("/api/v1/namespaces/{namespace}/semaphores")
@Tag(name = "Coordination")
@Produces(MediaType.APPLICATION_JSON)
public class SemaphoresResource {
  private final SyncRequests requests;
  private final SyncViews views;

  SemaphoresResource(SyncRequests requests, SyncViews views) {
    this.requests = requests;
    this.views = views;
  }

  /**
   * How many permits a session wants.
   *
   * @param note what for, for people
   */
  public record SemaphoreClaim(@Nullable Long permits, @Nullable String note) {
    static final SemaphoreClaim DEFAULT = new SemaphoreClaim(null, null);
  }

  /** What is set of a semaphore. */
  public record SemaphoreSettings(@Nullable Long permits, @Nullable Long lockDelaySeconds) {}

  @GET
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Operation(
      operationId = "listSemaphores",
      summary = "Lists semaphores that are in use or configured (supports long polling)")
  public Uni<HttpResult> list(@Context RoutingContext context) {
    return views.list(context, Kind.SEMAPHORE);
  }

  @GET
  @Path("/{semaphore}")
  @Parameter(name = Query.FROM, in = ParameterIn.QUERY)
  @Operation(
      operationId = "getSemaphore",
      summary = "Returns a semaphore's holders and waiters (supports long polling and SSE)")
  public Uni<HttpResult> get(@Context RoutingContext context) {
    return views.show(context, Kind.SEMAPHORE);
  }

  @PUT
  @Path("/{semaphore}")
  @Operation(operationId = "putSemaphore", summary = "Sets a semaphore's number of permits")
  @RequestBody(
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = SemaphoreSettings.class)))
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query.of(context, Set.of());
    SyncKey key = SyncRequests.key(context, Kind.SEMAPHORE);
    return Bodies.json(context, SemaphoreSettings.class)
        .flatMap(
            body -> {
              if (body.permits() == null) {
                throw InstanceBody.missing("permits", "the number of permits, at least 1");
              }
              return requests.configure(
                  context, key, SyncRequests.settings(body.permits(), body.lockDelaySeconds()));
            });
  }

  @DELETE
  @Path("/{semaphore}")
  @Operation(
      operationId = "deleteSemaphore",
      summary = "Deletes an unused semaphore and its settings")
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    return requests.delete(context, Kind.SEMAPHORE);
  }

  @PUT
  @Path("/{semaphore}/claims/{session}")
  @Parameter(name = SyncRequests.STAY, in = ParameterIn.QUERY)
  @Operation(
      operationId = "acquirePermits",
      summary = "Acquires semaphore permits for a session, optionally waiting",
      description = "Works like acquiring a lock. The body sets the number of permits (default 1).")
  @RequestBody(
      required = false,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = SemaphoreClaim.class)))
  @APIResponse(
      responseCode = "200",
      description = "The session holds the permits",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  @APIResponse(
      responseCode = "202",
      description = "The session is waiting for the permits",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  public Uni<HttpResult> acquire(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(SyncRequests.STAY));
    SyncKey key = SyncRequests.key(context, Kind.SEMAPHORE);
    Uni<SortedMap<SyncKey, Claim>> body =
        Bodies.optionalJson(context, SemaphoreClaim.class)
            .map(
                sent -> {
                  SemaphoreClaim claim = sent == null ? SemaphoreClaim.DEFAULT : sent;
                  return SyncRequests.single(
                      key,
                      new Claim(
                          SyncRequests.permits(claim.permits() == null ? 1 : claim.permits()),
                          claim.note() == null ? "" : claim.note(),
                          Bytes.EMPTY));
                });
    return requests.claim(context, query, body, shape(context, key));
  }

  @GET
  @Path("/{semaphore}/claims/{session}")
  @Operation(
      operationId = "getPermits",
      summary = "Returns whether a session holds or is waiting for permits")
  @APIResponse(
      responseCode = "200",
      description = "The session holds the permits",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  @APIResponse(
      responseCode = "202",
      description = "The session is waiting for the permits",
      content = @Content(mediaType = MediaType.APPLICATION_JSON))
  public Uni<HttpResult> claim(@Context RoutingContext context) {
    SyncKey key = SyncRequests.key(context, Kind.SEMAPHORE);
    return requests.standing(context, List.of(key), shape(context, key));
  }

  @DELETE
  @Path("/{semaphore}/claims/{session}")
  @Parameter(name = SyncRequests.TOKEN, in = ParameterIn.QUERY)
  @Parameter(name = SyncRequests.FORCE, in = ParameterIn.QUERY)
  @Operation(
      operationId = "releasePermits",
      summary = "Releases a session's permits or cancels its wait. Operators can force this")
  public Uni<HttpResult> release(@Context RoutingContext context) {
    return requests.release(context, List.of(SyncRequests.key(context, Kind.SEMAPHORE)));
  }

  private static SyncRequests.Shape shape(RoutingContext context, SyncKey key) {
    String session = RequestPath.of(context).segment(SyncRequests.SESSION);
    return standing -> SyncRequests.answer(session, key, "token", standing);
  }
}
