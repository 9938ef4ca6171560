package dev.muster.protocol.http;

import dev.muster.service.access.SsoSessionService;
import io.quarkus.oidc.AuthorizationCodeTokens;
import io.quarkus.oidc.OidcRequestContext;
import io.quarkus.oidc.OidcTenantConfig;
import io.quarkus.oidc.common.runtime.OidcCommonUtils;
import io.quarkus.oidc.runtime.CodeAuthenticationMechanism;
import io.quarkus.oidc.runtime.DefaultTokenStateManager;
import io.quarkus.oidc.runtime.OidcUtils;
import io.quarkus.oidc.runtime.TenantConfigContext;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.unchecked.Unchecked;
import io.vertx.core.http.Cookie;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;

/**
 * Keeps the single sign-on cookie small. Quarkus puts the provider's tokens into the cookie, which
 * needs no quorum, but a token that lists many groups overflows a proxy's buffers. Such tokens go
 * into the replicated store instead, and the cookie refers to them.
 */
@Singleton
@Alternative
@Priority(1)
public class SsoTokenStore extends DefaultTokenStateManager {
  /** nginx allows 4 KiB for all response headers by default. */
  private static final int COOKIE_CHARS_MAX = 2_800;

  /** Matches a reference to a stored session: its secret and its last modified revision. */
  private static final Pattern REFERENCE = Pattern.compile("([\\w-]+)~(\\d{1,18})");

  private static final String KEY = SsoTokenStore.class.getName();

  private final SsoSessionService sessions;

  SsoTokenStore(SsoSessionService sessions) {
    this.sessions = sessions;
  }

  private record Session(String secret, String encrypted) {}

  /**
   * Loads the session that the request refers to, if any. This precedes {@link #getTokens}, where
   * even a temporary failure would make Quarkus delete the cookie.
   */
  Uni<Void> load(RoutingContext context) {
    for (Cookie cookie : context.request().cookies()) {
      Matcher reference = REFERENCE.matcher(cookie.getValue());
      if (cookie.getName().startsWith(OidcUtils.SESSION_COOKIE_NAME) && reference.matches()) {
        String secret = reference.group(1);
        return sessions
            .find(HttpCalls.call(context), secret, Long.parseLong(reference.group(2)))
            .invoke(found -> found.ifPresent(value -> context.put(KEY, new Session(secret, value))))
            .replaceWithVoid();
      }
    }
    return Uni.createFrom().voidItem();
  }

  /** Deletes the session that the request refers to, if any. */
  Uni<Void> delete(RoutingContext context) {
    return load(context)
        .chain(() -> {
          Session session = context.get(KEY);
          return session == null ? Uni.createFrom().voidItem() : sessions.delete(session.secret);
        });
  }

  @Override
  public Uni<String> createTokenState(
      RoutingContext context,
      OidcTenantConfig config,
      AuthorizationCodeTokens tokens,
      OidcRequestContext<String> request) {
    return super.createTokenState(context, config, tokens, request)
        .flatMap(
            Unchecked.function(value ->
                value.length() <= COOKIE_CHARS_MAX
                    ? Uni.createFrom().item(value)
                    : store(context, tokens, value)));
  }

  @Override
  public Uni<AuthorizationCodeTokens> getTokens(
      RoutingContext context,
      OidcTenantConfig config,
      String cookie,
      OidcRequestContext<AuthorizationCodeTokens> request) {
    Session session = context.get(KEY);
    return Uni.createFrom()
        .item(
            Unchecked.supplier(() ->
                session == null
                    ? cookie
                    : OidcUtils.decryptString(session.encrypted, encryptionKey(session.secret))))
        .flatMap(value -> super.getTokens(context, config, value, request));
  }

  private Uni<String> store(RoutingContext context, AuthorizationCodeTokens tokens, String value)
      throws Exception {
    // A refresh keeps the secret, so that concurrent requests with the previous cookie succeed.
    Session refreshed = context.get(KEY);
    String secret =
        refreshed == null ? sessions.newSecret(subject(context, tokens)) : refreshed.secret;
    long maxAgeSeconds = context.get(CodeAuthenticationMechanism.SESSION_MAX_AGE_PARAM);
    return sessions
        .put(
            secret,
            OidcUtils.encryptString(value, encryptionKey(secret)),
            Duration.ofSeconds(maxAgeSeconds))
        .map(revision -> secret + "~" + revision);
  }

  private static String subject(RoutingContext context, AuthorizationCodeTokens tokens) {
    TenantConfigContext tenant = context.get(TenantConfigContext.class.getName());
    return OidcCommonUtils.decodeJwtContent(OidcUtils.decryptToken(tenant, tokens.getIdToken()))
        .getString("sub", "");
  }

  /** Derives the key from the browser's secret: unencrypted, the value is a valid cookie. */
  private static SecretKey encryptionKey(String secret) {
    return OidcUtils.createSecretKeyFromDigest(secret);
  }
}
