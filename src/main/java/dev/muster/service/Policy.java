package dev.muster.service;

import dev.muster.access.identity.Identity;
import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Authorizer;
import dev.muster.access.role.EffectivePermissions;
import dev.muster.audit.AuditLog;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The authorization, rate limits and audit log that every {@link Call} is subject to. */
@Singleton
public class Policy {
  private static final int NAMES_LISTED_MAX = 20;

  private final ReplicatedStore store;
  private final Authorizer authorizer;
  private final RateLimits rateLimits;
  private final AuditLog auditLog;
  private final RepeatedReveals repeatedReveals = new RepeatedReveals(System::nanoTime);
  private volatile BiConsumer<Call, Permission> refusals = (call, needed) -> {};

  public Policy(
      ReplicatedStore store, Authorizer authorizer, RateLimits rateLimits, AuditLog auditLog) {
    this.store = store;
    this.authorizer = authorizer;
    this.rateLimits = rateLimits;
    this.auditLog = auditLog;
  }

  /** Sets the listener for calls that end with 401 or 403. It must not block. */
  public void onRefusal(BiConsumer<Call, Permission> listener) {
    refusals = listener;
  }

  void refused(Call call, Permission needed) {
    refusals.accept(call, needed);
  }

  boolean allows(Identity identity, Permission permission) {
    if (identity == Identity.ANYONE) {
      return true;
    }
    Verb verb = permission.verb();
    if (verb == null) {
      return authorizer.hasAnyAccess(store.local(), identity, permission.resource());
    }
    return permission.orBelow()
        ? authorizer.isAllowedAtOrBelow(store.local(), identity, verb, permission.resource())
        : authorizer.isAllowed(store.local(), identity, verb, permission.resource());
  }

  void require(Identity identity, Permission permission) {
    if (!allows(identity, permission)) {
      throw denial(identity, permission);
    }
  }

  MusterException denial(Identity identity, Permission permission) {
    Verb verb = permission.verb();
    String detail = explainDenial(identity, verb, permission.resource());
    if (identity.hasUnknownGroups()) {
      detail +=
          " The provider's token has _claim_names instead of your groups, as happens with too many"
              + " groups. Let the provider send only the groups that are assigned to Muster.";
    }
    return new MusterException(ErrorCode.NOT_ALLOWED, detail)
        .with("verb", verb == null ? "anything" : verb.text())
        .with("on", permission.resource().toString());
  }

  private String explainDenial(Identity identity, @Nullable Verb verb, Address resource) {
    List<Principal> names = identity.unassigned();
    if (!names.isEmpty()) {
      return "Permission denied. No role is assigned to any of your identities: "
          + names.stream()
              .limit(NAMES_LISTED_MAX)
              .map(Principal::toString)
              .collect(Collectors.joining(", "))
          + (names.size() > NAMES_LISTED_MAX ? ", ..." : ".");
    }
    return verb == null
        ? "'%s' has no permissions on %s.".formatted(identity.name(), resource)
        : "Permission denied for '%s'. %s"
            .formatted(
                identity.name(),
                authorizer.explain(store.local(), identity, verb, resource).reason());
  }

  EffectivePermissions effectivePermissions(Identity identity) {
    return authorizer.permissions(store.local(), identity);
  }

  void checkRateLimit(Call call, Action action, Address resource) {
    rateLimits.check(store.local(), call, action, resource);
  }

  AuditLog auditLog() {
    return auditLog;
  }

  RepeatedReveals repeatedReveals() {
    return repeatedReveals;
  }

  ReplicatedStore store() {
    return store;
  }
}
