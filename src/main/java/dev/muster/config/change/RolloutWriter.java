package dev.muster.config.change;

import dev.muster.config.ParseExecutor;
import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.ItemVersion.Validation;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.history.ChangeRecord.End;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.review.ChangeRule.ReviewStatus;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutNotes;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.config.write.PlanWriter;
import dev.muster.config.write.PlannedWrite;
import dev.muster.config.write.Preconditions;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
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
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Starts, updates, promotes and aborts canary rollouts. Any of its items identifies a rollout. */
@Singleton
public class RolloutWriter {
  private final ReplicatedStore store;
  private final Planner planner;
  private final Consumer<String> authorizer;
  private final Initiator initiator;

  @Inject
  public RolloutWriter(ReplicatedStore store, Secrets secrets) {
    this(store, new Planner(secrets), item -> {}, Initiator.NONE);
  }

  /** Creates an instance without master keys. */
  public RolloutWriter(ReplicatedStore store) {
    this(store, new Secrets(MasterKeys.NONE));
  }

  private RolloutWriter(
      ReplicatedStore store, Planner planner, Consumer<String> authorizer, Initiator initiator) {
    this.initiator = initiator;
    this.store = store;
    this.planner = planner;
    this.authorizer = authorizer;
  }

  /** Returns a copy that writes through another store, such as one tied to a leader term. */
  public RolloutWriter withStore(ReplicatedStore other) {
    return new RolloutWriter(other, planner, authorizer, initiator);
  }

  /**
   * Returns a copy that passes each item of a rollout that it changes to a check that may throw.
   */
  public RolloutWriter withAuthorizer(Consumer<String> other) {
    return new RolloutWriter(store, planner, other, initiator);
  }

  public RolloutWriter withInitiator(Initiator other) {
    return new RolloutWriter(store, planner, authorizer, other);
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
    ChangeSet changeSet =
        new ChangeSet(namespace, List.of(change), publication).withInitiator(initiator);
    return PlanWriter.runOnWorker(
        store,
        PlanWriter.CHANGE_ATTEMPTS_MAX,
        state -> {
          Rollout rollout = Rollouts.find(state, namespace, item);
          if (rollout != null && rollout.isWholeChange()) {
            Rejected.throwIfPresent(Rollouts.findBlocker(state, namespace, item));
          }
          Preconditions.requireItem(state, namespace, item);
          Preconditions.checkRollout(precondition, item, rollout);
          var effect = rollout == null ? WriteResult.Effect.CREATED : WriteResult.Effect.REPLACED;
          PlannedWrite write =
              CheckedPlan.forPublication(
                      planner.plan(
                          state,
                          changeSet.withRule(_ -> overwrites(rollout, publication, precondition))))
                  .toWrite()
                  .withResult(done -> PlannedWrite.written(done, effect, 0, true));
          return reportingHalt(write, namespace, item, rollout, plan);
        });
  }

  /** Finds a colleague's running rollout that a new one replaces without naming its revision. */
  private static List<HarmFinding> overwrites(
      @Nullable Rollout rollout, Publication publication, Precondition precondition) {
    if (rollout == null
        || rollout.isHalted()
        || precondition instanceof Precondition.Modified
        || rollout.publication().author().equals(publication.author())) {
      return List.of();
    }
    String summary =
        "The change would replace another author's running rollout of {items}, whose content"
            + " would be lost. Wait for its end, or abort it.";
    return List.of(HarmFinding.of(Harm.OVERWRITE, summary, List.of(rollout.item()), List.of()));
  }

  /** Updates a rollout's plan, for example to raise its percentage or pause it. */
  public CompletableFuture<WriteResult> updatePlan(
      String namespace, String item, UnaryOperator<RolloutPlan> change, Precondition precondition) {
    return update(
        namespace,
        item,
        precondition,
        (state, rollout) -> {
          rollout.itemNames().forEach(authorizer);
          RolloutPlan plan = change.apply(rollout.plan()).replacing(rollout.plan());
          PlannedWrite write =
              PlannedWrite.put(
                      List.of(rollout.unchanged()),
                      rollout.setPlan(plan),
                      WriteResult.Effect.REPLACED)
                  .withReviewStatus(ChangeRule.reviewStatus(state, namespace, plan));
          return reportingHalt(write, namespace, item, rollout.first(), plan);
        });
  }

  /** Adds the event of a halt if the new plan is halted and the rollout was not. */
  private static PlannedWrite reportingHalt(
      PlannedWrite write,
      String namespace,
      String item,
      @Nullable Rollout before,
      RolloutPlan plan) {
    boolean wasHalted = before != null && before.isHalted();
    return plan.status() == RolloutStatus.HALTED && !wasHalted
        ? write.withEvent(ConfigEvents.halted(namespace, item, plan))
        : write;
  }

  /**
   * Publishes the current canary to all clients. Fails if it is replaced, paused or halted
   * concurrently, but not if the rollout merely advances or starts to wait.
   *
   * @param publication empty fields default to the rollout's author and message
   * @param precondition applies to the rollout
   * @param wasTried returns whether every affected application has received the canary
   */
  public CompletableFuture<WriteResult> promote(
      String namespace,
      String item,
      Publication publication,
      Precondition precondition,
      BiPredicate<State, ChangeRollout> wasTried) {
    Function<State, CompletableFuture<WriteResult>> promotion =
        initial ->
            PlanWriter.runOnWorker(
                store,
                PlanWriter.CHANGE_ATTEMPTS_MAX,
                state -> {
                  Preconditions.requireNamespace(state, namespace);
                  ChangeRollout rollout = ChangeRollout.find(state, namespace, item);
                  if (rollout == null) {
                    throw Rollouts.notFound(item).toException();
                  }
                  rollout.itemNames().forEach(authorizer);
                  Preconditions.checkRollout(
                      precondition instanceof Precondition.None
                          ? sameCanary(ChangeRollout.find(initial, namespace, item), rollout)
                          : precondition,
                      item,
                      rollout.first());
                  return planManualPromotion(
                      state, rollout, item, publication, wasTried.test(state, rollout));
                });
    return precondition instanceof Precondition.None
        ? store.linearizable().thenCompose(promotion)
        : promotion.apply(store.local());
  }

  private PlannedWrite planManualPromotion(
      State state, ChangeRollout rollout, String item, Publication publication, boolean wasTried) {
    // The files around a canary may have changed since its start, above all while it was halted.
    ChangeSet promotion = promotion(state, rollout, publication).withInitiator(initiator);
    // The approved steps of such a rollout are over, and only an operator can end it.
    if (!wasTried && rollout.plan().waitsBeforePromotion()) {
      promotion =
          promotion.withReviewStatus(
              ChangeRule.reviewStatus(state, rollout.namespace(), rollout.plan()));
    } else {
      rejectEarlyPromotion(state, rollout);
    }
    return planPromotion(state, rollout, item, promotion, wasTried, Reason.NONE);
  }

  /** Returns a precondition that fails if the content or the status has changed. */
  private static Precondition sameCanary(@Nullable ChangeRollout before, ChangeRollout now) {
    return before == null
            || (before.first().revision() == now.first().revision()
                && before.plan().status() == now.plan().status())
        ? new Precondition.None()
        : new Precondition.Modified(before.first().node().stat().modifiedRevision());
  }

  /** An approval covers a rollout's steps, so skipping them needs another review. */
  private static void rejectEarlyPromotion(State state, ChangeRollout rollout) {
    int approvals = ChangeRule.of(state, rollout.namespace()).approvals();
    if (approvals > 0 && rollout.plan().approvals() > 0) {
      throw new Rejected(
              ErrorCode.REVIEW_NEEDED,
              "An approved rollout cannot be published early. Wait for its remaining steps, or abort"
                  + " it and open another change request.",
              Map.of("approvals", approvals))
          .toException();
    }
  }

  /**
   * Promotes a rollout automatically, provided that it is unchanged and the {@code fence} on the
   * leader's term holds. The changes are added to that transaction.
   *
   * @param basis says what the promotion rests on
   */
  public CompletableFuture<WriteResult> promote(
      ChangeRollout rollout, boolean wasTried, Reason basis, Guard fence, List<Change> changes) {
    String namespace = rollout.namespace();
    String item = rollout.first().item();
    return PlanWriter.runAsync(
        store,
        1,
        state ->
            ParseExecutor.run(
                rollout.items().size() > 1 || planner.isSlowToPublish(state, namespace, item),
                () ->
                    planPromotion(
                            state,
                            rollout,
                            item,
                            promotion(state, rollout, Publication.ANONYMOUS).unchecked(),
                            wasTried,
                            basis)
                        .with(List.of(fence, rollout.unchanged()), changes)
                        .withReviewStatus(
                            ChangeRule.reviewStatus(state, namespace, rollout.plan()))));
  }

  private static ChangeSet promotion(State state, ChangeRollout rollout, Publication publication) {
    List<ItemChange> changes =
        rollout.items().stream()
            .map(each -> new ItemChange(each.item(), ItemEdits.promote(each)).replacingRollout())
            .toList();
    return new ChangeSet(
            rollout.namespace(),
            changes,
            publication.withDefaultsFrom(rollout.first().publication()))
        .withOrigin(RolloutEnd.origin(state, rollout));
  }

  /** Plans a promotion whose result is the release of one of the items. */
  private PlannedWrite planPromotion(
      State state,
      ChangeRollout rollout,
      String item,
      ChangeSet changeSet,
      boolean wasTried,
      Reason basis) {
    Path history = Releases.path(rollout.namespace(), item);
    return CheckedPlan.forPublication(planner.plan(state, changeSet))
        .toWrite()
        .with(List.of(), notePromotion(rollout))
        .with(List.of(), RolloutNotes.ofBaselines(state, rollout))
        .with(
            List.of(),
            RolloutEnd.record(state, rollout, wasTried ? End.PROMOTED : End.UNTRIED, basis))
        .withResult(done -> PlannedWrite.released(done, history));
  }

  /** Stores each canary's revision with its history, for {@link Releases#withContentOf}. */
  private static List<Change> notePromotion(ChangeRollout rollout) {
    List<Change> changes = new ArrayList<>();
    for (Rollout part : rollout.items()) {
      if (!part.isDeletion()) {
        Path history = Releases.path(rollout.namespace(), part.item());
        changes.add(new Change.Ensure(history, NodeLifetime.persistent()));
        changes.add(new Change.SetData(history, Bytes.utf8(Long.toString(part.revision()))));
      }
    }
    return changes;
  }

  /**
   * Aborts the rollout, so that all clients receive the published items. The right to one item is
   * enough, so that a team can always stop a change to its own file.
   */
  public CompletableFuture<WriteResult> abort(
      String namespace, String item, Publication publication, Precondition precondition) {
    return update(
        namespace,
        item,
        precondition,
        (state, rollout) -> RolloutEnd.abort(state, rollout, End.ABORTED, publication));
  }

  /** Ends the bake time of the change that a revision has published. Fails if it is in none. */
  public CompletableFuture<WriteResult> endBake(String namespace, long revision, String author) {
    return PlanWriter.runOnWorker(
        store, PlanWriter.ATTEMPTS_MAX, state -> planBakeEnd(state, namespace, revision, author));
  }

  private PlannedWrite planBakeEnd(State state, String namespace, long revision, String author) {
    Map<String, Release> releases = Releases.createdBy(state, namespace, revision);
    releases.keySet().forEach(authorizer);
    Bake bake =
        releases.values().stream()
            .findFirst()
            .map(release -> Bake.find(state, namespace, release))
            .orElse(null);
    if (bake == null || bake.outcome() != Bake.Outcome.BAKING) {
      throw new Rejected(
              ErrorCode.UNKNOWN_ROLLOUT,
              "Revision %d of namespace '%s' is not in a bake time.".formatted(revision, namespace))
          .toException();
    }
    Reason why =
        ReasonKind.ENDED_BY
            .of(author.isEmpty() ? "an operator" : author)
            .and(bake.roster().account());
    return PlannedWrite.deletion(
            List.of(bake.unchanged()), bake.end(state, Bake.Outcome.ENDED, why))
        .withReviewStatus(ReviewStatus.FORCED);
  }

  /** Runs a write to an existing rollout. */
  private CompletableFuture<WriteResult> update(
      String namespace,
      String item,
      Precondition precondition,
      BiFunction<State, ChangeRollout, PlannedWrite> planner) {
    return PlanWriter.runAsync(
        store,
        PlanWriter.CHANGE_ATTEMPTS_MAX,
        state -> {
          ChangeRollout rollout = ChangeRollout.find(state, namespace, item);
          if (rollout == null) {
            Preconditions.requireItem(state, namespace, item);
            throw Rollouts.notFound(item).toException();
          }
          Preconditions.checkRollout(precondition, item, rollout.first());
          return CompletableFuture.completedFuture(planner.apply(state, rollout));
        });
  }
}
