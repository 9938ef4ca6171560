package dev.muster.access.role;

import dev.muster.access.AccessNodes;
import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Refuses a write that removes the cluster's last administrator. An administrator is a valid token,
 * an enabled user or a role's holder with {@code admin} on {@code /access}, which is enough to
 * grant every other permission.
 *
 * <p>Each check fails with {@link ErrorCode#LAST_ADMINISTRATOR}, or returns guards on one remaining
 * administrator. Two concurrent writes thus cannot each remove one of the last two.
 */
public final class Administrators {
  /** Refuses nothing. On a node without authentication, every caller is an administrator. */
  public static final Administrators EVERY_CALLER = new Administrators(false, Set.of(), () -> 0);

  private static final Address ACCESS = Address.of("access");

  private final boolean needsCredentials;
  private final Set<Principal.Kind> holderKinds;
  private final ClusterClock clock;

  private Administrators(
      boolean needsCredentials, Set<Principal.Kind> holderKinds, ClusterClock clock) {
    this.needsCredentials = needsCredentials;
    this.holderKinds = Set.copyOf(holderKinds);
    this.clock = clock;
  }

  /**
   * Returns the checks for a node that requires authentication.
   *
   * @param holderKinds the kinds of holders that the node's REST API can authenticate
   */
  public static Administrators authenticated(Set<Principal.Kind> holderKinds, ClusterClock clock) {
    return new Administrators(true, holderKinds, clock);
  }

  /** Checks a write that leaves a token or user with these roles: none, if it becomes unusable. */
  public List<Guard> requireAfterAssigning(State state, Path credential, List<String> roles) {
    Map<Path, List<String>> assigned = assignedRoles(state);
    assigned.put(credential, roles);
    return requireOne(state, Roles.all(state), assigned);
  }

  /** Checks a write that replaces a role. A deleted role is one without grants. */
  List<Guard> requireAfterReplacing(State state, Role role) {
    List<Role> roles =
        Roles.all(state).stream().map(old -> old.name().equals(role.name()) ? role : old).toList();
    return requireOne(state, roles, assignedRoles(state));
  }

  private List<Guard> requireOne(State state, List<Role> roles, Map<Path, List<String>> assigned) {
    if (!needsCredentials) {
      return List.of();
    }
    List<Path> remaining = findOne(roles, assigned);
    if (remaining.isEmpty() && !findOne(Roles.all(state), assignedRoles(state)).isEmpty()) {
      throw new MusterException(
          ErrorCode.LAST_ADMINISTRATOR,
          "Nobody could administer the cluster after this change. First create another token or"
              + " user with the role 'admin'.");
    }
    return remaining.stream().map(path -> Guard.asRead(path, state.tree().find(path))).toList();
  }

  /** Returns the paths of one administrator's role and credential, or none if there is nobody. */
  private List<Path> findOne(List<Role> roles, Map<Path, List<String>> assigned) {
    for (Role role : roles) {
      if (role.grants().stream().noneMatch(grant -> grant.allows(Verb.ADMIN, ACCESS))) {
        continue;
      }
      Path rolePath = Roles.PATH.child(role.name());
      if (role.principals().stream().map(Principal::kind).anyMatch(holderKinds::contains)) {
        return List.of(rolePath);
      }
      for (Map.Entry<Path, List<String>> credential : assigned.entrySet()) {
        if (credential.getValue().contains(role.name())) {
          return List.of(rolePath, credential.getKey());
        }
      }
    }
    return List.of();
  }

  /** Returns the roles of all tokens and users that can authenticate now. */
  private Map<Path, List<String>> assignedRoles(State state) {
    Map<Path, List<String>> assigned = new LinkedHashMap<>();
    for (Path folder : List.of(AccessNodes.TOKENS, AccessNodes.USERS)) {
      for (Map.Entry<String, Node> credential : state.tree().children(folder).entrySet()) {
        if (isUsable(credential.getValue())) {
          assigned.put(
              folder.trustedChild(credential.getKey()), AccessNodes.roles(credential.getValue()));
        }
      }
    }
    return assigned;
  }

  private boolean isUsable(Node credential) {
    String expiresMillis = credential.attributes().get(AccessNodes.EXPIRES);
    return !credential.attributes().containsKey(AccessNodes.DISABLED)
        && (expiresMillis == null || Long.parseLong(expiresMillis) > clock.millis());
  }
}
