package dev.muster.protocol.http;

import dev.muster.access.identity.Principal;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import io.quarkus.security.identity.SecurityIdentity;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.jwt.JsonWebToken;

/** Reads the user and the groups from a verified token of the single sign-on provider. */
@Singleton
class ProviderClaims {
  private static final String USER_CLAIM = "quarkus.oidc.token.principal-claim";
  private static final String SCOPES = "quarkus.oidc.authentication.scopes";

  private final String userClaim;
  private final List<String> groupClaims;
  private final List<String> scopes;

  ProviderClaims(
      @ConfigProperty(name = USER_CLAIM) Optional<String> userClaim,
      @ConfigProperty(name = "quarkus.oidc.roles.role-claim-path")
          Optional<List<String>> groupClaims,
      @ConfigProperty(name = SCOPES) Optional<List<String>> scopes) {
    this.userClaim = userClaim.orElse("upn, preferred_username or sub");
    this.groupClaims = groupClaims.orElse(List.of());
    this.scopes = scopes.orElse(List.of());
  }

  /**
   * A user of the provider.
   *
   * @param names the username, then the groups
   * @param omitsGroups whether the token refers to another source instead of listing the groups
   */
  record Account(List<Principal> names, boolean omitsGroups) {}

  /** Returns the token's user, or fails with {@link ErrorCode#INVALID_TOKEN} if it names none. */
  Account account(SecurityIdentity identity) {
    String user = identity.getPrincipal().getName();
    if (user == null || user.isBlank()) {
      throw noUser();
    }
    Stream<Principal> groups =
        identity.getRoles().stream()
            .sorted()
            .map(name -> new Principal(Principal.Kind.GROUP, name));
    return new Account(
        Stream.concat(Stream.of(new Principal(Principal.Kind.SSO, user)), groups).toList(),
        omitsGroups(identity));
  }

  /** Entra ID sends such a distributed claim for a user with more than 200 groups. */
  private boolean omitsGroups(SecurityIdentity identity) {
    return identity.getPrincipal() instanceof JsonWebToken token
        && token.<Object>getClaim("_claim_names") instanceof Map<?, ?> distributed
        && groupClaims.stream().anyMatch(distributed::containsKey);
  }

  private MusterException noUser() {
    String requested =
        Stream.concat(Stream.of("openid"), scopes.stream())
            .distinct()
            .collect(Collectors.joining(" "));
    return new MusterException(
        ErrorCode.INVALID_TOKEN,
        ("Single sign-on failed. The token lacks the claim that names the user: %s (%s). Request a"
                + " scope that supplies it. The dashboard requests the scopes '%s' (%s).")
            .formatted(userClaim, USER_CLAIM, requested, SCOPES));
  }
}
