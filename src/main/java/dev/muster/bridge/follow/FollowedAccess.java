package dev.muster.bridge.follow;

import dev.muster.access.AccessLimits;
import dev.muster.access.AccessNodes;
import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.audit.AuditOutbox;
import dev.muster.audit.AuditedOperation;
import dev.muster.bridge.follow.NamespaceSetup.SetupAccess;
import dev.muster.bridge.follow.NamespaceSetup.SetupRole;
import dev.muster.bridge.follow.NamespaceSetup.SetupToken;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives a namespace the roles and tokens of the one that it follows, in one transaction.
 *
 * <p>A followed role has grants only in this namespace, and a followed token gets only followed
 * roles. A name that this cluster uses for anything else is never taken over. Tokens with the same
 * digest are one token, so the bridges of several namespaces can each add their roles to it.
 * Single-use.
 */
final class FollowedAccess {
  /**
   * The roles and tokens that are followed.
   *
   * @param roles a hash of each as it was last written. An edit in this cluster is overwritten, so
   *     that the role's tokens neither gain rights nor stop working
   * @param tokens the digest of each
   * @param ownRoles the roles that this cluster had before, which stay when the following ends
   * @param ownTokens likewise the tokens
   */
  record Marks(
      Map<String, String> roles,
      Map<String, String> tokens,
      Set<String> ownRoles,
      Set<String> ownTokens) {
    static final Marks NONE = new Marks(Map.of(), Map.of(), Set.of(), Set.of());
  }

  private final State state;
  private final String namespace;
  private final Address home;
  private final StandbyRecord record;
  private Marks before;
  private final Marks after =
      new Marks(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
  private final Map<String, Role> localRoles = new HashMap<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<FailoverGap> gaps = new ArrayList<>();

  /** The roles of each token once the changes are made. */
  private final Map<String, List<String>> assigned = new HashMap<>();

  FollowedAccess(State state, String namespace) {
    this.state = state;
    this.namespace = namespace;
    this.home = Address.of(TreeAddresses.NAMESPACES, namespace);
    this.record = new StandbyRecord(state, namespace);
    this.before = record.accessMarks();
    Roles.all(state).forEach(role -> localRoles.put(role.name(), role));
    Tokens.nodes(state).forEach((name, node) -> assigned.put(name, AccessNodes.roles(node)));
  }

  /** Writes what differs, and returns what cannot be followed. Blocks. */
  List<FailoverGap> sync(ReplicatedStore store, FollowPlan.Target target, SetupAccess wanted) {
    if (!record.has(StandbyRecord.ACCESS)) {
      before = handedOver(wanted.inheritedRoles());
    }
    wanted.roles().forEach(this::followRole);
    Set<String> managed = new HashSet<>(before.roles.keySet());
    managed.addAll(after.roles.keySet());
    Map<String, SetupToken> tokens = new TreeMap<>();
    wanted.tokens().forEach(token -> tokens.put(token.name(), token));
    Set<String> deleted = new HashSet<>();
    for (SetupToken token : wanted.revoked()) {
      if (has(token.name(), token.digest()) && deleted.add(token.name())) {
        putToken(token.name(), token.digest(), List.of(), null);
      }
    }
    before.tokens.forEach((name, digest) -> {
      SetupToken next = tokens.get(name);
      if (!deleted.contains(name) && (next == null || !next.digest().equals(digest))) {
        removeRoles(name, digest, managed);
      }
    });
    tokens.values().forEach(token -> followToken(token, managed));
    before.roles.keySet().stream()
        .filter(name -> !after.roles.containsKey(name))
        .forEach(this::removeRole);
    for (String name : wanted.administrators()) {
      if (!assigned.containsKey(name)) {
        gaps.add(
            AccessReader.gap(
                "token", name, "It administers the primary's cluster, and so is not followed."));
      }
    }
    if (!changes.isEmpty()) {
      changes.addAll(
          target.audit(
              Map.of("roles", "" + after.roles.size(), "tokens", "" + after.tokens.size())));
    }
    if (!changes.isEmpty() || !after.equals(record.accessMarks())) {
      changes.addAll(record.put(StandbyRecord.ACCESS, after));
      write(store);
    }
    return gaps;
  }

  /**
   * Returns the marks with which an old primary starts to follow. Its roles that are still as the
   * new primary inherited them count as followed, so that they get the edits made since the
   * promotion.
   */
  private Marks handedOver(Map<String, String> inherited) {
    Map<String, String> roles = new TreeMap<>();
    localRoles.forEach((name, role) -> {
      if (role.grants().stream().allMatch(grant -> home.covers(grant.on()))
          && hash(role).equals(inherited.get(name))) {
        roles.put(name, hash(role));
      }
    });
    return new Marks(roles, Map.of(), roles.keySet(), Set.of());
  }

  /** Removes what the following has added, because its revocations no longer arrive. Blocks. */
  void withdraw(ReplicatedStore store) {
    Set<String> added = new HashSet<>(before.roles.keySet());
    added.removeAll(before.ownRoles);
    before.tokens.forEach((name, digest) ->
        removeRoles(name, digest, before.ownTokens.contains(name) ? added : before.roles.keySet()));
    added.forEach(this::removeRole);
    changes.addAll(record.delete(StandbyRecord.ACCESS));
    changes.addAll(
        AuditOutbox.recordSuccess(
            new AuditedOperation(
                "bridge.apply",
                "namespaces/" + namespace + "/bridges",
                "",
                "Withdrew the followed roles and tokens",
                "",
                Map.of())));
    write(store);
  }

  private void write(ReplicatedStore store) {
    Guard unchanged =
        state.tree().find(AccessNodes.PATH) == null
            ? new Guard.Absent(AccessNodes.PATH)
            : new Guard.Unchanged(AccessNodes.PATH, state.revision());
    Follower.write(new GuardedStore(store, unchanged, record.unchanged()), changes);
  }

  private void followRole(SetupRole sent) {
    String name = sent.name();
    if (!Role.isValidName(name)) {
      throw new RemoteException("The other region has sent an invalid name of a role.");
    }
    var role =
        new Role(
            name,
            sent.description(),
            sent.grants().stream().map(this::inNamespace).toList(),
            sent.holders().stream().map(Principal::parse).toList());
    Role local = localRoles.get(name);
    boolean isFollowed = before.roles.containsKey(name);
    if (local != null && !isFollowed && !hash(local).equals(hash(role))) {
      gaps.add(AccessReader.gap("role", name, "This cluster has a different role of that name."));
      return;
    }
    if (local == null) {
      AccessLimits.checkCount(
          "roles", localRoles.size() - Role.BUILT_IN.size(), AccessLimits.ROLES_MAX);
    } else if (!isFollowed || before.ownRoles.contains(name)) {
      after.ownRoles.add(name);
    }
    after.roles.put(name, hash(role));
    if (!role.equals(localRoles.put(name, role))) {
      changes.addAll(Roles.changesToStore(role));
    }
  }

  private Grant inNamespace(String line) {
    Grant relative = Grant.parseLine(line);
    List<String> segments = new ArrayList<>(home.segments());
    segments.addAll(relative.on().segments());
    return new Grant(relative.verbs(), Address.parse(new Address(segments).toString()));
  }

  /** The hash is the same in a region where the namespace has another name. */
  private String hash(Role role) {
    return FollowRecord.hash(
        role.grants().stream()
                .map(grant ->
                    home.covers(grant.on())
                        ? "in " + AccessReader.relativeLine(grant)
                        : grant.toLine())
                .sorted()
                .toList()
            + "\n"
            + role.principals().stream().map(Object::toString).sorted().toList());
  }

  /** A role that is still assigned keeps its name, which a later role must not inherit. */
  private void removeRole(String name) {
    Role local = localRoles.get(name);
    if (local == null || !hash(local).equals(before.roles.get(name))) {
      return;
    }
    boolean isAssigned =
        assigned.values().stream().anyMatch(roles -> roles.contains(name))
            || state.tree().children(AccessNodes.USERS).values().stream()
                .anyMatch(user -> AccessNodes.roles(user).contains(name));
    changes.addAll(
        isAssigned
            ? Roles.changesToStore(new Role(name, local.description(), List.of()))
            : List.of(new Change.Delete(Roles.PATH.child(name))));
  }

  private void followToken(SetupToken token, Set<String> managed) {
    String name = token.name();
    if (!Role.isValidName(name) || !token.digest().matches("[0-9a-f]{64}")) {
      throw new RemoteException("The other region has sent an invalid token.");
    }
    // A followed token that is gone has been revoked here. Its mark keeps it from returning.
    if (token.digest().equals(before.tokens.get(name)) && !has(name, token.digest())) {
      after.tokens.put(name, token.digest());
      gaps.add(
          AccessReader.gap(
              "token", name, "It was revoked in this cluster. Revoke it in the primary too."));
      return;
    }
    if (assigned.containsKey(name) && !has(name, token.digest())) {
      gaps.add(AccessReader.gap("token", name, "This cluster has a different token of that name."));
      return;
    }
    Set<String> roles = new TreeSet<>(assigned.getOrDefault(name, List.of()));
    roles.removeAll(managed);
    token.roles().stream().filter(after.roles::containsKey).forEach(roles::add);
    Limits.requireAtMost(
        "access.roles", roles.size(), AccessLimits.ROLES_PER_IDENTITY_MAX, "roles");
    for (String role : token.roles()) {
      if (!roles.contains(role)) {
        gaps.add(AccessReader.gap("token", name, "Its role '" + role + "' is not followed."));
      }
    }
    // A token that is marked but not stored would count as revoked after a promotion.
    if (!roles.isEmpty()) {
      after.tokens.put(name, token.digest());
      if (!assigned.containsKey(name)) {
        AccessLimits.checkCount("tokens", assigned.size(), AccessLimits.TOKENS_MAX);
      } else if (!before.tokens.containsKey(name) || before.ownTokens.contains(name)) {
        after.ownTokens.add(name);
      }
    }
    putToken(name, token.digest(), List.copyOf(roles), token.expiresMillis());
  }

  private void removeRoles(String name, String digest, Set<String> removed) {
    if (has(name, digest)) {
      Token token = Token.of(name, Objects.requireNonNull(Tokens.nodes(state).get(name)));
      List<String> kept = token.roles().stream().filter(role -> !removed.contains(role)).toList();
      putToken(name, digest, kept, token.expiresMillis());
    }
  }

  private boolean has(String name, String digest) {
    Node node = Tokens.nodes(state).get(name);
    return node != null && assigned.containsKey(name) && Tokens.digest(node).equals(digest);
  }

  /**
   * Stores a token, or deletes it if it has no roles. A changed token is created anew, so that a
   * concurrent record of its last use cannot bring its old roles back.
   */
  private void putToken(
      String name, String digest, List<String> roles, @Nullable Long expiresMillis) {
    String createdBy = "bridge:" + namespace;
    if (has(name, digest)) {
      Token local = Token.of(name, Objects.requireNonNull(Tokens.nodes(state).get(name)));
      if (!roles.isEmpty()
          && Set.copyOf(local.roles()).equals(Set.copyOf(roles))
          && Objects.equals(local.expiresMillis(), expiresMillis)) {
        return;
      }
      createdBy = local.createdBy();
      changes.add(new Change.Delete(Tokens.PATH.child(name)));
      assigned.remove(name);
    }
    if (!roles.isEmpty()) {
      changes.addAll(Tokens.changesToCreate(name, digest, roles, createdBy, expiresMillis));
      assigned.put(name, roles);
    }
  }
}
