package dev.muster.access.user;

import static dev.muster.concurrent.Blocking.await;

import dev.muster.access.AccessLimits;
import dev.muster.access.AccessNodes;
import dev.muster.access.AccessWrites;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.audit.AuditedOperation;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Creates, updates and deletes users. {@link SignIns} authenticates them. Thread-safe. A rejected
 * write fails with {@link MusterException}.
 */
public final class Users {
  /** The parent of all users. A user's children are its sign-in sessions. */
  public static final Path PATH = AccessNodes.USERS;

  static final String PASSWORD = "password";

  private final ReplicatedStore store;
  private final OptimisticWriter writer;
  private final Administrators administrators;
  final Passwords passwords = new Passwords();

  public Users(ReplicatedStore store, OptimisticWriter writer, Administrators administrators) {
    this.store = store;
    this.writer = writer;
    this.administrators = administrators;
  }

  /**
   * A user to create or update. The constructor rejects invalid names and weak passwords.
   *
   * @param disabled null to keep the current value
   * @param password null to keep the current password, or to generate one for a new user
   * @param generatePassword whether to generate a password for an existing user too
   */
  public record Spec(
      String name,
      List<String> roles,
      @Nullable Boolean disabled,
      @Nullable String password,
      boolean generatePassword) {
    public Spec {
      if (!Role.isValidName(name)) {
        throw new MusterException(
            ErrorCode.INVALID_NAME, "A username must be " + Role.NAME_RULE + ".");
      }
      roles = roles.stream().distinct().toList();
      Limits.requireAtMost(
          "access.roles", roles.size(), AccessLimits.ROLES_PER_IDENTITY_MAX, "roles");
      if (password != null) {
        Passwords.checkStrength(name, password);
      }
    }

    /** Omits the password, so that it is safe to log. */
    @Override
    public String toString() {
      return "Spec[" + name + ", " + roles + "]";
    }
  }

  /** The result of a write, with the password if one was generated. It cannot be read again. */
  public record Written(boolean created, @Nullable String password, long revision) {
    /** Omits the password, so that it is safe to log. */
    @Override
    public String toString() {
      return "Written[" + created + ", " + revision + "]";
    }
  }

  /**
   * Creates or updates a user. Role changes apply at once. Disabling the user or changing the
   * password ends all the user's sessions. Blocks.
   *
   * @param event builds the audit event, given whether the password changes
   */
  public Written put(
      Spec spec, Precondition precondition, Function<Boolean, AuditedOperation> event) {
    State latest = await(store.linearizable());
    boolean generate = spec.generatePassword() || node(latest, spec.name()) == null;
    String generated = generate && spec.password() == null ? passwords.generate() : null;
    String password = generated == null ? spec.password() : generated;
    String hash = password == null ? null : passwords.hash(password);
    return await(put(spec, precondition, hash, generated, event.apply(hash != null)));
  }

  private CompletableFuture<Written> put(
      Spec spec,
      Precondition precondition,
      @Nullable String hash,
      @Nullable String generated,
      AuditedOperation event) {
    return writer.run(
        PATH,
        state -> {
          Path path = PATH.child(spec.name());
          Node existing = node(state, spec.name());
          Guard unchanged =
              AccessWrites.guard(precondition, "the user '" + spec.name() + "'", path, existing);
          if (existing == null && hash == null) {
            throw unknown(spec.name()); // The user was deleted since the first read.
          }
          if (existing != null && generated != null && !spec.generatePassword()) {
            throw new MusterException(
                ErrorCode.ALREADY_EXISTS,
                "User '" + spec.name() + "' was just created by another request.");
          }
          List<Guard> guards = new ArrayList<>(List.of(unchanged));
          for (String role : spec.roles()) {
            Roles.requireExists(state, role, guards);
          }
          PSortedMap<String, String> attributes =
              existing == null
                  ? TreePMap.singleton(AccessNodes.CREATED_BY, event.author())
                  : existing.attributes();
          attributes = attributes.plus(AccessNodes.ROLES, String.join(",", spec.roles()));
          Boolean disabled = spec.disabled();
          if (disabled != null) {
            attributes =
                disabled
                    ? attributes.plus(AccessNodes.DISABLED, "true")
                    : attributes.minus(AccessNodes.DISABLED);
          }
          if (hash != null) {
            attributes = attributes.plus(PASSWORD, hash);
          }
          List<String> usableRoles =
              attributes.containsKey(AccessNodes.DISABLED) ? List.of() : spec.roles();
          guards.addAll(administrators.requireAfterAssigning(state, path, usableRoles));
          List<Change> changes = new ArrayList<>();
          if (existing == null) {
            AccessLimits.checkCount("users", nodes(state).size(), AccessLimits.USERS_MAX);
            changes.add(new Change.Ensure(PATH, NodeLifetime.persistent()));
            changes.add(
                new Change.Create(path, Bytes.EMPTY, attributes, NodeLifetime.persistent(), false));
          } else {
            changes.add(new Change.SetAttributes(path, attributes));
            if (hash != null || Boolean.TRUE.equals(disabled)) {
              changes.addAll(deleteSessions(path, existing));
            }
          }
          return new WriteDecision.Submit<>(
              AccessWrites.audited(state, event, guards, changes),
              done -> new Written(existing == null, generated, done.revision()));
        });
  }

  /** Returns the changes that end all of a user's sessions. */
  static List<Change> deleteSessions(Path user, Node node) {
    return node.children().keySet().stream()
        .map(signIn -> (Change) new Change.Delete(user.child(signIn)))
        .toList();
  }

  /** Deletes a user and ends the user's sessions. */
  public CompletableFuture<Long> delete(
      String name, Precondition precondition, AuditedOperation event) {
    return writer.run(
        PATH,
        state -> {
          get(state, name);
          Path path = PATH.child(name);
          Guard unchanged =
              AccessWrites.guard(precondition, "the user '" + name + "'", path, node(state, name));
          List<Guard> guards = new ArrayList<>(List.of(unchanged));
          guards.addAll(administrators.requireAfterAssigning(state, path, List.of()));
          List<Change> changes = List.of(new Change.DeleteSubtree(path));
          return new WriteDecision.Submit<>(
              AccessWrites.audited(state, event, guards, changes), Reply.Done::revision);
        });
  }

  static @Nullable Node node(State state, String name) {
    return Role.isValidName(name) ? state.tree().find(PATH.child(name)) : null;
  }

  /** Returns a user, or fails with {@link ErrorCode#UNKNOWN_USER}. */
  public static User get(State state, String name) {
    Node node = node(state, name);
    if (node == null) {
      throw unknown(name);
    }
    return User.of(name, node);
  }

  private static MusterException unknown(String name) {
    return new MusterException(ErrorCode.UNKNOWN_USER, "User '" + name + "' does not exist.");
  }

  /** Returns the nodes of all users by name. */
  public static NavigableMap<String, Node> nodes(State state) {
    return state.tree().children(PATH);
  }
}
