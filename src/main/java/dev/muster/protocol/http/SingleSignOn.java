package dev.muster.protocol.http;

import dev.muster.access.identity.Principal;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.access.AuthenticationService;
import dev.muster.store.replicated.ClusterClock;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quarkus.oidc.runtime.OidcAuthenticationMechanism;
import io.quarkus.security.AuthenticationException;
import io.quarkus.security.AuthenticationFailedException;
import io.quarkus.security.identity.IdentityProviderManager;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.vertx.http.runtime.security.ChallengeData;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.jwt.JsonWebToken;
import org.jboss.logging.Logger;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.InvalidAlgorithmException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates with an OpenID Connect provider through Quarkus, which never sees Muster's own
 * tokens.
 */
@Singleton
public class SingleSignOn {
  /** The route that starts a sign-on, and that the provider redirects back to. */
  public static final String PATH = "/api/v1/access/sign-on";

  private static final Logger LOG = Logger.getLogger(SingleSignOn.class);

  /** The name of Quarkus' session cookie, and the prefix of its chunks. */
  private static final String COOKIE = "q_session";

  private final boolean enabled;
  private final OidcAuthenticationMechanism oidc;
  private final IdentityProviderManager identities;
  private final SsoTokenStore store;
  private final ClusterClock clock;
  private final int clockToleranceSeconds;
  private final ProviderClaims claims;

  SingleSignOn(
      @ConfigProperty(name = "quarkus.oidc.tenant-enabled") boolean enabled,
      OidcAuthenticationMechanism oidc,
      IdentityProviderManager identities,
      SsoTokenStore store,
      ClusterClock clock,
      @ConfigProperty(name = "quarkus.oidc.token.lifespan-grace") int clockToleranceSeconds,
      ProviderClaims claims) {
    this.enabled = enabled;
    this.oidc = oidc;
    this.identities = identities;
    this.store = store;
    this.clock = clock;
    this.clockToleranceSeconds = clockToleranceSeconds;
    this.claims = claims;
  }

  /**
   * A step of the authorization code flow.
   *
   * @param names the username and groups once the flow is complete, and empty before
   */
  public record Step(HttpResult redirect, List<Principal> names) {}

  boolean isEnabled() {
    return enabled;
  }

  boolean isProviderToken(String bearerToken) {
    return enabled && bearerToken.startsWith(AuthenticationService.JWT_PREFIX);
  }

  /** Returns whether the Authorization header could hold a token of the provider. */
  boolean mayHaveProviderToken(HttpServerRequest request) {
    String header = enabled ? request.getHeader(HttpHeaderNames.AUTHORIZATION) : null;
    return header != null && header.contains(AuthenticationService.JWT_PREFIX);
  }

  boolean hasSession(RoutingContext context) {
    return enabled && !cookieNames(context).isEmpty();
  }

  /** Verifies the token or session. The supplier returns the user and groups until expiry. */
  Uni<Supplier<ProviderClaims.Account>> verify(RoutingContext context) {
    return authenticate(context)
        .onItem()
        .ifNull()
        .failWith(SingleSignOn::expired)
        .onFailure()
        .transform(SingleSignOn::error)
        .map(identity -> {
          ProviderClaims.Account account = claims.account(identity);
          long expiresSeconds =
              identity.getPrincipal() instanceof JsonWebToken token ? token.getExpirationTime() : 0;
          return () -> {
            if (expiresSeconds <= clock.millis() / 1_000 - clockToleranceSeconds) {
              throw expired();
            }
            return account;
          };
        });
  }

  /** Redirects a browser to the provider or, when it returns from there, to the dashboard. */
  public Uni<Step> advance(RoutingContext context) {
    if (!enabled) {
      throw new MusterException(
          ErrorCode.NOT_FOUND,
          "Single sign-on is not configured on this node. See docs/operations/access.md.");
    }
    return authenticate(context)
        .onFailure(AuthenticationFailedException.class)
        .recoverWithNull() // An earlier session has expired.
        .flatMap(identity ->
            identity == null
                ? oidc.getChallenge(Forwarding.clientView(context)).map(SingleSignOn::toProvider)
                : complete(context, identity))
        .onFailure()
        .transform(SingleSignOn::error);
  }

  /** Ends the browser's session. The user stays signed in at the provider. */
  public Uni<Void> signOut(RoutingContext context) {
    return store
        .delete(context)
        .eventually(() -> cookieNames(context).forEach(name -> Cookies.clear(context, name)));
  }

  private Uni<SecurityIdentity> authenticate(RoutingContext context) {
    return store
        .load(context)
        .chain(() -> oidc.authenticate(Forwarding.clientView(context), identities));
  }

  private static Step toProvider(ChallengeData challenge) {
    if (challenge.status != 302) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN,
          "The browser did not return the sign-on state cookie. Start the sign-on again.");
    }
    HttpResult redirect = HttpResult.of(302).withHeader("Cache-Control", "no-store");
    return new Step(redirect.withHeaders(challenge.getHeaders()), List.of());
  }

  /** Ends the session if its token is refused, so that the next sign-on asks for a new token. */
  private Uni<Step> complete(RoutingContext context, SecurityIdentity identity) {
    return Uni.createFrom()
        .item(() -> toDashboard(context, claims.account(identity).names()))
        .onFailure()
        .call(() -> signOut(context));
  }

  private static Step toDashboard(RoutingContext context, List<Principal> names) {
    Cookies.clearSession(context); // Muster's own session cookie would take precedence.
    // A relative location keeps a proxy's path prefix.
    HttpResult redirect = HttpResult.of(303).withHeader("Location", "../../../");
    return new Step(redirect.withHeader("Cache-Control", "no-store"), names);
  }

  private static List<String> cookieNames(RoutingContext context) {
    return context.request().cookies().stream()
        .map(Cookie::getName)
        .filter(name -> name.startsWith(COOKIE))
        .toList();
  }

  private static MusterException expired() {
    return new MusterException(
        ErrorCode.INVALID_TOKEN, "Your single sign-on session has expired. Sign in again.");
  }

  private static MusterException error(Throwable failure) {
    if (failure instanceof MusterException error) {
      return error;
    }
    if (failure.getCause() instanceof MusterException storeError) {
      return storeError;
    }
    LOG.debug("Single sign-on failed", failure);
    if (!(failure instanceof AuthenticationException)) {
      return new MusterException(
              ErrorCode.UNAVAILABLE,
              "The identity provider is unreachable or returned an invalid response.")
          .header("Retry-After", "1");
    }
    return new MusterException(
        ErrorCode.INVALID_TOKEN, "Single sign-on failed. " + reason(failure));
  }

  private static String reason(@Nullable Throwable failure) {
    if (!(failure instanceof InvalidJwtException invalid)) {
      return failure == null ? "Sign in again." : reason(failure.getCause());
    }
    if (invalid.hasErrorCode(ErrorCodes.EXPIRED)) {
      return "The token has expired.";
    }
    if (invalid.hasErrorCode(ErrorCodes.NOT_YET_VALID)) {
      return "The token is not valid yet (nbf). Compare the clocks of the provider and this node.";
    }
    if (invalid.hasErrorCode(ErrorCodes.EXPIRATION_MISSING)) {
      return "The token has no expiry (exp).";
    }
    if (invalid.hasErrorCode(ErrorCodes.ISSUED_AT_MISSING)) {
      return "The token has no time of issue (iat).";
    }
    if (invalid.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
        || invalid.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)) {
      return "The token's audience (aud) does not include Muster.";
    }
    if (invalid.hasErrorCode(ErrorCodes.ISSUER_INVALID)
        || invalid.hasErrorCode(ErrorCodes.ISSUER_MISSING)) {
      return "The token's issuer (iss) is not the configured provider.";
    }
    if (invalid.hasErrorCode(ErrorCodes.SIGNATURE_INVALID)
        || invalid.getCause() instanceof UnresolvableKeyException) {
      return "The token is not signed by the provider.";
    }
    if (invalid.getCause() instanceof InvalidAlgorithmException) {
      return "The token's signature algorithm (alg) is not accepted.";
    }
    return "The token is malformed, or one of its claims is missing or invalid.";
  }
}
