package dev.muster.config.change;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.SecretException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pcollections.TreePMap;

/**
 * Builds the transaction that publishes a plan: the items with their releases or rollouts, guarded
 * against changes to the state that the plan read.
 */
final class PlanTransaction {
  private final Planner planner;
  private final State state;
  private final String namespace;
  private final ChangeSet changeSet;
  private final List<Guard> guards = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();
  private final List<Blocker> blockers = new ArrayList<>();
  private final Set<Path> deleted = new HashSet<>();

  PlanTransaction(Planner planner, Plan plan) {
    this.planner = planner;
    this.state = plan.state();
    this.namespace = plan.namespace();
    this.changeSet = plan.changeSet();
    List<Step> steps = plan.steps();
    if (!steps.isEmpty()) {
      guards.add(new Guard.Exists(NamespaceNodes.path(namespace)));
    }
    for (int i = steps.size() - 1; i >= 0; i--) { // Children are deleted before their folder.
      prepare(steps.get(i));
    }
    boolean validated = false;
    boolean needsQuota = false;
    for (Step step : steps) {
      ItemVersion after = step.after();
      if (after != null && step.action() != Plan.Action.UNCHANGED) {
        write(step, after);
        validated |= after.validation() != Validation.NONE;
        needsQuota |= !step.change().promotesRollout(); // The rollout has passed the check.
      }
    }
    if (validated) {
      guards.add(Schemas.unchanged(state, namespace));
    }
    if (needsQuota) {
      blockers.addAll(Blocker.from(null, () -> checkQuota(steps)));
    }
  }

  /** Returns the failures of encryption and of the quota check. */
  List<Blocker> blockers() {
    return blockers;
  }

  PlannedWrite toWrite() {
    return new PlannedWrite(
        guards,
        changes,
        done -> new WriteResult.Published(done.revision()),
        changeSet.reviewStatus());
  }

  /** Guards an item, ends its rollout, and deletes it if the step is a deletion. */
  private void prepare(Step step) {
    ItemChange change = step.change();
    Path path = Configs.path(namespace, step.item());
    Node node = state.tree().find(path);
    if (node == null) {
      guards.add(new Guard.Absent(path));
    } else if (step.action() != Plan.Action.REPLACE
        || !(change.precondition() instanceof Precondition.None)
        || change.canary() != null
        || change.edit().dependsOnContent()) {
      guards.add(new Guard.Modified(path, node.stat().modifiedRevision()));
    } else {
      // Full replacements ignore the previous content, so concurrent ones need not conflict.
      // Only the attributes that they carry over must be unchanged.
      guards.add(new Guard.Created(path, node.stat().createdRevision()));
      guards.add(new Guard.AttributesVersion(path, node.stat().attributesVersion()));
    }
    if (step.action() == Plan.Action.UNCHANGED) {
      return;
    }
    Rollout rollout = Rollouts.find(state, namespace, step.item());
    guards.add(Rollouts.unchanged(namespace, step.item(), rollout));
    // A replaced canary keeps its node, whose creation decides which clients are targeted.
    if (rollout != null && !(change.replacesRollout() && change.canary() != null)) {
      changes.add(new Change.DeleteSubtree(Rollouts.path(namespace, step.item())));
    }
    if (node != null && step.action() == Plan.Action.DELETE) {
      delete(path, node);
    }
  }

  /** Deletes an item and the folders that become empty. An item with children becomes a folder. */
  private void delete(Path item, Node node) {
    Releases.addDeletion(state, item, changeSet.publication(), changes);
    if (!isEmptied(item, node)) {
      changes.add(new Change.Put(item, Bytes.EMPTY, TreePMap.empty()));
      return;
    }
    deleted.add(item);
    changes.add(new Change.Delete(item));
    for (Path path = item.parent(); path.depth() > 2; path = path.parent()) {
      Node folder = state.tree().find(path);
      if (folder == null || Configs.isItem(folder) || !isEmptied(path, folder)) {
        return;
      }
      guards.add(new Guard.Modified(path, folder.stat().modifiedRevision()));
      deleted.add(path);
      changes.add(new Change.Delete(path));
    }
  }

  private boolean isEmptied(Path path, Node node) {
    return node.children().keySet().stream().allMatch(child -> deleted.contains(path.child(child)));
  }

  private void write(Step step, ItemVersion version) {
    Content content = version.metadata().isSecret() ? encrypt(step, version) : version.content();
    Publication publication = changeSet.publication();
    RolloutPlan canary = step.change().canary();
    if (canary != null) {
      Rollouts.add(namespace, step.item(), content, version.origin(), canary, publication, changes);
      return;
    }
    Path path = Configs.path(namespace, step.item());
    if (path.depth() > 3 && step.before() == null) {
      changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
    }
    Releases.add(
        state,
        path,
        releaseAction(step, version),
        content,
        version.metadata(),
        version.origin(),
        publication,
        changes);
    changes.add(
        version.validation() == Validation.NONE
            ? new Change.SetAttributes(path, version.attributes())
            : new Change.Put(path, content.data(), version.attributes()));
  }

  private static Releases.Action releaseAction(Step step, ItemVersion version) {
    if (version.origin() != 0) {
      return Releases.Action.ROLLED_BACK;
    }
    return step.before() == null || step.replacesContent() || step.change().promotesRollout()
        ? Releases.Action.PUBLISHED
        : Releases.Action.DESCRIBED;
  }

  /** Encrypts a secret. After one failure, the key service is not asked again for each item. */
  private Content encrypt(Step step, ItemVersion version) {
    try {
      if (blockers.isEmpty()) {
        return planner.encrypt(state, namespace, step.item(), version.content(), guards, changes);
      }
      blockers.add(new Blocker(step.item(), blockers.get(0).error()));
    } catch (SecretException failure) {
      blockers.add(new Blocker(step.item(), failure));
    }
    return version.content().withData(Bytes.EMPTY, true); // Never submitted.
  }

  /**
   * Checks the quota as if the items were written one by one, the largest last. The contents of a
   * change request already count against it.
   */
  private void checkQuota(List<Step> steps) {
    int newItems = 0;
    long growthBytes = 0;
    long largestBytes = 0;
    for (Step step : steps) {
      if (step.action() != Plan.Action.UNCHANGED) {
        Node before = step.before();
        ItemVersion after = step.after();
        newItems += before == null ? 1 : after == null ? -1 : 0;
        long bytes = // The item and its release each hold the content.
            (after == null ? 0 : 2L * after.content().data().length())
                - (before == null ? 0 : before.data().length());
        growthBytes += bytes;
        largestBytes = Math.max(largestBytes, bytes);
      }
    }
    boolean counted = changeSet.reviewStatus() != ReviewStatus.NONE;
    long earlierBytes = counted ? 0 : Math.max(0, growthBytes - largestBytes);
    NamespaceQuota.checkQuota(state, namespace, newItems, earlierBytes, guards);
  }
}
