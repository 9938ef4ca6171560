package dev.muster.protocol.rest.session;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.service.Action;
import dev.muster.service.Seconds;
import dev.muster.service.Versioned;
import dev.muster.service.session.SessionService;
import dev.muster.service.session.SessionService.SessionClosed;
import dev.muster.service.session.SessionService.SessionDetail;
import dev.muster.service.session.SessionService.SessionOpened;
import dev.muster.service.session.SessionService.SessionPage;
import dev.muster.service.session.SessionService.SessionRenewed;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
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
import org.jspecify.annotations.Nullable;

@Path("/api/v1/sessions")
@Tag(name = "Sessions")
public class SessionsResource {
  private static final long TTL_SECONDS_DEFAULT = 15;

  private final SessionService sessions;

  SessionsResource(SessionService sessions) {
    this.sessions = sessions;
  }

  public record SessionBody(
      @Min(Limits.SESSION_TTL_MILLIS_MIN / 1_000) @Max(Limits.SESSION_TTL_MILLIS_MAX / 1_000)
          @Nullable Long ttlSeconds,
      @Schema(maxLength = Limits.SESSION_OWNER_BYTES_MAX) @Nullable String owner) {}

  @POST
  @Operation(
      operationId = "openSession",
      summary = "Open a session. Its secret is returned only once")
  @Performs(Action.SESSION_CREATE)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(value = SessionOpened.class, responseCode = "201")
  public Uni<HttpResult> open(@Nullable SessionBody body) {
    long ttlMillis =
        Seconds.toMillis(
            "session.ttl",
            body == null || body.ttlSeconds == null ? TTL_SECONDS_DEFAULT : body.ttlSeconds,
            Limits.SESSION_TTL_MILLIS_MIN,
            Limits.SESSION_TTL_MILLIS_MAX);
    return sessions
        .open(call(), ttlMillis, body == null || body.owner == null ? "" : body.owner)
        .map(result ->
            HttpResult.from(result, HttpResult::withJson)
                .withHeader("Cache-Control", "no-store")
                .withHeader("Location", "/api/v1/sessions/" + result.get().id()));
  }

  @GET
  @Operation(operationId = "listSessions", summary = "List sessions by id")
  public Uni<Versioned<SessionPage>> list(@BeanParam PageParams page, @BeanParam ReadParams read) {
    return sessions.list(call(), page.cursor(), read.options());
  }

  @GET
  @Path("/{id}")
  @Operation(operationId = "getSession", summary = "Read a session and the nodes it owns")
  public Uni<Versioned<SessionDetail>> get(@RestPath String id, @BeanParam ReadParams read) {
    return sessions.get(call(), SessionSecrets.id(id), read.options());
  }

  @PUT
  @Path("/{id}")
  @Operation(operationId = "keepSession", summary = "Renew a session's TTL")
  @Performs(Action.SESSION_PUT)
  @Accepts(ApiHeader.SESSION_SECRET)
  public Uni<Versioned<SessionRenewed>> renew(@RestPath String id) {
    return sessions.renew(call(), SessionSecrets.id(id), SessionSecrets.of(context()));
  }

  @GET
  @Path("/{id}/stream")
  @Operation(operationId = "streamSession", summary = "Keep a session alive while a stream is open")
  @Accepts(ApiHeader.SESSION_SECRET)
  @Events(KeepAliveParams.EVENTS)
  public Uni<HttpResult> stream(@RestPath String id, @BeanParam KeepAliveParams params) {
    return params.stream(
        () -> sessions.keepAlive(call(), SessionSecrets.id(id), SessionSecrets.of(context())));
  }

  @DELETE
  @Path("/{id}")
  @Operation(
      operationId = "closeSession",
      summary = "End a session and delete its ephemeral nodes",
      description =
          "`force=true` requires `admin` on `/sessions` instead of the session's secret, and"
              + " records `author` and `message` in the audit log.")
  @Performs(
      value = Action.SESSION_DELETE,
      unless = @Variant(query = "force", action = Action.SESSION_FORCE_DELETE))
  @Accepts(ApiHeader.SESSION_SECRET_UNLESS_FORCED)
  public Uni<Versioned<SessionClosed>> close(
      @RestPath String id,
      @Parameter(description = "Ends the session without its secret") @RestQuery
          @Nullable Boolean force,
      @BeanParam Attribution attribution) {
    return Boolean.TRUE.equals(force)
        ? sessions.forceClose(attribution.call(), SessionSecrets.id(id))
        : sessions.close(call(), SessionSecrets.id(id), SessionSecrets.of(context()));
  }
}
