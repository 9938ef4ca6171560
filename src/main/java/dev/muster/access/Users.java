package dev.muster.access;

import dev.muster.audit.Act;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Creates, updates and deletes users. {@link SignIns} authenticates them. Thread-safe and
 * non-blocking. Futures fail with {@link MusterException} if a write is rejected.
 */
public final class Users {
  /** The parent of all users. A user's children are its sign-in sessions. */
  public static final Path PATH = AccessNodes.USERS;

  static final String PASSWORD = "password";

  private final ReplicatedStore store;
  private final Steps steps;
  final Passwords passwords = new Passwords();

  public Users(ReplicatedStore store, Steps steps) {
    this.store = store;
    this.steps = steps;
  }

  /**
   * A user to create or update. The constructor rejects invalid names and weak passwords.
   *
   * @param disabled null to keep the current value
   * @param password null to keep the current password, or to generate one for a new user
   * @param draws whether to generate a password for an existing user too
   */
  public record Wish(
      String name,
      List<String> roles,
      @Nullable Boolean disabled,
      @Nullable String password,
      boolean draws) {
    public Wish {
      if (!Role.isName(name)) {
        throw new MusterException(
            ErrorCode.INVALID_NAME, "A username must be " + Role.NAME_RULE + ".");
      }
      roles = roles.stream().distinct().toList();
      Limits.atMost("access.roles", roles.size(), AccessLimits.ROLES_OF_ONE_MAX, "roles");
      if (password != null) {
        Passwords.check(name, password);
      }
    }

    /** Omits the password, so that it is safe to log. */
    @Override
    public String toString() {
      return "Spec[" + name + ", " + roles + "]";
    }
  }

  /**
   * The result of a write.
   *
   * @param password the generated password, which cannot be read again, or null
   */
  public record Written(boolean created, @Nullable String password, long revision) {
    /** Omits the password, so that it is safe to log. */
    @Override
    public String toString() {
      return "Written[" + created + ", " + revision + "]";
    }
  }

  /**
   * Creates or updates a user. Role changes apply at once. Disabling the user or changing the
   * password ends all the user's sessions.
   *
   * @param act builds the audit event, given whether the password changes
   */
  public CompletableFuture<Written> put(
      Wish wish, Precondition precondition, Function<Boolean, Act> act) {
    return store
        .linearizable()
        .thenCompose(
            fresh -> {
              boolean draws = wish.draws() || node(fresh, wish.name()) == null;
              String drawn = draws && wish.password() == null ? passwords.draw() : null;
              String password = drawn == null ? wish.password() : drawn;
              return password == null
                  ? put(wish, precondition, null, null, act.apply(false))
                  : passwords
                      .hash(password)
                      .thenCompose(hash -> put(wish, precondition, hash, drawn, act.apply(true)));
            });
  }

  private CompletableFuture<Written> put(
      Wish wish,
      Precondition precondition,
      @Nullable String hash,
      @Nullable String drawn,
      Act act) {
    return steps.run(
        PATH,
        state -> {
          Path path = PATH.child(wish.name());
          Node present = node(state, wish.name());
          Guard asSeen =
              AccessWrites.guard(precondition, "the user '" + wish.name() + "'", path, present);
          if (present == null && hash == null) {
            throw unknown(wish.name()); // The user was deleted since the first read.
          }
          if (present != null && drawn != null && !wish.draws()) {
            throw new MusterException(
                ErrorCode.ALREADY_EXISTS,
                "User '" + wish.name() + "' was just created by another request.");
          }
          List<Guard> guards = new ArrayList<>(List.of(asSeen));
          for (String role : wish.roles()) {
            Roles.demand(state, role, guards);
          }
          PSortedMap<String, String> attributes =
              present == null
                  ? TreePMap.singleton(AccessNodes.CREATED_BY, act.author())
                  : present.attributes();
          attributes = attributes.plus(AccessNodes.ROLES, String.join(",", wish.roles()));
          Boolean disabled = wish.disabled();
          if (disabled != null) {
            attributes =
                disabled ? attributes.plus(User.DISABLED, "true") : attributes.minus(User.DISABLED);
          }
          if (hash != null) {
            attributes = attributes.plus(PASSWORD, hash);
          }
          List<Change> changes = new ArrayList<>();
          if (present == null) {
            demandRoom(state);
            changes.add(new Change.Ensure(PATH, Life.persistent()));
            changes.add(new Change.Create(path, Bytes.EMPTY, attributes, Life.persistent(), false));
          } else {
            changes.add(new Change.SetAttributes(path, attributes));
            if (hash != null || Boolean.TRUE.equals(disabled)) {
              changes.addAll(signOut(path, present));
            }
          }
          return new Step.Submit<>(
              AccessWrites.audited(state, act, guards, changes),
              done -> new Written(present == null, drawn, done.revision()));
        });
  }

  private static void demandRoom(State state) {
    Node all = state.tree().find(PATH);
    if (all != null && all.children().size() >= AccessLimits.USERS_MAX) {
      throw new MusterException(
          ErrorCode.TOO_MANY_TOKENS,
          "The limit of " + AccessLimits.USERS_MAX + " users has been reached.");
    }
  }

  /** Returns the changes that end all of a user's sessions. */
  static List<Change> signOut(Path user, Node node) {
    return node.children().keySet().stream()
        .map(signIn -> (Change) new Change.Delete(user.child(signIn)))
        .toList();
  }

  /** Deletes a user and ends the user's sessions. */
  public CompletableFuture<Long> delete(String name, Precondition precondition, Act act) {
    return steps.run(
        PATH,
        state -> {
          find(state, name);
          Path path = PATH.child(name);
          Guard asSeen =
              AccessWrites.guard(precondition, "the user '" + name + "'", path, node(state, name));
          List<Change> changes = List.of(new Change.DeleteSubtree(path));
          return new Step.Submit<>(
              AccessWrites.audited(state, act, List.of(asSeen), changes), Reply.Done::revision);
        });
  }

  static @Nullable Node node(State state, String name) {
    return Role.isName(name) ? state.tree().find(PATH.child(name)) : null;
  }

  /**
   * Returns a user.
   *
   * @throws MusterException if the user does not exist
   */
  public static User find(State state, String name) {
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
    Node all = state.tree().find(PATH);
    return all == null ? TreePMap.empty() : all.children();
  }
}
