package dev.muster.service;

import dev.muster.access.AccessNodes;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.role.EffectivePermissions;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link Policy} synchronously to a long-lived connection, whose requests are too
 * frequent for a {@link Call} each. Only denials are audited, and nothing is rate-limited.
 *
 * <p>The identity and its grants are cached until any token or role changes. Thread-safe.
 */
public final class ConnectionAccess {
  private final Policy policy;
  private final String address;
  private final Supplier<Identity> credentials;
  private volatile ResolvedAccess resolved;

  /** The identity and grants that the credentials resolved to at one version of the access data. */
  private record ResolvedAccess(
      @Nullable Node accessData, boolean valid, Identity identity, EffectivePermissions rights) {}

  /** Authenticates a connection. The supplier throws a {@link MusterException} once revoked. */
  public ConnectionAccess(Policy policy, String address, Supplier<Identity> credentials) {
    this.policy = policy;
    this.address = address;
    this.credentials = credentials;
    this.resolved = resolve();
  }

  public Identity identity() {
    return current().identity();
  }

  public boolean isRevoked() {
    return !current().valid();
  }

  public EffectivePermissions permissions() {
    return current().rights();
  }

  /** Returns the error for a permission that {@link #permissions} do not include. */
  public MusterException denial(Permission missing) {
    return policy.denial(identity(), missing);
  }

  /** Audits a failed request without waiting for the write, which would stall the connection. */
  public void audit(Action action, Address subject, MusterException error) {
    new Call(policy, Caller.unauthenticated(address, ""))
        .authenticate(this::identity)
        .withAuditSubject(subject)
        .reject(action, error)
        .subscribe()
        .with(written -> {});
  }

  private ResolvedAccess current() {
    ResolvedAccess last = resolved;
    if (last.identity() != Identity.ANYONE && last.accessData() != accessData()) {
      last = resolve();
      resolved = last;
    }
    return last;
  }

  private ResolvedAccess resolve() {
    Node version = accessData(); // Read first, so that the grants are at least as new.
    try {
      Identity identity = credentials.get();
      return new ResolvedAccess(version, true, identity, policy.effectivePermissions(identity));
    } catch (MusterException revoked) {
      return new ResolvedAccess(version, false, Caller.UNAUTHENTICATED, EffectivePermissions.NONE);
    }
  }

  private @Nullable Node accessData() {
    return policy.store().local().tree().find(AccessNodes.PATH);
  }
}
