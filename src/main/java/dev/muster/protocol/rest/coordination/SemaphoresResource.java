package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.okOrAccepted;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.queuePosition;
import static dev.muster.protocol.rest.coordination.CoordinationHttp.token;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.ClaimStatus;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.SyncKind;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.coordination.CoordinationHttp.AcquireParams;
import dev.muster.protocol.rest.coordination.CoordinationHttp.ReleaseParams;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Action;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.ClaimService;
import dev.muster.service.coordination.ClaimService.ClaimsReleased;
import dev.muster.service.coordination.SyncService;
import dev.muster.service.coordination.SyncService.SemaphorePage;
import dev.muster.service.coordination.SyncService.SyncConfigured;
import dev.muster.service.coordination.SyncService.SyncDeleted;
import dev.muster.service.coordination.SyncViews.Semaphore;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/semaphores")
@Tag(name = "Coordination")
@Produces(HttpResult.JSON)
public class SemaphoresResource {
  private final SyncService semaphores;
  private final ClaimService claims;

  SemaphoresResource(SyncService semaphores, ClaimService claims) {
    this.semaphores = semaphores;
    this.claims = claims;
  }

  public record SemaphorePath(@RestPath String namespace, @RestPath String semaphore) {
    SyncKey key() {
      return new SyncKey(NamespaceChecks.requireName(namespace), SyncKind.SEMAPHORE, semaphore);
    }
  }

  public record SemaphoreClaim(
      @Schema(format = "int32", minimum = "1", maximum = "" + CoordinationLimits.PERMITS_MAX)
          @Nullable Long permits,
      @Schema(maxLength = CoordinationLimits.NOTE_BYTES_MAX) @Nullable String note) {
    Claim claim() {
      int count = permits == null ? 1 : SyncService.clampPermits(permits);
      return new Claim(count, note == null ? "" : note, Bytes.EMPTY);
    }
  }

  public record SemaphoreSettings(
      @Schema(format = "int32", minimum = "1", maximum = "" + CoordinationLimits.PERMITS_MAX)
          Long permits,
      @Schema(format = "int32", minimum = "0", maximum = CoordinationHttp.DELAY_SECONDS_MAX)
          @Nullable Long lockDelaySeconds) {}

  public record PermitStatus(
      String session, boolean held, @Nullable Long token, @Nullable Long position, long revision) {}

  @GET
  @Operation(
      operationId = "listSemaphores",
      summary = "Lists semaphores that are in use or configured (supports long polling)")
  public Uni<Versioned<SemaphorePage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return semaphores.listSemaphores(call(), namespace, page.cursor(), poll.options());
  }

  @GET
  @Path("/{semaphore}")
  @Operation(
      operationId = "getSemaphore",
      summary = "Returns a semaphore's holders and waiters (supports long polling and SSE)")
  @APIResponseSchema(Semaphore.class)
  @Events("`granted`, `gone` (`session`, `permits`, `token`), `queued`, `left`, `settings`")
  public Uni<HttpResult> get(
      @BeanParam SemaphorePath path, @BeanParam PollParams poll, @BeanParam StreamParams stream) {
    return stream.isRequested()
        ? semaphores
            .watch(
                call(),
                path.key(),
                new ReadParams(poll.consistency()).options(),
                stream.resumeRevision())
            .map(HttpResult::events)
        : semaphores.getSemaphore(call(), path.key(), poll.options()).flatMap(HttpResult::json);
  }

  @PUT
  @Path("/{semaphore}")
  @Operation(operationId = "putSemaphore", summary = "Sets a semaphore's number of permits")
  @Performs(Action.SEMAPHORE_PUT)
  public Uni<Versioned<SyncConfigured>> put(@BeanParam SemaphorePath path, SemaphoreSettings body) {
    return semaphores.configure(call(), path.key(), body.permits(), body.lockDelaySeconds());
  }

  @DELETE
  @Path("/{semaphore}")
  @Operation(
      operationId = "deleteSemaphore",
      summary = "Deletes an unused semaphore and its settings")
  @Performs(Action.SEMAPHORE_DELETE)
  public Uni<Versioned<SyncDeleted>> delete(@BeanParam SemaphorePath path) {
    return semaphores.delete(call(), path.key());
  }

  @PUT
  @Path("/{semaphore}/claims/{session}")
  @Operation(
      operationId = "acquirePermits",
      summary = "Acquires semaphore permits for a session, optionally waiting",
      description = "Works like acquiring a lock. The body sets the number of permits (default 1).")
  @Performs(Action.SEMAPHORE_PUT)
  @APIResponseSchema(PermitStatus.class)
  @Statuses(202)
  public Uni<HttpResult> acquirePermits(
      @BeanParam SemaphorePath path,
      @BeanParam AcquireParams params,
      @Nullable SemaphoreClaim body) {
    Map<SyncKey, Claim> requested = Map.of(path.key(), body == null ? Claim.of(1) : body.claim());
    return params.acquire(claims, requested).map(result -> respond(params.session(), result));
  }

  @GET
  @Path("/{semaphore}/claims/{session}")
  @Operation(
      operationId = "getPermits",
      summary = "Returns whether a session holds or is waiting for permits")
  @APIResponseSchema(PermitStatus.class)
  @Statuses({202, 409})
  public Uni<HttpResult> getPermits(
      @BeanParam SemaphorePath path, @RestPath String session, @BeanParam ReadParams read) {
    return claims
        .get(call(), List.of(path.key()), SessionSecrets.id(session), read.options())
        .map(result -> respond(session, result));
  }

  @DELETE
  @Path("/{semaphore}/claims/{session}")
  @Operation(
      operationId = "releasePermits",
      summary = "Releases a session's permits or cancels its wait. Operators can force this")
  @Performs(
      value = Action.SEMAPHORE_DELETE,
      unless = @Variant(query = "force", action = Action.SEMAPHORE_FORCE_RELEASE))
  @Statuses(412)
  public Uni<Versioned<ClaimsReleased>> releasePermits(
      @BeanParam SemaphorePath path,
      @BeanParam ReleaseParams params,
      @BeanParam Attribution attribution) {
    return params.release(claims, List.of(path.key()), attribution);
  }

  private static HttpResult respond(String session, Versioned<ClaimStatus> result) {
    ClaimStatus claim = result.get();
    var status =
        new PermitStatus(
            session, claim.isHeld(), token(claim), queuePosition(claim), claim.revision());
    return okOrAccepted(claim.isHeld(), Versioned.at(result.revision(), status));
  }
}
