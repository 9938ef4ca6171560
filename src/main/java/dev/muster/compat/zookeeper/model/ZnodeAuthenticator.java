package dev.muster.compat.zookeeper.model;

import dev.muster.access.identity.ClientCertificate;
import dev.muster.access.identity.Identity;
import dev.muster.access.identity.Principal;
import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.error.MusterException;
import dev.muster.service.ConnectionAccess;
import dev.muster.service.Policy;
import dev.muster.service.access.AuthenticationService;
import dev.muster.store.core.Acl;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Identifies ZooKeeper clients, which all get the roles of {@code zookeeper:anyone} as well. */
public final class ZnodeAuthenticator {
  private final Policy policy;
  private final AuthenticationService authentication;
  private final Tokens tokens;
  private final boolean trusted;
  private final Optional<String> superUser;

  /**
   * Creates an authenticator.
   *
   * @param trusted whether a client without a token has every permission
   * @param superUser the {@code name:hash} that bypasses ACLs
   */
  public ZnodeAuthenticator(
      Policy policy,
      AuthenticationService authentication,
      Tokens tokens,
      boolean trusted,
      Optional<String> superUser) {
    this.policy = policy;
    this.authentication = authentication;
    this.tokens = tokens;
    this.trusted = trusted;
    this.superUser = superUser;
  }

  ConnectionAccess byCertificate(String address, @Nullable X509Certificate certificate) {
    List<Principal> names = names(certificate);
    return new ConnectionAccess(
        policy,
        address,
        () -> trusted ? Identity.ANYONE : withSharedRoles(authentication.byCertificate(names)));
  }

  /** Identifies the client by its SASL id. It keeps the roles of its certificate. */
  ConnectionAccess bySasl(String address, String id, @Nullable X509Certificate certificate) {
    var principal = new Principal(Principal.Kind.SASL, id);
    List<Principal> names = names(certificate);
    return new ConnectionAccess(
        policy,
        address,
        () -> {
          var identity =
              new Identity(
                  Identity.Kind.SASL,
                  principal.toString(),
                  authentication.byCertificate(names).roles());
          return trusted
              ? Identity.ANYONE
              : withSharedRoles(authentication.withRolesOf(identity, principal));
        });
  }

  ConnectionAccess byToken(String address, String secret) {
    return new ConnectionAccess(
        policy, address, () -> withSharedRoles(authentication.bySecret(secret)));
  }

  private Identity withSharedRoles(Identity identity) {
    return authentication.withRolesOf(identity, Principal.ANY_ZOOKEEPER_CLIENT);
  }

  private static List<Principal> names(@Nullable X509Certificate certificate) {
    try {
      return certificate == null ? List.of() : ClientCertificate.principals(certificate);
    } catch (MusterException unreadable) {
      return List.of();
    }
  }

  /** Returns null unless the secret is a valid API token. Sign-in secrets are not accepted. */
  @Nullable Token findToken(String secret) {
    try {
      return tokens.authenticate(secret);
    } catch (MusterException invalid) {
      return null;
    }
  }

  boolean isExpired(@Nullable Token token) {
    return token != null && tokens.isExpired(token);
  }

  boolean isSuperUser(Acl.Principal id) {
    return superUser.filter(id.id()::equals).isPresent();
  }
}
