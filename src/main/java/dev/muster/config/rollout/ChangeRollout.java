package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NodeCache;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A rollout with all of its items. They share one plan, and step, halt and end together.
 *
 * @param items at least one, in the order of their nodes
 */
public record ChangeRollout(String namespace, List<Rollout> items) {
  private static final NodeCache<Collection<List<Rollout>>> GROUPS =
      new NodeCache<>(ConfigLimits.CACHED_PLANS_MAX, ChangeRollout::group);

  /** The name of the plan's child node that lists the {@link #suspects}. */
  private static final String SUSPECTS = "suspects";

  /** Returns the rollouts of a namespace. */
  public static List<ChangeRollout> list(State state, String namespace) {
    Node all = state.tree().find(Rollouts.path(namespace));
    return all == null
        ? List.of()
        : GROUPS.get(all).stream().map(items -> new ChangeRollout(namespace, items)).toList();
  }

  /** Returns the rollouts of all namespaces. */
  public static List<ChangeRollout> listAll(State state) {
    return state.tree().children(Rollouts.ALL).keySet().stream()
        .flatMap(name -> list(state, name).stream())
        .toList();
  }

  /** Returns the rollout that includes an item, or null. */
  public static @Nullable ChangeRollout find(State state, String namespace, String item) {
    Rollout part = Rollouts.find(state, namespace, item);
    if (part == null) {
      return null;
    }
    return part.isWholeChange()
        ? ofRequest(state, namespace, part.request())
        : new ChangeRollout(namespace, List.of(part));
  }

  /** Returns the rollout of a whole change request, or null if none is in progress. */
  public static @Nullable ChangeRollout ofRequest(State state, String namespace, long request) {
    return list(state, namespace).stream()
        .filter(rollout -> rollout.first().request() == request)
        .findFirst()
        .orElse(null);
  }

  private static Collection<List<Rollout>> group(Node all) {
    Map<Object, List<Rollout>> groups = new LinkedHashMap<>();
    for (String name : all.children().keySet()) {
      Rollout part = Rollouts.read(all, name);
      if (part != null) {
        Object key = part.isWholeChange() ? part.request() : name;
        groups.computeIfAbsent(key, first -> new ArrayList<>()).add(part);
      }
    }
    return groups.values();
  }

  /** Returns the first item, which stands for all of them in the plan, timing and targeting. */
  public Rollout first() {
    return items.get(0);
  }

  public RolloutPlan plan() {
    return first().plan();
  }

  public List<String> itemNames() {
    return items.stream().map(Rollout::item).toList();
  }

  public AffectedApplications applications() {
    return AffectedApplications.decode(first().node().data());
  }

  /**
   * Returns the items that may have caused the halt: those that clients have reported, or those
   * that the failing application reads. If an operator has halted the rollout, these are all items.
   */
  public List<String> suspects() {
    Node stored = first().node().child(SUSPECTS);
    return stored == null || stored.stat().modifiedRevision() < first().revision()
        ? itemNames()
        : stored.data().utf8().lines().toList();
  }

  /** Returns the change that stores the {@link #suspects} of a halt. */
  public Change setSuspects(Collection<String> names) {
    return new Change.Put(
        path().child(SUSPECTS), Bytes.utf8(String.join("\n", names)), TreePMap.empty());
  }

  /** Returns the changes that replace the roster and wake each item's watchers. */
  public List<Change> setRoster(Roster roster) {
    List<Change> changes = new ArrayList<>();
    for (Rollout part : items) {
      if (part.isWholeChange()) {
        changes.add(new Change.SetData(Rollouts.path(namespace, part.item()), Bytes.EMPTY));
      }
    }
    changes.add(new Change.Put(path().child(Roster.NODE), roster.encode(), TreePMap.empty()));
    return changes;
  }

  /** Returns the path of the plan, which identifies the rollout. */
  public Path path() {
    return Rollouts.planPath(namespace, first().item(), first().request());
  }

  /** Returns a guard that the rollout has not changed or ended. */
  public Guard unchanged() {
    return Rollouts.unchanged(namespace, first().item(), first());
  }

  /** Like {@link #unchanged}, for a write that also depends on the roster. */
  public Guard unchangedWithRoster() {
    return new Guard.Unchanged(path(), first().node().stat().subtreeRevision());
  }

  /** Returns the changes that replace the plan and wake each item's watchers. The plan is last. */
  public List<Change> setPlan(RolloutPlan plan) {
    List<Change> changes = new ArrayList<>();
    for (Rollout part : items) {
      Path path = Rollouts.path(namespace, part.item());
      if (part.isHalted() && plan.status() != RolloutStatus.HALTED) {
        // Use a new revision, or the earlier failure reports would halt it again.
        Node canary = part.content();
        changes.add(
            new Change.Put(path.child(Rollouts.CONTENT), canary.data(), canary.attributes()));
      } else if (part.isWholeChange()) {
        changes.add(new Change.SetData(path, Bytes.EMPTY));
      }
    }
    changes.add(new Change.SetAttributes(path(), plan.addTo(TreePMap.empty())));
    return changes;
  }

  /**
   * Returns the changes that delete the plan and the canaries. A plan that affects the bake time
   * leaves a note, which takes effect if the same transaction publishes the items.
   */
  public List<Change> delete() {
    List<Change> changes = new ArrayList<>();
    if ((plan().checks().bake() != null || plan().checks().ignoresRequests())
        && !first().isHalted()) {
      changes.addAll(RolloutNotes.ofPlan(namespace, plan()));
    }
    Stream.concat(
            items.stream().map(part -> Rollouts.path(namespace, part.item())), Stream.of(path()))
        .distinct()
        .forEach(path -> changes.add(new Change.DeleteSubtree(path)));
    return changes;
  }
}
