package dev.muster.protocol.rest.coordination;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.SessionEpoch;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.ClaimStatus;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Versioned;
import dev.muster.service.coordination.ClaimService;
import dev.muster.service.coordination.ClaimService.ClaimOptions;
import dev.muster.service.coordination.ClaimService.ClaimsReleased;
import dev.muster.service.coordination.Participant;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters and responses that the coordination resources share. */
public final class CoordinationHttp {
  static final String TOKEN_DESCRIPTION =
      "Requires that the claim is held with this fencing token or term";
  static final String DELAY_SECONDS_MAX = "" + CoordinationLimits.LOCK_DELAY_MILLIS_MAX / 1000;

  private CoordinationHttp() {}

  @Accepts({ApiHeader.SESSION_SECRET, ApiHeader.SESSION_EPOCH, ApiHeader.PREFER})
  public record AcquireParams(
      @RestPath String session,
      @Parameter(description = "Keeps the session in the queue after the request ends") @RestQuery
          boolean stay) {
    Uni<Versioned<ClaimStatus>> acquire(ClaimService claims, Map<SyncKey, Claim> requested) {
      RoutingContext context = context();
      Consumer<Runnable> onDisconnect =
          task -> context.addEndHandler().onFailure(closed -> task.run());
      return claims.acquire(
          call(), requested, participant(session), new ClaimOptions(timeout(), stay, onDisconnect));
    }
  }

  @Accepts({ApiHeader.SESSION_SECRET_UNLESS_FORCED, ApiHeader.SESSION_EPOCH})
  public record ReleaseParams(
      @RestPath String session,
      @Parameter(description = TOKEN_DESCRIPTION + ". 0 requires that it is only queued") @RestQuery
          @Nullable Long token,
      @Parameter(description = "Releases without the session's secret. Requires `admin`") @RestQuery
          boolean force) {
    Uni<Versioned<ClaimsReleased>> release(
        ClaimService claims, List<SyncKey> keys, Attribution attribution) {
      if (force) {
        return claims.forceRelease(attribution.call(), keys, SessionSecrets.id(session), token);
      }
      if (attribution.author() != null || attribution.message() != null) {
        throw MusterException.invalidParameter(
            "author", "and the parameter 'message' require 'force=true'");
      }
      return claims.release(call(), keys, participant(session), token);
    }
  }

  /** The settings of a lock or an election. */
  public record LockSettings(
      @Schema(format = "int32", minimum = "0", maximum = DELAY_SECONDS_MAX)
          @Nullable Long lockDelaySeconds) {}

  static Participant participant(String session) {
    return new Participant(SessionSecrets.id(session), SessionSecrets.of(context()), epoch());
  }

  /** Returns the request's epoch, or {@link SessionEpoch#NONE}. */
  static long epoch() {
    return Headers.revision(context(), ApiHeader.SESSION_EPOCH.headerName());
  }

  static Duration timeout() {
    return Duration.ofSeconds(Headers.strictWaitSeconds(context()));
  }

  /** Responds with 200 if the request was granted, or 202 while the session is queued. */
  static HttpResult okOrAccepted(boolean granted, Versioned<?> result) {
    return HttpResult.of(granted ? 200 : 202)
        .withRevision(result.revision())
        .withJson(result.get());
  }

  /** Returns the claim's fencing token, or null if it has none or several. */
  static @Nullable Long token(ClaimStatus claim) {
    return claim.tokens().size() == 1 ? claim.tokens().get(claim.tokens().firstKey()) : null;
  }

  static @Nullable Long queuePosition(ClaimStatus claim) {
    return claim.isHeld() ? null : Long.valueOf(claim.position());
  }
}
