package dev.muster.protocol.http;

import dev.muster.access.Holder;
import dev.muster.access.Identity;
import dev.muster.protocol.rest.access.AccessResource;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.quarkus.oidc.runtime.OidcAuthenticationMechanism;
import io.quarkus.security.AuthenticationException;
import io.quarkus.security.AuthenticationFailedException;
import io.quarkus.security.identity.IdentityProviderManager;
import io.quarkus.security.identity.SecurityIdentity;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.jwt.JsonWebToken;
import org.jboss.logging.Logger;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jspecify.annotations.Nullable;

/**
 * Those for whom a provider of OpenID Connect vouches. Quarkus speaks its protocol, and finds out
 * who somebody is; it sees only what is shown to be from the provider, never a token of Muster's.
 */
@Singleton
public class SingleSignOn {
  /** Where a browser signs on, and where the provider sends it back to. */
  public static final String PATH = "/api/v1/access/sign-on";

  /** How a browser is answered that has signed on; no other request is. */
  public static final int SIGNED_ON = 303;

  private static final Logger LOG = Logger.getLogger(SingleSignOn.class);
  private static final String KEY = SingleSignOn.class.getName();

  /** What Quarkus keeps a sign-on in begins so, in one cookie or several. */
  private static final String COOKIE = "q_session";

  /** A JSON Web Token begins with an object, in Base64. */
  private static final String TOKEN = "Bearer eyJ";

  private static final int NAMES_TOLD_MAX = 20;

  private final boolean enabled;
  private final OidcAuthenticationMechanism provider;
  private final IdentityProviderManager identities;

  @Inject
  SingleSignOn(
      @ConfigProperty(name = "quarkus.oidc.tenant-enabled") boolean enabled,
      OidcAuthenticationMechanism provider,
      IdentityProviderManager identities) {
    this.enabled = enabled;
    this.provider = provider;
    this.identities = identities;
  }

  /**
   * Somebody for whom the provider vouches.
   *
   * @param is by their name first, then by their groups
   * @param untilMillis when it does so no longer
   */
  record SignedOn(List<Holder> is, long untilMillis) {
    private static SignedOn of(SecurityIdentity identity) {
      List<Holder> is = new ArrayList<>();
      is.add(new Holder(Holder.Kind.SSO, identity.getPrincipal().getName()));
      identity.getRoles().stream()
          .sorted()
          .forEach(group -> is.add(new Holder(Holder.Kind.GROUP, group)));
      long untilSeconds =
          identity.getPrincipal() instanceof JsonWebToken token ? token.getExpirationTime() : 0;
      return new SignedOn(List.copyOf(is), untilSeconds * 1_000);
    }

    String name() {
      return is.get(0).toString();
    }

    /** What a role may name them by, for people. */
    String names() {
      return is.stream()
          .limit(NAMES_TOLD_MAX)
          .map(Holder::toString)
          .collect(Collectors.joining(", ", "", is.size() > NAMES_TOLD_MAX ? ", ..." : ""));
    }
  }

  /** Tells whoever is not let in that they can sign on, if they can. */
  ServiceException offer(ServiceException problem) {
    return enabled ? problem.with("singleSignOn", true) : problem;
  }

  /** Whether a browser begins to sign on, or comes back from the provider. */
  public static boolean isSignOn(HttpServerRequest request) {
    return PATH.equals(request.path()) && request.method() == HttpMethod.GET;
  }

  /** Whether a request shows what is from the provider, and nothing that counts before that. */
  boolean isShown(HttpServerRequest request) {
    if (!enabled || AccessResource.isSignIn(request)) {
      return false;
    }
    String shown = request.getHeader(HttpHeaderNames.AUTHORIZATION);
    return shown == null
        ? request.getCookie(Authenticator.COOKIE) == null
            && request.cookies().stream().anyMatch(SingleSignOn::isOurs)
        : shown.regionMatches(true, 0, TOKEN, 0, TOKEN.length());
  }

  private static boolean isOurs(Cookie cookie) {
    return cookie.getName().startsWith(COOKIE);
  }

  /** Has the provider's keys tell who sends a request; fails with a {@link ServiceException}. */
  Uni<Void> recognize(RoutingContext context) {
    return provider
        .authenticate(context, identities)
        .onFailure()
        .transform(this::problem)
        .invoke(
            identity -> {
              if (identity != null) {
                context.put(KEY, SignedOn.of(identity));
              }
            })
        .replaceWithVoid();
  }

  /** Who was {@linkplain #recognize recognized}; null if nobody was. */
  static @Nullable SignedOn of(RoutingContext context) {
    return context.get(KEY);
  }

  /** Sends a browser to the provider; and to the dashboard once it has come back. */
  public Uni<HttpResult> signOn(RoutingContext context) {
    if (!enabled) {
      throw new ServiceException(
          ErrorCode.NOT_FOUND,
          "Single sign-on is not configured on this node. See docs/access.md.");
    }
    return provider
        .authenticate(context, identities)
        .onFailure(AuthenticationFailedException.class)
        .recoverWithNull() // what it had from before is over
        .flatMap(
            identity ->
                identity == null
                    ? toProvider(context)
                    : Uni.createFrom().item(in(context, SignedOn.of(identity))))
        .onFailure()
        .transform(this::problem);
  }

  private Uni<HttpResult> toProvider(RoutingContext context) {
    return provider
        .getChallenge(context)
        .map(
            challenge -> {
              if (challenge.status != 302) {
                throw new ServiceException(
                    ErrorCode.INVALID_TOKEN,
                    "The browser did not return the sign-on state cookie. Start the sign-on"
                        + " again.");
              }
              HttpResult answer = HttpResult.of(302).withHeader("Cache-Control", "no-store");
              for (var header : challenge.getHeaders().entrySet()) {
                answer = answer.withHeader(header.getKey().toString(), header.getValue());
              }
              return answer;
            });
  }

  /** To the page, wherever a proxy has it; a token from before would count first. */
  private static HttpResult in(RoutingContext context, SignedOn who) {
    Authenticator.remember(
        context, new Identity(Identity.Kind.SINGLE_SIGN_ON, who.name(), List.of()));
    Cookies.forget(context);
    return HttpResult.of(SIGNED_ON)
        .withHeader("Location", "../../../")
        .withHeader("Cache-Control", "no-store");
  }

  /** Has the browser forget its sign-on. The provider still knows it. */
  public static void signOut(RoutingContext context) {
    for (Cookie cookie : List.copyOf(context.request().cookies())) {
      if (isOurs(cookie)) {
        context.response().addCookie(Cookie.cookie(cookie.getName(), "").setPath("/").setMaxAge(0));
      }
    }
  }

  private ServiceException problem(Throwable failure) {
    if (failure instanceof ServiceException problem) {
      return problem;
    }
    LOG.debug("Single sign-on failed", failure);
    if (!(failure instanceof AuthenticationException)) {
      return new ServiceException(
              ErrorCode.UNAVAILABLE,
              "The identity provider is unreachable or returned an invalid response.")
          .header("Retry-After", "1");
    }
    return offer(
            new ServiceException(ErrorCode.INVALID_TOKEN, "Single sign-on failed. " + why(failure)))
        .header("WWW-Authenticate", Authenticator.CHALLENGE);
  }

  private static String why(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof InvalidJwtException invalid) {
        return invalid.hasErrorCode(ErrorCodes.EXPIRED)
            ? "The token has expired."
            : invalid.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)
                    || invalid.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)
                ? "The token's audience (aud) does not include Muster."
                : invalid.hasErrorCode(ErrorCodes.ISSUER_INVALID)
                        || invalid.hasErrorCode(ErrorCodes.ISSUER_MISSING)
                    ? "The token's issuer (iss) is not the configured provider."
                    : "The token is not signed by the provider.";
      }
    }
    return "Sign in again.";
  }
}
