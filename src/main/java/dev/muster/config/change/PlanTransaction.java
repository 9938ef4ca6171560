package dev.muster.config.change;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Filling;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.reason.Reason;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.config.schema.Schemas;
import dev.muster.config.secret.SecretException;
import dev.muster.config.write.PlannedWrite;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The transaction that publishes a plan: the items with their releases or rollouts, its record and
 * its event.
 *
 * @param blockers the failures of encryption and of the quota check
 */
record PlanTransaction(PlannedWrite write, List<Blocker> blockers) {
  static PlanTransaction of(Planner planner, Plan plan) {
    return new Builder(planner, plan).build();
  }

  /**
   * Guards each item against changes to what the plan has read. A step that {@linkplain
   * ItemChange#overwrites overwrites} has only read that the item exists and whether it is secret:
   * the state machine merges the remaining metadata, so other writes of the item do not conflict.
   */
  private static final class Builder {
    /**
     * Merges cannot be staged, so they are used only if the transaction is sure to fit in one
     * entry.
     */
    private static final int MERGED_BYTES_MAX = Limits.TRANSACTION_BYTES_MAX / 4;

    private final Planner planner;
    private final State state;
    private final String namespace;
    private final ChangeSet changeSet;
    private final List<Guard> guards = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<Blocker> blockers = new ArrayList<>();
    private final List<Notification> events = new ArrayList<>();
    private final Set<Path> deleted = new HashSet<>();

    private final Map<String, Releases.Action> releases = new TreeMap<>();
    private final List<Step> steps;
    private final boolean mayMerge;
    private final boolean startsWholeRollout;
    private final Set<Path> endedRollouts = new HashSet<>();
    private final Plan plan;
    private final int releaseCount;
    private final RenameLinks renames;

    Builder(Planner planner, Plan plan) {
      this.planner = planner;
      this.plan = plan;
      this.releaseCount = plan.changedSteps().size();
      this.renames = new RenameLinks(plan);
      this.state = plan.state();
      this.namespace = plan.namespace();
      this.changeSet = plan.changeSet();
      this.steps = plan.steps();
      this.startsWholeRollout = changeSet.wholeRollout() != null;
      long bytes = 0;
      for (Step step : steps) {
        ItemVersion after = step.after();
        bytes += after == null ? 0 : after.content().data().length();
      }
      this.mayMerge = bytes <= MERGED_BYTES_MAX;
    }

    PlanTransaction build() {
      if (!steps.isEmpty()) {
        guards.add(new Guard.Exists(NamespaceNodes.path(namespace)));
        blockers.addAll(Blocker.from(null, () -> SharedLabel.requireNone(state, namespace)));
      }
      endWithdrawals();
      if (changeSet.request() != 0 && Filling.isMarked(state, namespace)) {
        changes.addAll(Filling.end(namespace)); // A restore may have opened the request.
      }
      if (plan.isRollback()) {
        guards.add(Rollouts.noneStarted(state, namespace));
        plan.endedRollouts().forEach(this::abort);
      }
      record();
      for (int i = steps.size() - 1; i >= 0; i--) { // Children are deleted before their folder.
        prepare(steps.get(i));
      }
      if (startsWholeRollout) {
        changes.addAll(Rollouts.markStart(namespace));
      } else {
        renames.moveSchemas(guards, changes);
      }
      boolean stores = false;
      boolean validated = false;
      boolean needsQuota = false;
      for (Step step : steps) {
        ItemVersion after = step.after();
        if (after != null && step.action() != Plan.Action.UNCHANGED) {
          write(step, after);
          stores = true;
          validated |= after.validation() != Validation.NONE;
          needsQuota |= !step.change().promotesRollout(); // The rollout has passed the check.
        } else if (startsWholeRollout && step.action() == Plan.Action.DELETE) {
          addCanary(step, Bytes.EMPTY, TreePMap.empty(), step.change().edit().undoneCreation());
        }
      }
      if (validated) {
        guards.add(Schemas.unchanged(state, namespace));
      }
      if (needsQuota) {
        blockers.addAll(Blocker.from(null, () -> checkQuota()));
      }
      if (!releases.isEmpty() && !Webhook.list(state, namespace).isEmpty()) {
        events.add(ConfigEvents.published(namespace, releases, changeSet.publication()));
      }
      return new PlanTransaction(
          new PlannedWrite(
              guards,
              changes,
              events,
              stores ? WhenFull.EVICT : WhenFull.REJECT,
              done -> new WriteResult.Published(done.revision()),
              changeSet.reviewStatus()),
          blockers);
    }

    /**
     * Returns whether the step replaces or deletes an existing item without conflicting with other
     * writes.
     */
    private boolean merges(Step step) {
      return mayMerge
          && step.change().overwrites()
          && step.before() != null
          && step.action() != Plan.Action.UNCHANGED;
    }

    /** Guards an item, ends its rollout, and deletes it if the step is a deletion. */
    private void prepare(Step step) {
      ItemChange change = step.change();
      Path path = Configs.path(namespace, step.item());
      Node node = state.tree().find(path);
      if (node == null) {
        guards.add(new Guard.Absent(path));
      } else if (merges(step)) {
        guards.add(new Guard.Attribute(path, Configs.CONTENT_TYPE, true));
        guards.add(
            new Guard.Attribute(
                path, ItemMetadata.SECRET, ItemMetadata.isSecret(node.attributes())));
      } else if (step.action() != Plan.Action.REPLACE || !change.overwrites()) {
        guards.add(new Guard.Modified(path, node.stat().modifiedRevision()));
      } else {
        // Without a merge, the attributes that the replacement carries over must be unchanged.
        guards.add(new Guard.Created(path, node.stat().createdRevision()));
        guards.add(new Guard.AttributesVersion(path, node.stat().attributesVersion()));
      }
      if (step.action() == Plan.Action.UNCHANGED && !changeSet.endsRollouts()) {
        return;
      }
      Rollout rollout = Rollouts.find(state, namespace, step.item());
      Path pending = Rollouts.path(namespace, step.item());
      if (state.tree().find(pending) == null) {
        guards.add(new Guard.Absent(pending)); // Excludes both a rollout and a withdrawal.
      } else {
        guards.add(Rollouts.unchanged(namespace, step.item(), rollout));
      }
      if (rollout != null) {
        end(rollout, change);
      }
      if (node != null && step.action() == Plan.Action.DELETE && !startsWholeRollout) {
        delete(step, path, node);
      }
    }

    /**
     * Gives the clients of a bake time's retest the published content, if its items are written.
     */
    private void endWithdrawals() {
      plan.changedSteps().stream()
          .map(step -> Withdrawals.revision(state, namespace, step.item()))
          .filter(revision -> revision != 0)
          .distinct()
          .forEach(revision -> changes.addAll(Withdrawals.end(state, namespace, revision)));
    }

    /** Records a change that its releases do not describe. A promotion has its own record. */
    private void record() {
      boolean publishes =
          releaseCount > 0
              && steps.stream()
                  .map(Step::change)
                  .allMatch(change -> change.canary() == null && !change.replacesRollout());
      if (publishes && (!changeSet.origin().equals(Origin.DIRECT) || plan.isRollback())) {
        List<String> items = plan.changedSteps().stream().map(Step::item).toList();
        changes.addAll(
            new ChangeRecord(
                    changeSet.origin(), changeSet.publication(), changeSet.request(), items, null)
                .withForced(isForcedRollback())
                .put(state, namespace));
      }
    }

    /** Muster's own rollbacks need no approvals either, but nobody has forced them. */
    private boolean isForcedRollback() {
      return plan.isRollback()
          && changeSet.request() == 0
          && changeSet.reviewStatus() == ChangeRule.ReviewStatus.FORCED
          && !changeSet.terms().isExempt();
    }

    /** Ends the rollout of a changed item, for all of its items. */
    private void end(Rollout part, ItemChange change) {
      ChangeRollout rollout =
          Objects.requireNonNull(ChangeRollout.find(state, namespace, part.item()));
      if (!part.isWholeChange() && change.replacesRollout() && change.canary() != null) {
        // A replaced canary keeps its node, whose creation decides which clients are targeted.
        changes.addAll(RolloutEnd.record(state, rollout, ChangeRecord.End.REPLACED, Reason.NONE));
      } else if (!change.promotesRollout()) {
        abort(rollout);
      } else if (endedRollouts.add(rollout.path())) {
        changes.addAll(rollout.delete());
      }
    }

    private void abort(ChangeRollout rollout) {
      if (endedRollouts.add(rollout.path())) {
        guards.add(rollout.unchanged());
        changes.addAll(RolloutEnd.discard(state, rollout, ChangeRecord.End.ABORTED, abortCause()));
        events.add(ConfigEvents.aborted(namespace, rollout.itemNames(), changeSet.publication()));
      }
    }

    /** Any other write ends only a halted rollout, which has a reason of its own. */
    private Reason abortCause() {
      if (plan.isRollback()) {
        return Reason.of("A rollback of the same applications has ended it.");
      }
      return changeSet.endsRollouts()
          ? Reason.of("A write to one of its items with steps=none has ended it.")
          : Reason.NONE;
    }

    private void addCanary(
        Step step, Bytes data, PSortedMap<String, String> attributes, long origin) {
      var all = Releases.with(Releases.withOrigin(attributes, origin), changeSet.publication());
      Rollouts.addItem(namespace, step.item(), changeSet.request(), data, all, changes);
    }

    /**
     * Deletes an item and the folders that become empty. An item with children becomes a folder.
     */
    private void delete(Step step, Path item, Node node) {
      long origin = step.change().edit().undoneCreation();
      changes.add(release(step, Releases.Action.DELETED, Bytes.EMPTY, TreePMap.empty(), origin));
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
        guards.add(
            merges(step)
                ? new Guard.Attribute(path, Configs.CONTENT_TYPE, false)
                : new Guard.Modified(path, folder.stat().modifiedRevision()));
        deleted.add(path);
        changes.add(new Change.Delete(path));
      }
    }

    private boolean isEmptied(Path path, Node node) {
      return node.children().keySet().stream()
          .allMatch(child -> deleted.contains(path.child(child)));
    }

    private void write(Step step, ItemVersion version) {
      Content content = version.metadata().isSecret() ? encrypt(step, version) : version.content();

      if (startsWholeRollout) {
        addCanary(step, content.data(), version.attributes(), version.origin());
        return;
      }
      RolloutPlan canary = step.change().canary();
      if (canary != null) {
        Rollouts.add(
            namespace,
            step.item(),
            content,
            version.origin(),
            canary.starting(),
            changeSet.publication(),
            changes);
        return;
      }
      Path path = Configs.path(namespace, step.item());
      if (path.depth() > 3 && step.before() == null) {
        changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
      }
      Bytes data = content.data();
      Releases.Action action = releaseAction(step, version);
      if (merges(step)) {
        var base = new Change.Merge.Base(path, step.change().edit().replacedAttributes());
        var own = notSuppliedBy(base, version.attributes());
        Change.Create release = release(step, action, data, own, version.origin());
        changes.add(new Change.Merge(release.path(), data, release.attributes(), base, true));
        changes.add(new Change.Merge(path, data, own, base, false));
      } else {
        changes.add(release(step, action, data, version.attributes(), version.origin()));
        changes.add(
            version.validation() == Validation.NONE && content.equals(version.content())
                ? new Change.SetAttributes(path, version.attributes())
                : new Change.Put(path, data, version.attributes()));
      }
    }

    private static PSortedMap<String, String> notSuppliedBy(
        Change.Merge.Base base, PSortedMap<String, String> attributes) {
      PSortedMap<String, String> selected = attributes;
      for (String name : attributes.keySet()) {
        selected = base.supplies(name) ? selected.minus(name) : selected;
      }
      return selected;
    }

    /** Prunes the item's history, notes the release for the event, and returns its creation. */
    private Change.Create release(
        Step step,
        Releases.Action action,
        Bytes data,
        PSortedMap<String, String> attributes,
        long origin) {
      releases.put(step.item(), action);
      Releases.prepare(state, namespace, step.item(), action, data.length(), changes);
      var linked = renames.addTo(attributes, step.item(), changes);
      return Releases.create(
          namespace,
          step.item(),
          action,
          data,
          Releases.withChange(linked, changeSet.origin().kind(), releaseCount),
          origin,
          changeSet.publication());
    }

    private static Releases.Action releaseAction(Step step, ItemVersion version) {
      if (version.origin() != 0) {
        return Releases.Action.ROLLED_BACK;
      }
      Node before = step.before();
      boolean promotesContent = // Of a whole change, some items may change only their metadata.
          step.change().promotesRollout()
              && before != null
              && before.attributes().equals(version.attributes());
      return before == null || step.replacesContent() || promotesContent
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
    private void checkQuota() {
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
}
