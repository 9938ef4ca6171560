package dev.muster.access.role;

import dev.muster.access.identity.Principal;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An index from principals to the roles that are bound to them. Thread-safe. */
public final class RoleBindings {
  /** Rebuilt whenever any role changes. */
  private volatile Index index = new Index(null, Map.of());

  private record Index(@Nullable Node roles, Map<Principal, List<String>> byPrincipal) {}

  /** Returns the names of the roles that are bound to any of the principals. */
  public List<String> roles(State state, Collection<Principal> principals) {
    Map<Principal, List<String>> byPrincipal = indexFor(state.tree().find(Roles.PATH));
    return principals.stream()
        .flatMap(principal -> byPrincipal.getOrDefault(principal, List.of()).stream())
        .distinct()
        .toList();
  }

  private Map<Principal, List<String>> indexFor(@Nullable Node roles) {
    Index cached = index;
    if (cached.roles == roles) {
      return cached.byPrincipal;
    }
    Map<Principal, List<String>> byPrincipal = new HashMap<>();
    if (roles != null) {
      roles
          .children()
          .forEach((name, role) -> {
            for (Principal principal : Role.principals(role)) {
              byPrincipal.computeIfAbsent(principal, any -> new ArrayList<>()).add(name);
            }
          });
    }
    index = new Index(roles, byPrincipal);
    return byPrincipal;
  }
}
