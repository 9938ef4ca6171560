package dev.muster.service;

import dev.muster.access.Address;
import dev.muster.access.Authority;
import dev.muster.access.Holder;
import dev.muster.access.Identity;
import dev.muster.access.Rights;
import dev.muster.access.Verb;
import dev.muster.audit.Journal;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.ReplicatedStore;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The authorization, rate limits and audit log that every {@link Call} is subject to. */
@Singleton
public class Policy {
  private static final int NAMES_LISTED_MAX = 20;

  private final ReplicatedStore store;
  private final Authority authority;
  private final RateLimits rateLimits;
  private final Journal journal;

  public Policy(
      ReplicatedStore store, Authority authority, RateLimits rateLimits, Journal journal) {
    this.store = store;
    this.authority = authority;
    this.rateLimits = rateLimits;
    this.journal = journal;
  }

  boolean allows(Identity who, Permission permission) {
    if (who == Identity.ANYONE) {
      return true;
    }
    Verb verb = permission.verb();
    return verb == null
        ? authority.reaches(store.local(), who, permission.on())
        : authority.may(store.local(), who, verb, permission.on());
  }

  void require(Identity who, Permission permission) {
    if (!allows(who, permission)) {
      throw denial(who, permission);
    }
  }

  MusterException denial(Identity who, Permission permission) {
    Verb verb = permission.verb();
    return new MusterException(ErrorCode.NOT_ALLOWED, explainDenial(who, verb, permission.on()))
        .with("verb", verb == null ? "anything" : verb.text())
        .with("on", permission.on().toString());
  }

  private String explainDenial(Identity who, @Nullable Verb verb, Address on) {
    List<Holder> names = who.unassigned();
    if (!names.isEmpty()) {
      return "Permission denied. No role is assigned to any of your identities: "
          + names.stream()
              .limit(NAMES_LISTED_MAX)
              .map(Holder::toString)
              .collect(Collectors.joining(", "))
          + (names.size() > NAMES_LISTED_MAX ? ", ..." : ".");
    }
    return verb == null
        ? "'%s' has no permissions on %s.".formatted(who.name(), on)
        : "Permission denied for '%s'. %s"
            .formatted(who.name(), authority.explain(store.local(), who, verb, on).why());
  }

  Rights rights(Identity who) {
    return authority.rights(store.local(), who);
  }

  void checkRateLimit(Caller caller, Action action, Address on) {
    rateLimits.check(store.local(), caller, action, on);
  }

  Journal journal() {
    return journal;
  }

  ReplicatedStore store() {
    return store;
  }
}
