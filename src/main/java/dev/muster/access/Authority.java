package dev.muster.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests for all protocols. Denies whatever no role of the caller grants. Thread-safe.
 */
public final class Authority {
  /** Parsed roles by node identity. An entry is dropped once its node is unreachable. */
  private final Cache<Node, Role> roles =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().build();

  public record Decision(boolean allowed, String why) {}

  public boolean may(State state, Identity who, Verb verb, Address where) {
    return by(state, who, grant -> grant.gives(verb, where)) != null;
  }

  /** Returns whether the identity has any grant at, above or below the address. */
  public boolean reaches(State state, Identity who, Address where) {
    return by(state, who, grant -> grant.on().meets(where)) != null;
  }

  /** Returns a snapshot of the grants of all the identity's roles. */
  public Rights rights(State state, Identity who) {
    List<Grant> grants =
        who.roles().stream()
            .map(name -> find(state, name))
            .filter(Objects::nonNull)
            .flatMap(role -> role.grants().stream())
            .distinct()
            .toList();
    return grants.containsAll(Rights.ALL.grants()) ? Rights.ALL : new Rights(grants);
  }

  /** Decides like {@link #may}, and explains the decision. */
  public Decision explain(State state, Identity who, Verb verb, Address where) {
    Reason reason = by(state, who, grant -> grant.gives(verb, where));
    String what = verb.text() + " on ";
    if (reason != null) {
      return new Decision(
          true, "Role '" + reason.role + "' grants " + what + reason.grant.on() + ".");
    }
    return new Decision(
        false,
        who.roles().isEmpty()
            ? "No role is assigned, and " + what + where + " requires one."
            : "None of the assigned roles ("
                + String.join(", ", who.roles())
                + ") grants "
                + what
                + where
                + ".");
  }

  private record Reason(String role, Grant grant) {}

  private @Nullable Reason by(State state, Identity who, Predicate<Grant> gives) {
    for (String name : who.roles()) {
      Role role = find(state, name);
      if (role != null) {
        for (Grant grant : role.grants()) {
          if (gives.test(grant)) {
            return new Reason(name, grant);
          }
        }
      }
    }
    return null;
  }

  private @Nullable Role find(State state, String name) {

    Node node = state.tree().find(Roles.PATH.child(name));
    return node == null
        ? Roles.find(state, name)
        : roles.get(node, stored -> Role.of(name, stored));
  }
}
