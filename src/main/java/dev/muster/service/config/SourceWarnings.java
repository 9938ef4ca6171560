package dev.muster.service.config;

import dev.muster.config.effective.layer.LayerName;
import dev.muster.error.SuggestedCommand;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Tells an operator what a change means if it departs from a Git source or from every past state.
 */
public final class SourceWarnings {
  private static final int NAMES_MAX = 5;

  private SourceWarnings() {}

  /** Returns the warning for an edit or a rollback of items in a namespace that follows Git. */
  public static List<String> ofGit(
      State state, String namespace, Collection<String> items, boolean isRollback) {
    Node source = state.tree().find(NamespaceNodes.source(namespace));
    if (source == null || items.isEmpty()) {
      return List.of();
    }
    return List.of(
        isRollback
            ? "This namespace follows Git. The rollback stays until a commit changes one of its files, and"
                + " commits to the same applications may wait until then. Revert the change in Git too."
            : "This namespace follows Git. An edit of one of its files stays, as drift, until a commit changes"
                + " that file. Make the change in Git too.");
  }

  /** Returns the warning for an edit in a namespace that follows another region. */
  public static List<String> ofStandby(State state, String namespace) {
    String warning =
        "This namespace is a standby. An edit here does not reach the primary, and its item is not"
            + " followed until "
            + SuggestedCommand.in(namespace, "bridge sync --force BRIDGE")
            + " overwrites it. Make the change in the primary.";
    return StandbyNodes.isStandby(state, namespace) ? List.of(warning) : List.of();
  }

  /** Returns the warning that applications get a mix of items that they have never run together. */
  public static List<String> ofMix(Set<String> applications, VisibleApplications visible) {
    return applications.isEmpty()
        ? List.of()
        : List.of(
            "This rollback gives %s a mix of changes that has never run together. Check that the items fit, or roll the whole namespace back to a point in time."
                .formatted(names(applications, visible)));
  }

  /** Names a few visible applications and counts the others, as in "'cart', 'pay' and 3 more". */
  private static String names(Set<String> applications, VisibleApplications visible) {
    List<String> names =
        applications.stream()
            .filter(visible::includes)
            .limit(NAMES_MAX)
            .map(name ->
                name.equals(LayerName.DEFAULTS)
                    ? "applications without items of their own"
                    : "'" + name + "'")
            .toList();
    int more = applications.size() - names.size();
    return names.isEmpty()
        ? more + " application(s)"
        : String.join(", ", names) + (more == 0 ? "" : " and " + more + " more");
  }
}
