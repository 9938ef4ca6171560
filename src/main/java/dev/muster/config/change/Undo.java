package dev.muster.config.change;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Rolls back everything that one revision published in a namespace. */
public final class Undo {
  private Undo() {}

  /**
   * Returns the changes that restore each item's previous release, and delete the items that the
   * revision created.
   *
   * @throws RejectedWriteException if the revision published nothing, or an item has changed since
   */
  public static List<ItemChange> of(State state, String namespace, long revision) {
    Map<String, Release> releases = Releases.createdBy(state, namespace, revision);
    if (releases.isEmpty()) {
      throw new Rejected(
              ErrorCode.UNKNOWN_RELEASE,
              "Revision %d published nothing in namespace '%s', or is no longer retained."
                  .formatted(revision, namespace))
          .toException();
    }
    List<ItemChange> changes = new ArrayList<>();
    releases.forEach(
        (item, release) -> {
          Release latest = Releases.latest(state, namespace, item);
          if (latest != null && latest.number() != release.number()) {
            throw new Rejected(
                    ErrorCode.BASE_MOVED,
                    "Item '%s' has changed again in revision %d. Roll that back, or single items."
                        .formatted(item, latest.revision()),
                    Map.of("item", item))
                .toException();
          }
          changes.add(undo(state, namespace, item, release));
        });
    return changes;
  }

  private static ItemChange undo(State state, String namespace, String item, Release release) {
    long number = release.number();
    return new ItemChange(
        item,
        createsItem(state, namespace, item, release)
            ? ItemEdits.undoCreation(number)
            : ItemEdits.rollback(number - 1));
  }

  private static boolean createsItem(State state, String namespace, String item, Release release) {
    Release previous = Releases.find(state, namespace, item, release.number() - 1);
    return previous == null ? release.number() == 1 : previous.action() == Releases.Action.DELETED;
  }

  /**
   * Returns the rollback that has the same result as a plan, or nothing.
   *
   * @param changes has no unchanged steps
   */
  static List<ItemChange> equivalentTo(Planner planner, Plan changes) {
    State state = changes.state();
    String namespace = changes.namespace();
    List<ItemChange> undo = new ArrayList<>();
    Set<Long> revisions = new HashSet<>();
    for (Step step : changes.steps()) {
      Release latest = Releases.latest(state, namespace, step.item());
      if (latest == null || latest.isRollback() || !restores(planner, changes, step, latest)) {
        return List.of();
      }
      revisions.add(latest.revision());
      undo.add(undo(state, namespace, step.item(), latest));
    }
    return revisions.size() == 1
            && Releases.createdBy(state, namespace, revisions.iterator().next()).size()
                == undo.size()
        ? undo
        : List.of();
  }

  /** Returns whether a step leaves its item as it was before a release. */
  private static boolean restores(Planner planner, Plan plan, Step step, Release release) {
    State state = plan.state();
    ItemVersion after = step.after();
    if (after == null) {
      return createsItem(state, plan.namespace(), step.item(), release);
    }
    Release previous = Releases.find(state, plan.namespace(), step.item(), release.number() - 1);
    return previous != null
        && previous.metadata().equals(after.metadata())
        && planner
            .decrypt(state, plan.namespace(), step.item(), previous.itemContent())
            .equals(after.content());
  }
}
