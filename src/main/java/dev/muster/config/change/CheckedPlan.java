package dev.muster.config.change;

import dev.muster.config.ParseExecutor;
import dev.muster.config.RejectedWriteException;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.check.HarmlessWrites;
import dev.muster.config.check.RunningReaders;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.config.harm.Refusal;
import dev.muster.config.history.Origin;
import dev.muster.config.write.PlannedWrite;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A plan that does no harm, apart from the harms that were allowed. Only such a plan can be
 * written. A dry run ends once it has one.
 *
 * <p>The check adds no guard, so two concurrent changes can still break something together.
 */
public final class CheckedPlan {
  private final Plan plan;

  private final boolean wasAnalyzed;

  private CheckedPlan(Plan plan, boolean wasAnalyzed) {
    this.plan = plan;
    this.wasAnalyzed = wasAnalyzed;
  }

  /**
   * Checks a plan. Call it on a worker, unless its change set is {@linkplain ChangeSet#unchecked
   * exempt}.
   *
   * @throws MusterException for its first invalid item, {@code harmful-change} for harms that are
   *     not allowed, or {@code check-incomplete} if the check cannot finish
   */
  public static CheckedPlan of(Plan plan) {
    Blocker.throwFirstWithItem(plan.problems());
    if (isExempt(plan)) {
      return new CheckedPlan(plan, false);
    }
    HiddenWrites.check(plan);
    Set<Harm> allowed = plan.changeSet().publication().allowed();
    // Whoever has allowed all that the analysis could find does not wait for it.
    return refuseHarms(plan, !allowed.containsAll(plan.impact().possibleHarms()));
  }

  /**
   * Like {@link #of}, for a plan that is published now. A rollout, a freeze or a missing review is
   * reported instead of a harm, because allowing the harm would not help.
   */
  public static CheckedPlan forPublication(Plan plan) {
    Blocker.throwFirst(plan.itemBlockers());
    return afterRules(plan, () -> of(plan));
  }

  /**
   * Like {@link #forPublication}, for a valid plan on an event loop. Returns nothing if it needs a
   * worker.
   */
  static Optional<CheckedPlan> ifQuick(Plan plan) {
    if (isExempt(plan)) {
      return Optional.of(new CheckedPlan(plan, false));
    }
    return plan.steps().stream().allMatch(step -> isQuick(plan, step))
        ? Optional.of(afterRules(plan, () -> refuseHarms(plan, false)))
        : Optional.empty();
  }

  private static CheckedPlan afterRules(Plan plan, Supplier<CheckedPlan> check) {
    try {
      return check.get();
    } catch (RejectedWriteException refusal) {
      Blocker.throwFirst(plan.ruleBlockers());
      throw refusal;
    }
  }

  /** A bridge and a standby only repeat what another system has accepted. */
  private static boolean isExempt(Plan plan) {
    Origin.Kind origin = plan.changeSet().origin().kind();
    return plan.changeSet().terms().isExempt()
        || origin == Origin.Kind.BRIDGE
        || origin == Origin.Kind.REGION;
  }

  private static boolean isQuick(Plan plan, Step step) {
    ItemVersion after = step.after();
    if (after != null && ParseExecutor.isLarge(after.content().data().length())) {
      return false;
    }
    return step.action() == Plan.Action.UNCHANGED
        || (HiddenWrites.winnersOver(plan, step).isEmpty()
            && HarmlessWrites.isHarmless(
                plan.state(),
                plan.namespace(),
                step.item(),
                step.before(),
                after == null ? null : after.toNode()));
  }

  private static CheckedPlan refuseHarms(Plan plan, boolean analyzes) {
    CheckTerms terms = plan.changeSet().terms();
    Set<Harm> allowed = plan.changeSet().publication().allowed();
    if (!plan.changedSteps().isEmpty()) {
      List<HarmFinding> ofItems = terms.rule().and(EmptiedItems::in).find(plan);
      List<HarmFinding> findings =
          new ArrayList<>(RunningReaders.addTo(ofItems, plan.state(), plan.namespace()));
      findings.addAll(analyzes ? plan.impact().harms(allowed, false) : List.of());
      Refusal.throwUnlessAllowed(findings, allowed, terms.initiator());
    }
    return new CheckedPlan(plan, analyzes);
  }

  public Plan plan() {
    return plan;
  }

  /**
   * Returns whether the check has loaded the running configurations. Otherwise the write is
   * obviously harmless, or must not wait for an analysis.
   */
  public boolean wasAnalyzed() {
    return wasAnalyzed;
  }

  /** Returns the transaction that publishes all steps, or throws the first blocker. */
  public PlannedWrite toWrite() {
    Blocker.throwFirst(plan.itemBlockers());
    PlanTransaction transaction = PlanTransaction.of(plan.planner(), plan);
    Blocker.throwFirst(transaction.blockers());
    plan.changeSet().terms().initiator().beforeWrite(this);
    return transaction.write();
  }

  /** Returns some of the steps, as one batch of a change that is too large for a transaction. */
  public CheckedPlan batch(List<Step> steps) {
    return new CheckedPlan(plan.withSteps(steps), wasAnalyzed);
  }

  /**
   * Plans {@linkplain Plan#pinnedChanges pinned changes} again after a conflict. The verdict
   * stands, because they either have the same result or fail.
   */
  public CheckedPlan replannedIn(State state) {
    return new CheckedPlan(plan.planner().plan(state, plan.changeSet()), wasAnalyzed);
  }
}
