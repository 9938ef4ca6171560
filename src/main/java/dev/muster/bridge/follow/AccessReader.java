package dev.muster.bridge.follow;

import dev.muster.access.AccessNodes;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.ResourceAddresses;
import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.bridge.follow.NamespaceSetup.SetupAccess;
import dev.muster.bridge.follow.NamespaceSetup.SetupRole;
import dev.muster.bridge.follow.NamespaceSetup.SetupToken;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Collects the roles and tokens that reach a namespace, cut down to their rights in it. Those that
 * administer the cluster or serve a bridge are left out, because each cluster has its own.
 *
 * @param caller the name of the token that asks
 */
record AccessReader(State state, String namespace, String caller) {
  private static final Address ACCESS = Address.of("access");

  /** Returns the access, and adds a gap for whatever reaches the namespace but is not in it. */
  SetupAccess read(List<FailoverGap> gaps) {
    Set<String> administering = namesOfRolesWithAdminOn(ACCESS);
    Set<String> staying = namesOfRolesWithAdminOn(ResourceAddresses.STANDBY);
    staying.addAll(administering);
    Map<String, SetupRole> roles = new TreeMap<>();
    for (Role role : Roles.all(state)) {
      if (!staying.contains(role.name()) && !Role.BUILT_IN.contains(role)) {
        addRole(role, roles, gaps);
      }
    }
    List<SetupToken> tokens = new ArrayList<>();
    List<String> administrators = new ArrayList<>();
    Tokens.nodes(state)
        .forEach((name, node) -> {
          Token token = Token.of(name, node);
          List<String> own = token.roles().stream().filter(roles::containsKey).toList();
          if (name.equals(caller)) {
            return;
          }
          if (!Collections.disjoint(token.roles(), administering)) {
            administrators.add(name);
          } else if (Collections.disjoint(token.roles(), staying)) {
            if (token.roles().contains(Role.READER.name())) {
              gaps.add(
                  gap(
                      "token",
                      name,
                      "Its role 'reader' covers the whole cluster, and is not followed."));
            }
            if (!own.isEmpty()) {
              tokens.add(new SetupToken(name, Tokens.digest(node), own, token.expiresMillis()));
            }
          }
        });
    Node users = state.tree().find(AccessNodes.USERS);
    (users == null ? Map.<String, Node>of() : users.children())
        .forEach((name, node) -> {
          if (!Collections.disjoint(AccessNodes.roles(node), roles.keySet())) {
            gaps.add(gap("user", name, "Users and their passwords are not followed."));
          }
        });
    var record = new StandbyRecord(state, namespace);
    Map<String, String> inherited = new TreeMap<>(record.texts(StandbyRecord.INHERITED_ROLES));
    inherited.keySet().removeAll(staying); // These are not sent, although they still exist.
    return new SetupAccess(
        List.copyOf(roles.values()), tokens, revoked(record), inherited, administrators);
  }

  private Set<String> namesOfRolesWithAdminOn(Address address) {
    return Roles.all(state).stream()
        .filter(role -> role.grants().stream().anyMatch(grant -> grant.allows(Verb.ADMIN, address)))
        .map(Role::name)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private void addRole(Role role, Map<String, SetupRole> roles, List<FailoverGap> gaps) {
    Address home = Address.of(TreeAddresses.NAMESPACES, namespace);
    List<String> grants =
        role.grants().stream()
            .filter(grant -> grant.on().overlaps(home))
            .map(AccessReader::relativeLine)
            .toList();
    if (grants.isEmpty()) {
      return;
    }
    List<String> holders = role.principals().stream().map(Object::toString).toList();
    roles.put(role.name(), new SetupRole(role.name(), role.description(), grants, holders));
    if (!role.grants().stream().allMatch(grant -> home.covers(grant.on()))) {
      gaps.add(
          gap(
              "role",
              role.name(),
              "Its grants outside the namespace are not followed. Give each namespace a role of its own."));
    }
  }

  /** The region that this one was promoted from may still have these, and may follow it later. */
  private List<SetupToken> revoked(StandbyRecord record) {
    Map<String, Node> current = Tokens.nodes(state);
    List<SetupToken> revoked = new ArrayList<>();
    new TreeMap<>(record.inheritedTokens())
        .forEach((name, digest) -> {
          Node node = current.get(name);
          if (node == null || !Tokens.digest(node).equals(digest)) {
            revoked.add(new SetupToken(name, digest, List.of(), null));
          }
        });
    return revoked;
  }

  /** Formats a grant with its address relative to the namespace that it reaches. */
  static String relativeLine(Grant grant) {
    return new Grant(grant.verbs(), new Address(grant.on().segments().stream().skip(2).toList()))
        .toLine();
  }

  static FailoverGap gap(String what, String name, String detail) {
    return new FailoverGap(FailoverGap.ACCESS, what + " " + name, detail);
  }
}
