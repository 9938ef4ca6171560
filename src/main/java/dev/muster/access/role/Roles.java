package dev.muster.access.role;

import dev.muster.access.AccessLimits;
import dev.muster.access.AccessNodes;
import dev.muster.access.AccessWrites;
import dev.muster.audit.AuditedOperation;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Stores custom roles, and looks up both custom and built-in roles. Thread-safe and non-blocking.
 * Futures fail with {@link MusterException} if a write is rejected.
 */
public final class Roles {
  public static final Path PATH = Path.of("/muster/access/roles");

  private final OptimisticWriter writer;
  private final Administrators administrators;

  public Roles(OptimisticWriter writer, Administrators administrators) {
    this.writer = writer;
    this.administrators = administrators;
  }

  public record Written(Role role, boolean created, long revision) {}

  /** Creates or replaces a role. The change applies at once to everyone who has the role. */
  public CompletableFuture<Written> put(
      Role role, Precondition precondition, AuditedOperation event) {
    return writer.run(
        PATH,
        state -> {
          requireCustomName(role.name());
          if (!role.equals(find(state, role.name()))) {
            FollowedRoles.requireNotFollowed(state, role.name());
          }
          Path path = PATH.child(role.name());
          Node existing = state.tree().find(path);
          Guard unchanged =
              AccessWrites.guard(precondition, "the role '" + role.name() + "'", path, existing);
          if (existing == null) {
            AccessLimits.checkCount("roles", nodes(state).size(), AccessLimits.ROLES_MAX);
          }
          List<Guard> guards = new ArrayList<>(List.of(unchanged));
          guards.addAll(administrators.requireAfterReplacing(state, role));
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Ensure(PATH, NodeLifetime.persistent()));
          changes.add(
              existing == null
                  ? new Change.Create(
                      path,
                      role.encodeGrants(),
                      role.attributes(),
                      NodeLifetime.persistent(),
                      false)
                  : new Change.Put(path, role.encodeGrants(), role.attributes()));
          return new WriteDecision.Submit<>(
              AccessWrites.audited(state, event, guards, changes),
              done -> new Written(role, existing == null, done.revision()));
        });
  }

  /** Deletes a role. Fails if a token or user still has it. */
  public CompletableFuture<Long> delete(
      String name, Precondition precondition, AuditedOperation event) {
    return writer.run(
        PATH,
        state -> {
          requireCustomName(name);
          get(state, name); // Fails if the role does not exist.
          FollowedRoles.requireNotFollowed(state, name);
          Path path = PATH.child(name);
          List<Guard> guards = new ArrayList<>();
          guards.add(
              AccessWrites.guard(
                  precondition, "the role '" + name + "'", path, state.tree().find(path)));
          requireUnassigned(state, AccessNodes.TOKENS, "token", name, guards);
          requireUnassigned(state, AccessNodes.USERS, "user", name, guards);
          guards.addAll(administrators.requireAfterReplacing(state, new Role(name, "", List.of())));
          List<Change> changes = List.of(new Change.Delete(path));
          return new WriteDecision.Submit<>(
              AccessWrites.audited(state, event, guards, changes), Reply.Done::revision);
        });
  }

  /** Returns the changes that store a custom role, for a caller that guards them itself. */
  public static List<Change> changesToStore(Role role) {
    requireCustomName(role.name());
    return List.of(
        new Change.Ensure(PATH, NodeLifetime.persistent()),
        new Change.Put(PATH.child(role.name()), role.encodeGrants(), role.attributes()));
  }

  private static void requireCustomName(String name) {
    if (Role.BUILT_IN.stream().anyMatch(role -> role.name().equals(name))) {
      throw new MusterException(
          ErrorCode.BUILT_IN_ROLE,
          "Role '" + name + "' is built in and cannot be changed or deleted.");
    }
    if (!Role.isValidName(name)) {
      throw new MusterException(
          ErrorCode.INVALID_NAME, "A role name must be " + Role.NAME_RULE + ".");
    }
  }

  /**
   * Fails if a token or user has the role, which would otherwise apply to them again if a new role
   * reused the name.
   */
  private static void requireUnassigned(
      State state, Path parent, String kind, String name, List<Guard> guards) {
    Node all = state.tree().find(parent);
    if (all == null) {
      guards.add(new Guard.Absent(parent));
      return;
    }
    guards.add(new Guard.Unchanged(parent, all.stat().subtreeRevision()));
    all.children()
        .forEach((assignee, node) -> {
          if (AccessNodes.roles(node).contains(name)) {
            throw new MusterException(
                ErrorCode.ROLE_IN_USE,
                "Role '" + name + "' is still assigned to " + kind + " '" + assignee + "'.");
          }
        });
  }

  static @Nullable Role find(State state, String name) {
    for (Role role : Role.BUILT_IN) {
      if (role.name().equals(name)) {
        return role;
      }
    }
    Node node = Role.isValidName(name) ? state.tree().find(PATH.child(name)) : null;
    return node == null ? null : Role.of(name, node);
  }

  /** Returns a role, or fails with {@link ErrorCode#UNKNOWN_ROLE}. */
  public static Role get(State state, String name) {
    Role role = find(state, name);
    if (role == null) {
      throw new MusterException(ErrorCode.UNKNOWN_ROLE, "Role '" + name + "' does not exist.");
    }
    return role;
  }

  /** Checks that the role exists, and adds a guard that it still does at commit. */
  public static void requireExists(State state, String name, List<Guard> guards) {
    if (!Role.BUILT_IN.contains(get(state, name))) {
      guards.add(new Guard.Exists(PATH.child(name)));
    }
  }

  /** Returns the revision that last modified the role, or 0 for a built-in role. */
  public static long revision(State state, Role role) {
    Node node = state.tree().find(PATH.child(role.name()));
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  /** Returns all roles, the built-in ones first. */
  public static List<Role> all(State state) {
    List<Role> all = new ArrayList<>(Role.BUILT_IN);
    nodes(state).forEach((name, node) -> all.add(Role.of(name, node)));
    return List.copyOf(all);
  }

  private static Map<String, Node> nodes(State state) {
    return state.tree().children(PATH);
  }
}
