package dev.muster.config.change;

import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Starts, updates, promotes and aborts canary rollouts. */
@Singleton
public class RolloutWriter {
  private final ReplicatedStore store;
  private final Planner planner;

  @Inject
  public RolloutWriter(ReplicatedStore store, Secrets secrets) {
    this(store, new Planner(secrets));
  }

  /** Creates an instance without master keys. */
  public RolloutWriter(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private RolloutWriter(ReplicatedStore store, Planner planner) {
    this.store = store;
    this.planner = planner;
  }

  /** Returns a copy that writes through another store, such as one tied to a leader term. */
  public RolloutWriter withStore(ReplicatedStore other) {
    return new RolloutWriter(other, planner);
  }

  /**
   * Starts a rollout of an existing item, or replaces the one in progress.
   *
   * @param baseRevision the item revision that the content is based on, which must be current; 0
   *     for any
   * @param precondition applies to the rollout
   */
  public CompletableFuture<WriteResult> put(
      String namespace,
      String item,
      Content content,
      RolloutPlan plan,
      long baseRevision,
      Publication publication,
      Precondition precondition) {
    ItemChange change =
        new ItemChange(
                item, ItemEdits.put(content.validated(), MetadataChange.NONE, Validation.STRICT))
            .withPrecondition(
                baseRevision == 0
                    ? new Precondition.None()
                    : new Precondition.Modified(baseRevision))
            .withCanary(plan)
            .replacingRollout();
    ChangeSet changeSet = new ChangeSet(namespace, List.of(change), publication);
    return ConfigWrites.runOnWorker(
        store,
        ConfigWrites.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireItem(state, namespace, item);
          Rollout rollout = Rollouts.find(state, namespace, item);
          Preconditions.checkRollout(precondition, item, rollout);
          var effect = rollout == null ? WriteResult.Effect.CREATED : WriteResult.Effect.REPLACED;
          PlannedWrite write =
              planner
                  .plan(state, changeSet)
                  .toWrite()
                  .withResult(done -> PlannedWrite.written(done, effect, 0, true));
          return reportingHalt(write, namespace, item, rollout, plan);
        });
  }

  /** Updates a rollout's plan, for example to raise its percentage or pause it. */
  public CompletableFuture<WriteResult> updatePlan(
      String namespace, String item, UnaryOperator<RolloutPlan> change, Precondition precondition) {
    Path path = Rollouts.path(namespace, item);
    return update(
        namespace,
        item,
        precondition,
        (state, rollout) -> {
          RolloutPlan plan = change.apply(rollout.plan()).inheritApprovals(rollout.plan());
          List<Change> changes = new ArrayList<>();
          if (rollout.plan().status() == RolloutStatus.HALTED
              && plan.status() != RolloutStatus.HALTED) {
            // Use a new revision, or the earlier failure reports would halt it again.
            Node content = rollout.content();
            changes.add(
                new Change.Put(path.child(Rollouts.CONTENT), content.data(), content.attributes()));
          }
          changes.add(new Change.SetAttributes(path, plan.addTo(TreePMap.empty())));
          PlannedWrite write =
              PlannedWrite.put(
                      List.of(Rollouts.unchanged(namespace, item, rollout)),
                      changes,
                      WriteResult.Effect.REPLACED)
                  .withReviewStatus(ChangeRule.reviewStatus(state, namespace, plan));
          return reportingHalt(write, namespace, item, rollout, plan);
        });
  }

  /** Adds the event of a halt if the new plan is halted and the rollout was not. */
  private static PlannedWrite reportingHalt(
      PlannedWrite write,
      String namespace,
      String item,
      @Nullable Rollout before,
      RolloutPlan plan) {
    boolean wasHalted = before != null && before.plan().status() == RolloutStatus.HALTED;
    return plan.status() == RolloutStatus.HALTED && !wasHalted
        ? write.withEvent(ConfigEvents.halted(namespace, item, plan))
        : write;
  }

  /**
   * Publishes the current canary to all clients. Fails if it is replaced concurrently.
   *
   * @param publication empty fields default to the rollout's author and message
   * @param precondition applies to the rollout
   */
  public CompletableFuture<WriteResult> promote(
      String namespace, String item, Publication publication, Precondition precondition) {
    Rollout current = Rollouts.find(store.local(), namespace, item);
    Precondition effectivePrecondition =
        current != null && precondition instanceof Precondition.None
            ? new Precondition.Modified(current.node().stat().modifiedRevision())
            : precondition;
    return ConfigWrites.runAsync(
        store,
        ConfigWrites.ATTEMPTS_MAX,
        state -> {
          Preconditions.requireNamespace(state, namespace);
          Rollout rollout = Rollouts.find(state, namespace, item);
          if (rollout == null) {
            throw Rollouts.notFound(item).toException();
          }
          Preconditions.checkRollout(effectivePrecondition, item, rollout);
          return planPromotion(state, namespace, List.of(rollout), publication)
              .thenApply(
                  write -> {
                    rejectEarlyPromotion(state, namespace, rollout);
                    return write;
                  });
        });
  }

  /** An approval covers a rollout's steps, so skipping them needs another review. */
  private static void rejectEarlyPromotion(State state, String namespace, Rollout rollout) {
    int approvals = ChangeRule.of(state, namespace).approvals();
    if (approvals > 0 && rollout.plan().approvals() > 0) {
      throw new WriteResult.Rejected(
              ErrorCode.REVIEW_NEEDED,
              "An approved rollout cannot be promoted early. Wait for its remaining steps, or abort"
                  + " it and open another change request.",
              Map.of("approvals", approvals))
          .toException();
    }
  }

  /**
   * Promotes rollouts automatically in one transaction, provided that they are unchanged and the
   * {@code fence} on the leader's term holds. The changes are added to that transaction.
   *
   * @param rollouts must have the same author, message and approvals
   */
  public CompletableFuture<WriteResult> promote(
      String namespace, List<Rollout> rollouts, Guard fence, List<Change> changes) {
    List<Guard> guards = new ArrayList<>(List.of(fence));
    guards.addAll(unchanged(namespace, rollouts));
    RolloutPlan plan = rollouts.get(0).plan();
    return ConfigWrites.runAsync(
        store,
        1,
        state ->
            planPromotion(state, namespace, rollouts, Publication.ANONYMOUS)
                .thenApply(
                    write ->
                        write
                            .with(guards, changes)
                            .withReviewStatus(ChangeRule.reviewStatus(state, namespace, plan))));
  }

  private CompletableFuture<PlannedWrite> planPromotion(
      State state, String namespace, List<Rollout> rollouts, Publication publication) {
    List<ItemChange> changes =
        rollouts.stream()
            .map(each -> new ItemChange(each.item(), ItemEdits.promote(each)).replacingRollout())
            .toList();
    var changeSet =
        new ChangeSet(
            namespace, changes, publication.withDefaultsFrom(rollouts.get(0).publication()));
    return changes.size() == 1
        ? planner.planOne(state, changeSet)
        : ParseExecutor.run(true, () -> planner.plan(state, changeSet).toWrite());
  }

  /** Aborts the rollout, so that all clients receive the published content. */
  public CompletableFuture<WriteResult> abort(
      String namespace, String item, Publication publication, Precondition precondition) {
    return update(
        namespace,
        item,
        precondition,
        (state, rollout) -> planAbort(state, namespace, List.of(rollout), publication));
  }

  /** Aborts the rollouts of items in one transaction. Fails if one of them has already ended. */
  public CompletableFuture<WriteResult> abortAll(
      String namespace, List<String> items, Publication publication) {
    return ConfigWrites.run(
        store,
        state -> {
          List<Rollout> rollouts =
              items.stream().map(item -> require(state, namespace, item)).toList();
          return planAbort(state, namespace, rollouts, publication);
        });
  }

  private static PlannedWrite planAbort(
      State state, String namespace, List<Rollout> rollouts, Publication publication) {
    List<String> items = rollouts.stream().map(Rollout::item).toList();
    List<Change> changes = new ArrayList<>();
    for (String item : items) {
      changes.add(new Change.DeleteSubtree(Rollouts.path(namespace, item)));
      Path history = Releases.path(namespace, item);
      if (state.tree().find(history) != null) {
        changes.add(new Change.SetData(history, Bytes.EMPTY));
      }
    }
    return PlannedWrite.deletion(unchanged(namespace, rollouts), changes)
        .withEvent(ConfigEvents.aborted(namespace, items, publication));
  }

  private static List<Guard> unchanged(String namespace, List<Rollout> rollouts) {
    return rollouts.stream().map(each -> Rollouts.unchanged(namespace, each.item(), each)).toList();
  }

  private static Rollout require(State state, String namespace, String item) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    if (rollout == null) {
      Preconditions.requireItem(state, namespace, item);
      throw Rollouts.notFound(item).toException();
    }
    return rollout;
  }

  /** Runs a write to an existing rollout. */
  private CompletableFuture<WriteResult> update(
      String namespace,
      String item,
      Precondition precondition,
      BiFunction<State, Rollout, PlannedWrite> planner) {
    return ConfigWrites.run(
        store,
        state -> {
          Rollout rollout = require(state, namespace, item);
          Preconditions.checkRollout(precondition, item, rollout);
          return planner.apply(state, rollout);
        });
  }
}
