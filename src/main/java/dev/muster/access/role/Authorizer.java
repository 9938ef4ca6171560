package dev.muster.access.role;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests for all protocols. Denies whatever no role of the caller grants. Thread-safe.
 */
public final class Authorizer {
  private volatile ParsedRoles parsed = new ParsedRoles(null, new ConcurrentHashMap<>());

  /** The roles that have been looked up in one version of their folder. */
  private record ParsedRoles(@Nullable Node folder, Map<String, Role> byName) {}

  public record Decision(boolean allowed, String reason) {}

  public boolean isAllowed(State state, Identity identity, Verb verb, Address address) {
    return findGrant(state, identity, grant -> grant.allows(verb, address)) != null;
  }

  /** Returns whether the verb is allowed on the address or on anything below it. */
  public boolean isAllowedAtOrBelow(State state, Identity identity, Verb verb, Address address) {
    return findGrant(state, identity, grant -> grant.allowsAtOrBelow(verb, address)) != null;
  }

  /** Returns whether the identity has any grant at, above or below the address. */
  public boolean hasAnyAccess(State state, Identity identity, Address address) {
    return findGrant(state, identity, grant -> grant.on().overlaps(address)) != null;
  }

  /** Returns a snapshot of the grants of all the identity's roles. */
  public EffectivePermissions permissions(State state, Identity identity) {
    List<Grant> grants =
        identity.roles().stream()
            .map(name -> findRole(state, name))
            .filter(Objects::nonNull)
            .flatMap(role -> role.grants().stream())
            .distinct()
            .toList();
    return grants.containsAll(EffectivePermissions.ALL.grants())
        ? EffectivePermissions.ALL
        : new EffectivePermissions(grants);
  }

  /** Decides like {@link #isAllowed}, and explains the decision. */
  public Decision explain(State state, Identity identity, Verb verb, Address address) {
    Match match = findGrant(state, identity, grant -> grant.allows(verb, address));
    String prefix = verb.text() + " on ";
    if (match != null) {
      return new Decision(
          true, "Role '" + match.role + "' grants " + prefix + match.grant.on() + ".");
    }
    String required = prefix + address;
    String assigned = String.join(", ", identity.roles());
    return new Decision(
        false,
        identity.roles().isEmpty()
            ? "No role is assigned, and " + required + " requires one."
            : "None of the assigned roles (" + assigned + ") grants " + required + ".");
  }

  private record Match(String role, Grant grant) {}

  private @Nullable Match findGrant(State state, Identity identity, Predicate<Grant> matches) {
    for (String name : identity.roles()) {
      Role role = findRole(state, name);
      if (role != null) {
        for (Grant grant : role.grants()) {
          if (matches.test(grant)) {
            return new Match(name, grant);
          }
        }
      }
    }
    return null;
  }

  private @Nullable Role findRole(State state, String name) {

    Node folder = state.tree().find(Roles.PATH);
    ParsedRoles current = parsed;
    if (current.folder != folder) {
      current = new ParsedRoles(folder, new ConcurrentHashMap<>());
      parsed = current;
    }
    Role known = current.byName.get(name);
    return known != null
        ? known
        : current.byName.computeIfAbsent(name, first -> Roles.find(state, name));
  }
}
