package dev.muster.access;

import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An index from principals to the roles that are bound to them. Thread-safe. */
public final class Holders {
  /** Rebuilt whenever any role changes. */
  private volatile Known known = new Known(null, Map.of());

  private record Known(@Nullable Node roles, Map<Holder, List<String>> byHolder) {}

  /** Returns the names of the roles that are bound to any of the principals. */
  public List<String> roles(State state, Collection<Holder> is) {
    Map<Holder, List<String>> byHolder = read(state.tree().find(Roles.PATH));
    return is.stream()
        .flatMap(holder -> byHolder.getOrDefault(holder, List.of()).stream())
        .distinct()
        .toList();
  }

  private Map<Holder, List<String>> read(@Nullable Node roles) {
    Known last = known;
    if (last.roles == roles) {
      return last.byHolder;
    }
    Map<Holder, List<String>> byHolder = new HashMap<>();
    if (roles != null) {
      roles
          .children()
          .forEach(
              (name, role) -> {
                for (Holder holder : Role.holders(role)) {
                  byHolder.computeIfAbsent(holder, any -> new ArrayList<>()).add(name);
                }
              });
    }
    known = new Known(roles, byHolder);
    return byHolder;
  }
}
