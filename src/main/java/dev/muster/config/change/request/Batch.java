package dev.muster.config.change.request;

import dev.muster.audit.AuditOutbox;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.UnfinishedChange;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a plan that one transaction publishes.
 *
 * @param alongside the other changes of that transaction
 */
record Batch(CheckedPlan part, List<Change> alongside) {
  /**
   * Splits a plan that does not fit in one transaction. The batches then record their progress as
   * an {@link UnfinishedChange}, unless that record could keep deletions from freeing space.
   *
   * @param last more changes for the last transaction
   */
  static List<Batch> split(CheckedPlan checked, List<Change> last) {
    Plan whole = checked.plan();
    if (fits(whole, last)) {
      return List.of(new Batch(checked, last));
    }
    List<String> items = whole.steps().stream().map(Step::item).toList();
    var progress =
        new UnfinishedChange.Progress(whole.namespace(), whole.state().revision(), items);
    boolean recordsProgress =
        !onlyDeletes(whole) || ChangeRecord.hasRoom(whole.state(), Limits.NODE_DATA_BYTES_MAX);
    List<Change> largest = Stream.concat(progress.after(0).stream(), last.stream()).toList();
    List<Batch> batches = new ArrayList<>();
    int published = 0;
    for (Plan part : halve(whole, largest)) {
      published += part.steps().size();
      List<Change> alongside = new ArrayList<>();
      if (recordsProgress) {
        alongside.addAll(progress.after(published));
      }
      // Each batch is audited, because the last one may never be written.
      alongside.addAll(published == items.size() ? last : AuditOutbox.eventsIn(last));
      batches.add(new Batch(checked.batch(part.steps()), alongside));
    }
    return Collections.unmodifiableList(batches);
  }

  static boolean onlyDeletes(Plan plan) {
    return plan.steps().stream().allMatch(step -> step.after() == null);
  }

  /** Returns all changes of the transaction, or throws the plan's first blocker. */
  List<Change> changes() {
    return part.toWrite().with(List.of(), alongside).changes();
  }

  /** Halves a plan, and again each half that does not fit in a transaction with more changes. */
  private static List<Plan> halve(Plan whole, List<Change> more) {
    List<Step> steps = whole.steps();
    int half = steps.size() / 2;
    return Stream.of(steps.subList(0, half), steps.subList(half, steps.size()))
        .map(whole::withSteps)
        .flatMap(part -> fits(part, more) ? Stream.of(part) : halve(part, more).stream())
        .toList();
  }

  /** A single step cannot be split, so its write reports the exceeded limit. */
  private static boolean fits(Plan plan, List<Change> more) {
    return plan.steps().size() < 2 || Blocker.from(null, () -> plan.checkSize(more)).isEmpty();
  }
}
