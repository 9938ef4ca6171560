package dev.muster.protocol.http;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.ClientCertificate;
import dev.muster.access.identity.Identity;
import dev.muster.access.identity.Principal;
import dev.muster.access.token.Tokens;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Caller;
import dev.muster.service.access.AuthenticationService;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the credentials in an HTTP request: a bearer token, a sign-in cookie, single sign-on or a
 * client certificate, in that order.
 */
@Singleton
public class Authenticator {
  /** The cookie that holds a browser's token or sign-in secret. */
  public static final String COOKIE = "muster-token";

  private static final String BEARER = "Bearer ";

  private final AuthenticationMode authenticationMode;
  private final AuthenticationService authentication;
  private final SingleSignOn singleSignOn;

  Authenticator(
      AuthenticationMode authenticationMode,
      AuthenticationService authentication,
      SingleSignOn singleSignOn) {
    this.authenticationMode = authenticationMode;
    this.authentication = authentication;
    this.singleSignOn = singleSignOn;
  }

  public Uni<Supplier<Identity>> credentials(RoutingContext context) {
    String header = context.request().getHeader(HttpHeaderNames.AUTHORIZATION);
    if (header == null && authenticationMode != AuthenticationMode.TOKENS) {
      return anonymous(context, Identity.ANYONE);
    }
    String secret = header == null ? Cookies.session(context) : bearerToken(header);
    boolean fromProvider =
        secret == null
            ? singleSignOn.hasSession(context)
            : header != null
                && singleSignOn.isProviderToken(secret)
                && !authentication.isServiceAccountToken(secret);
    if (fromProvider) {
      return singleSignOn.verify(context).map(account -> () -> byAccount(account.get()));
    }
    return secret == null
        ? toUni(() -> byCertificate(context.request()))
        : credentialsForSecret(context, secret);
  }

  /**
   * Like {@link #adapterCredentials}, for a gRPC call: its token, or else its client certificate.
   */
  public Supplier<Identity> grpcCredentials(HttpServerRequest request, String token) {
    if (authenticationMode != AuthenticationMode.TOKENS && !token.contains(Tokens.PREFIX)) {
      if (authenticationMode == AuthenticationMode.THIS_MACHINE) {
        Origins.requireDirect(request);
      }
      return () -> Identity.ANYONE;
    }
    return token.isEmpty() ? () -> byCertificate(request) : () -> authentication.bySecret(token);
  }

  /** Returns the credentials for a token or sign-in secret that the caller has extracted. */
  public Uni<Supplier<Identity>> credentialsForSecret(RoutingContext context, String secret) {
    long seenRevision = Headers.revision(context, Headers.MIN_REVISION);
    return toUni(() -> authentication.bySecret(secret, seenRevision));
  }

  /**
   * Returns the credentials of another product's client. A node without authentication ignores
   * them, because applications still send those of the server that Muster replaces.
   *
   * @param token the token from the protocol's own header or parameter, or an empty string
   */
  public Uni<Supplier<Identity>> adapterCredentials(RoutingContext context, String token) {
    String sent =
        token.isEmpty() ? context.request().getHeader(HttpHeaderNames.AUTHORIZATION) : token;
    if (authenticationMode != AuthenticationMode.TOKENS
        && (sent == null || !sent.contains(Tokens.PREFIX))) {
      return anonymous(context, Identity.ANYONE);
    }
    return token.isEmpty() ? credentials(context) : credentialsForSecret(context, token);
  }

  /** Ignores any credentials and grants no permissions, for routes such as sign-in. */
  public Uni<Supplier<Identity>> unauthenticated(RoutingContext context) {
    return anonymous(context, Caller.UNAUTHENTICATED);
  }

  /** Adds the supported authentication methods to a 401 error. */
  public void addChallenge(MusterException error) {
    error.header("WWW-Authenticate", "Bearer realm=\"muster\"");
    if (singleSignOn.isEnabled()) {
      error.with("singleSignOn", true);
    }
  }

  private Uni<Supplier<Identity>> anonymous(RoutingContext context, Identity identity) {
    if (authenticationMode == AuthenticationMode.THIS_MACHINE) {
      Origins.requireDirect(context.request());
    }
    return toUni(() -> identity);
  }

  private static Uni<Supplier<Identity>> toUni(Supplier<Identity> credentials) {
    return Uni.createFrom().<Supplier<Identity>>item(credentials);
  }

  private static String bearerToken(String header) {
    if (!header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN,
          "The Authorization header must be `Bearer <token>`. To use a password, sign in at"
              + " /api/v1/access/session. For programs, create a token.");
    }
    return header.substring(BEARER.length()).trim();
  }

  private Identity byAccount(ProviderClaims.Account account) {
    Identity identity = authentication.bySingleSignOn(account.names());
    return account.omitsGroups() ? identity.withUnknownGroups() : identity;
  }

  private Identity byCertificate(HttpServerRequest request) {
    var certificate = ClientCertificate.find(request.isSSL() ? request.sslSession() : null);
    List<Principal> names = ClientCertificates.names(certificate);
    Identity identity = authentication.byCertificate(names);
    if (certificate != null && identity != Caller.UNAUTHENTICATED) {
      return identity.withCertificate(certificate);
    }
    String detail = "Authentication required. Send `Authorization: Bearer <token>`.";
    if (!names.isEmpty()) {
      detail +=
          " No role is assigned to the names in the client certificate: "
              + names.stream().map(Principal::toString).collect(Collectors.joining(", ", "", "."));
    }
    throw new MusterException(ErrorCode.TOKEN_NEEDED, detail);
  }
}
