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
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.coordination.CoordinationHttp.AcquireParams;
import dev.muster.protocol.rest.coordination.CoordinationHttp.LockSettings;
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
import dev.muster.service.coordination.SyncService.LockPage;
import dev.muster.service.coordination.SyncService.SyncConfigured;
import dev.muster.service.coordination.SyncService.SyncDeleted;
import dev.muster.service.coordination.SyncViews;
import dev.muster.service.coordination.SyncViews.Lock;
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
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/locks")
@Tag(name = "Coordination")
@Produces(HttpResult.JSON)
public class LocksResource {
  private final SyncService locks;
  private final ClaimService claims;

  LocksResource(SyncService locks, ClaimService claims) {
    this.locks = locks;
    this.claims = claims;
  }

  public record LockPath(@RestPath String namespace, @RestPath String lock) {
    SyncKey key() {
      return new SyncKey(NamespaceChecks.requireName(namespace), SyncKind.LOCK, lock);
    }
  }

  /** One or more comma-separated lock names. */
  public record LocksPath(@RestPath String namespace, @RestPath String locks) {
    List<SyncKey> keys() {
      SortedSet<SyncKey> keys = new TreeSet<>();
      for (String name : locks.split(",", -1)) {
        if (!keys.add(new LockPath(namespace, name).key())) {
          throw new MusterException(
              ErrorCode.INVALID_NAME, "The lock '" + name + "' is listed more than once.");
        }
      }
      return List.copyOf(keys);
    }
  }

  public record LockClaim(
      @Schema(enumeration = {SyncViews.READ, SyncViews.WRITE}) @Nullable String mode,
      @Nullable Map<String, String> modes,
      @Schema(maxLength = CoordinationLimits.NOTE_BYTES_MAX) @Nullable String note) {
    Map<SyncKey, Claim> claims(List<SyncKey> keys) {
      Map<String, String> overrides = modes == null ? Map.of() : modes;
      for (String name : overrides.keySet()) {
        if (keys.stream().noneMatch(key -> key.name().equals(name))) {
          throw MusterException.invalidField(
              "modes." + name, "refers to a lock that is not in the request path");
        }
      }
      Map<SyncKey, Claim> claims = new TreeMap<>();
      for (SyncKey key : keys) {
        String override = overrides.get(key.name());
        int permits =
            override == null ? permits("mode", mode) : permits("modes." + key.name(), override);
        claims.put(key, new Claim(permits, note == null ? "" : note, Bytes.EMPTY));
      }
      return claims;
    }

    private static int permits(String field, @Nullable String mode) {
      return switch (mode == null ? SyncViews.WRITE : mode) {
        case SyncViews.WRITE -> Claim.ALL;
        case SyncViews.READ -> Claim.SHARED;
        default -> throw MusterException.invalidField(field, "must be 'read' or 'write'");
      };
    }
  }

  public record LockClaimStatus(
      String session,
      boolean held,
      @Nullable Long token,
      @Nullable Map<String, Long> tokens,
      @Nullable Long position,
      long revision) {}

  @GET
  @Operation(
      operationId = "listLocks",
      summary = "Lists locks that are in use or configured (supports long polling)")
  public Uni<Versioned<LockPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return locks.listLocks(call(), namespace, page.cursor(), poll.options());
  }

  @GET
  @Path("/{lock}")
  @Operation(
      operationId = "getLock",
      summary =
          "Returns a lock's holders, fencing tokens and waiters (supports long polling and SSE)")
  @APIResponseSchema(Lock.class)
  @Events("`granted`, `gone` (`session`, `mode`, `token`), `queued`, `left`, `settings`")
  public Uni<HttpResult> get(
      @BeanParam LockPath path, @BeanParam PollParams poll, @BeanParam StreamParams stream) {
    return stream.isRequested()
        ? locks
            .watch(
                call(),
                path.key(),
                new ReadParams(poll.consistency()).options(),
                stream.resumeRevision())
            .map(HttpResult::events)
        : locks.getLock(call(), path.key(), poll.options()).flatMap(HttpResult::json);
  }

  @PUT
  @Path("/{lock}")
  @Operation(
      operationId = "putLock",
      summary = "Sets the lock delay that applies after a holder's session expires")
  @Performs(Action.LOCK_PUT)
  public Uni<Versioned<SyncConfigured>> put(@BeanParam LockPath path, LockSettings body) {
    return locks.configure(call(), path.key(), null, body.lockDelaySeconds());
  }

  @DELETE
  @Path("/{lock}")
  @Operation(operationId = "deleteLock", summary = "Deletes an unused lock and its settings")
  @Performs(Action.LOCK_DELETE)
  public Uni<Versioned<SyncDeleted>> delete(@BeanParam LockPath path) {
    return locks.delete(call(), path.key());
  }

  @PUT
  @Path("/{locks}/claims/{session}")
  @Operation(
      operationId = "acquireLock",
      summary = "Acquires one or more locks atomically for a session, optionally waiting",
      description =
          "Separate lock names with commas: `orders,stock`. The request is idempotent, and"
              + " returns immediately unless it has `Prefer: wait=30`. If the locks are not"
              + " acquired in time, the request fails and the session leaves the queue. With"
              + " `stay=true` the session keeps its place until it repeats the request,"
              + " releases the locks or ends.")
  @Performs(Action.LOCK_PUT)
  @APIResponseSchema(LockClaimStatus.class)
  @Statuses(202)
  public Uni<HttpResult> acquireLock(
      @BeanParam LocksPath path, @BeanParam AcquireParams params, @Nullable LockClaim body) {
    Map<SyncKey, Claim> requested =
        (body == null ? new LockClaim(null, null, null) : body).claims(path.keys());
    return params.acquire(claims, requested).map(result -> respond(params.session(), result));
  }

  @GET
  @Path("/{locks}/claims/{session}")
  @Operation(
      operationId = "getLockClaim",
      summary = "Returns whether a session holds or is waiting for locks")
  @APIResponseSchema(LockClaimStatus.class)
  @Statuses({202, 409})
  public Uni<HttpResult> getLockClaim(
      @BeanParam LocksPath path, @RestPath String session, @BeanParam ReadParams read) {
    return claims
        .get(call(), path.keys(), SessionSecrets.id(session), read.options())
        .map(result -> respond(session, result));
  }

  @DELETE
  @Path("/{locks}/claims/{session}")
  @Operation(
      operationId = "releaseLock",
      summary = "Releases a session's locks or cancels its wait. Operators can force this",
      description =
          "`force=true` does not require the session secret, and records `author` and `message`"
              + " in the audit log.")
  @Performs(
      value = Action.LOCK_DELETE,
      unless = @Variant(query = "force", action = Action.LOCK_FORCE_RELEASE))
  @Statuses(412)
  public Uni<Versioned<ClaimsReleased>> releaseLock(
      @BeanParam LocksPath path,
      @BeanParam ReleaseParams params,
      @BeanParam Attribution attribution) {
    return params.release(claims, path.keys(), attribution);
  }

  private static HttpResult respond(String session, Versioned<ClaimStatus> result) {
    ClaimStatus claim = result.get();
    Map<String, Long> tokens = new TreeMap<>();
    claim.tokens().forEach((key, token) -> tokens.put(key.name(), token));
    var status =
        new LockClaimStatus(
            session,
            claim.isHeld(),
            token(claim),
            claim.isHeld() ? tokens : null,
            queuePosition(claim),
            claim.revision());
    return okOrAccepted(claim.isHeld(), Versioned.at(result.revision(), status));
  }
}
