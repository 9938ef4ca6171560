package dev.muster.service.access;

import dev.muster.access.Authority;
import dev.muster.access.Holder;
import dev.muster.access.Holders;
import dev.muster.access.Identity;
import dev.muster.access.Rights;
import dev.muster.access.SignIns;
import dev.muster.access.Tokens;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Errors;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns credentials into an identity, for any protocol. Methods read only this node's state and are
 * cheap enough to repeat, so adapters pass them to {@link Call#authenticate}.
 */
@Singleton
public class AuthenticationService {
  private final ReplicatedStore store;
  private final Tokens tokens;
  private final SignIns signIns;
  private final Holders holders;
  private final Authority authority;

  public AuthenticationService(
      ReplicatedStore store, Tokens tokens, SignIns signIns, Holders holders, Authority authority) {
    this.store = store;
    this.tokens = tokens;
    this.signIns = signIns;
    this.holders = holders;
    this.authority = authority;
  }

  /**
   * Identifies the owner of an API token or a sign-in secret, or fails with {@link
   * ErrorCode#INVALID_TOKEN}.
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
    boolean behind = store.local().revision() < seenRevision;
    try {
      return SignIns.isSecret(secret)
          ? signIns.authenticate(secret)
          : tokens.authenticate(secret).identity();
    } catch (MusterException invalid) {
      throw behind ? notReplicated(seenRevision) : Errors.of(invalid);
    }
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
  public Identity byCertificate(List<Holder> names) {
    List<String> roles = holders.roles(store.local(), names);
    return roles.isEmpty()
        ? Caller.UNAUTHENTICATED
        : new Identity(Identity.Kind.CERTIFICATE, names.get(0).toString(), roles);
  }

  /**
   * Identifies a person by the names that the identity provider reported: the username, then the
   * groups.
   */
  public Identity bySingleSignOn(List<Holder> names) {
    List<String> roles = holders.roles(store.local(), names);
    return new Identity(
        Identity.Kind.SINGLE_SIGN_ON,
        names.get(0).toString(),
        roles,
        roles.isEmpty() ? names : List.of());
  }

  /** Adds the roles that are bound to a principal, such as {@link Holder#ANY_ZOOKEEPER_CLIENT}. */
  public Identity withRolesOf(Identity who, Holder holder) {
    List<String> roles = new ArrayList<>(who.roles());
    roles.addAll(holders.roles(store.local(), List.of(holder)));
    return new Identity(who.kind(), who.name(), roles);
  }

  /** Returns an identity's current grants. */
  public Rights rights(Identity who) {
    return authority.rights(store.local(), who);
  }
}
