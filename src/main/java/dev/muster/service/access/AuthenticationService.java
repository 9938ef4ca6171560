package dev.muster.service.access;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.access.identity.Principal;
import dev.muster.access.identity.ServiceAccountTokens;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.EffectivePermissions;
import dev.muster.access.role.RoleBindings;
import dev.muster.access.token.Tokens;
import dev.muster.access.user.SignIns;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Errors;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns credentials into an identity, for any protocol. Methods read only this node's state and are
 * cheap enough to repeat, so adapters pass them to {@link Call#authenticate}.
 */
@Singleton
public class AuthenticationService {
  /** A JSON Web Token starts with a Base64-encoded object. */
  public static final String JWT_PREFIX = "eyJ";

  private final ReplicatedStore store;
  private final AuthenticationMode mode;
  private final Tokens tokens;
  private final SignIns signIns;
  private final RoleBindings bindings;
  private final Authorizer authorizer;
  private final Optional<ServiceAccountTokens> serviceAccounts;

  public AuthenticationService(
      ReplicatedStore store,
      AuthenticationMode mode,
      Tokens tokens,
      SignIns signIns,
      RoleBindings bindings,
      Authorizer authorizer,
      Optional<ServiceAccountTokens> serviceAccounts) {
    this.store = store;
    this.mode = mode;
    this.tokens = tokens;
    this.signIns = signIns;
    this.bindings = bindings;
    this.authorizer = authorizer;
    this.serviceAccounts = serviceAccounts;
  }

  /**
   * Identifies the owner of an API token, a sign-in secret or a service account token, or fails
   * with {@link ErrorCode#INVALID_TOKEN}. The error is retryable if this node cannot know yet.
   */
  public Identity bySecret(String secret) {
    return bySecret(secret, 0);
  }

  /**
   * Like {@link #bySecret(String)}, but fails with a retryable error if the secret may have been
   * created on another node and not replicated yet.
   *
   * @param seenRevision the newest revision that the caller has seen
   */
  public Identity bySecret(String secret, long seenRevision) {
    // Both are read first, because the node may catch up during the attempt.
    boolean hadState = store.hasState();
    State state = store.local();
    try {
      if (serviceAccounts.isPresent() && secret.startsWith(JWT_PREFIX)) {
        return byServiceAccount(serviceAccounts.get().verify(secret));
      }
      return SignIns.isSessionSecret(secret)
          ? signIns.authenticate(secret)
          : tokens.authenticate(secret).identity();
    } catch (MusterException invalid) {
      if (!hadState) {
        throw Errors.noState();
      }
      if (state.revision() < seenRevision) {
        throw notReplicated(seenRevision);
      }
      throw secret.startsWith(JWT_PREFIX) || SignIns.isSessionSecret(secret)
          ? Errors.of(invalid)
          : tokenError(state, invalid);
    }
  }

  /**
   * Names the cause if a token fails because of the node's setup, or because it comes too early.
   */
  private MusterException tokenError(State state, MusterException invalid) {
    if (mode != AuthenticationMode.TOKENS) {
      return new MusterException(
          ErrorCode.INVALID_TOKEN,
          "The token is unknown or has expired. Authentication is disabled on this node, so it"
              + " ignores a configured first token. Send no token, or "
              + (mode == AuthenticationMode.THIS_MACHINE
                  ? "set muster.access.tokens-on-loopback=true."
                  : "remove muster.insecure.no-tokens."));
    }
    return state.tree().find(Tokens.PATH) == null
        ? Errors.unavailable("This node has not received the cluster's first token yet. Try again.")
        : invalid;
  }

  /** Returns the roles of some names. A node without state cannot tell that they have none. */
  private List<String> rolesOf(List<Principal> principals) {
    boolean hadState = store.hasState();
    List<String> roles = bindings.roles(store.local(), principals);
    if (roles.isEmpty() && !principals.isEmpty() && !hadState) {
      throw Errors.noState();
    }
    return roles;
  }

  /** Returns whether a JSON Web Token is for {@link #bySecret}, and not for single sign-on. */
  public boolean isServiceAccountToken(String jwt) {
    return serviceAccounts.isPresent() && ServiceAccountTokens.isToken(jwt);
  }

  /** Any pod can get a valid token, so an account without a role is not authenticated at all. */
  private Identity byServiceAccount(List<Principal> principals) {
    String name = principals.get(0).toString();
    List<String> roles = bindings.roles(store.local(), principals);
    if (roles.isEmpty()) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN, "No role lists " + name + " among its holders.");
    }
    return new Identity(Identity.Kind.SERVICE_ACCOUNT, name, roles);
  }

  private static MusterException notReplicated(long revision) {
    return new MusterException(
            ErrorCode.REVISION_NOT_REACHED,
            "This node cannot verify your credentials until it reaches revision "
                + revision
                + ". Try again.")
        .header("Retry-After", "1");
  }

  /**
   * Identifies a client by the names in its verified certificate. Returns {@link
   * Caller#UNAUTHENTICATED} if no role is assigned to any of them.
   */
  public Identity byCertificate(List<Principal> principals) {
    List<String> roles = rolesOf(principals);
    return roles.isEmpty()
        ? Caller.UNAUTHENTICATED
        : new Identity(Identity.Kind.CERTIFICATE, principals.get(0).toString(), roles);
  }

  /**
   * Identifies a person by the names that the identity provider reported: the username, then the
   * groups.
   */
  public Identity bySingleSignOn(List<Principal> principals) {
    List<String> roles = rolesOf(principals);
    return new Identity(
        Identity.Kind.SINGLE_SIGN_ON,
        principals.get(0).toString(),
        roles,
        roles.isEmpty() ? principals : List.of(),
        false,
        null);
  }

  /**
   * Adds the roles that are bound to a principal, such as {@link Principal#ANY_ZOOKEEPER_CLIENT}.
   */
  public Identity withRolesOf(Identity identity, Principal principal) {
    List<String> roles = new ArrayList<>(identity.roles());
    roles.addAll(bindings.roles(store.local(), List.of(principal)));
    return new Identity(identity.kind(), identity.name(), roles);
  }

  public EffectivePermissions permissions(Identity identity) {
    return authorizer.permissions(store.local(), identity);
  }
}
