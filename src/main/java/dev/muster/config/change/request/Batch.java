package dev.muster.config.change.request;

import dev.muster.audit.AuditOutbox;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Filling;
import dev.muster.config.history.UnfinishedChange;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a plan that one transaction publishes.
 *
 * @param alongside the other changes of that transaction
 */
record Batch(CheckedPlan part, List<Change> alongside) {
  /**
   * Splits a plan that does not fit in one transaction, between its {@link StepGroups}. The batches
   * then record their progress as an {@link UnfinishedChange}, unless that record could keep
   * deletions from freeing space. An empty namespace is {@link Filling} until the last one.
   *
   * @param more changes for the last transaction
   * @throws MusterException {@code limit-exceeded} if a group does not fit in a transaction
   */
  static List<Batch> split(CheckedPlan checked, List<Change> more) {
    Plan whole = checked.plan();
    State state = whole.state();
    String namespace = whole.namespace();
    // A missing namespace is marked when a restore creates it, after this plan.
    boolean isMarked =
        Filling.isMarked(state, namespace) || !NamespaceNodes.exists(state, namespace);
    List<Change> ending = concat(Filling.end(namespace), more);
    if (fits(whole, isMarked ? ending : more)) {
      return List.of(new Batch(checked, isMarked ? ending : more));
    }
    boolean fills = isMarked || state.tree().children(NamespaceNodes.configs(namespace)).isEmpty();
    List<Change> last = fills ? ending : more;
    List<List<Step>> groups = StepGroups.ordered(whole);
    UnfinishedChange.Progress progress = progress(whole, groups);
    boolean recordsProgress =
        !onlyDeletes(whole) || ChangeRecord.hasRoom(state, Limits.NODE_DATA_BYTES_MAX);
    List<Batch> batches = new ArrayList<>();
    int published = 0;
    for (Plan part : halve(whole, groups, concat(progress.after(0), last))) {
      published += part.steps().size();
      List<Change> alongside = new ArrayList<>();
      if (recordsProgress) {
        alongside.addAll(progress.after(published));
      }
      if (published == whole.steps().size()) {
        alongside.addAll(last);
      } else {
        // Each batch is audited, because the last one may never be written.
        alongside.addAll(AuditOutbox.eventsIn(last));
        alongside.addAll(fills ? List.of(Filling.begin(namespace)) : List.of());
      }
      batches.add(new Batch(checked.batch(part.steps()), alongside));
    }
    return Collections.unmodifiableList(batches);
  }

  /** Throws as {@link #split} would, for a plan that has not been checked yet. */
  static void checkSize(Plan whole) {
    if (!fits(whole, List.of())) {
      List<List<Step>> groups = StepGroups.unordered(whole);
      List<Change> record = progress(whole, groups).after(0);
      groups.forEach(group -> requireFit(whole.withSteps(group), record));
    }
  }

  static boolean onlyDeletes(Plan plan) {
    return plan.steps().stream().allMatch(step -> step.after() == null);
  }

  /** Returns all changes of the transaction, or throws the plan's first blocker. */
  List<Change> changes() {
    return part.toWrite().with(List.of(), alongside).changes();
  }

  private static UnfinishedChange.Progress progress(Plan whole, List<List<Step>> groups) {
    List<String> items = groups.stream().flatMap(List::stream).map(Step::item).toList();
    return new UnfinishedChange.Progress(whole.namespace(), whole.state().revision(), items);
  }

  /**
   * Halves the groups, and again each half that does not fit in a transaction with more changes.
   */
  private static List<Plan> halve(Plan whole, List<List<Step>> groups, List<Change> more) {
    Plan part =
        whole.withSteps(
            groups.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(Step::item))
                .toList());
    if (groups.size() == 1) {
      requireFit(part, more);
    }
    if (groups.size() == 1 || fits(part, more)) {
      return List.of(part);
    }
    int half = groups.size() / 2;
    return concat(
        halve(whole, groups.subList(0, half), more),
        halve(whole, groups.subList(half, groups.size()), more));
  }

  private static void requireFit(Plan group, List<Change> more) {
    if (!fits(group, more)) {
      List<Step> steps = group.steps();
      throw new MusterException(
          ErrorCode.LIMIT_EXCEEDED,
          ("Nothing was written. Running processes must get %d of the changed items together, from '%s' to '%s', and those do not fit in one transaction."
                  + " Publish the files that applications share as a change of their own, or change fewer files at a time.")
              .formatted(steps.size(), steps.getFirst().item(), steps.getLast().item()));
    }
  }

  /** A single step cannot be split, so its write reports the exceeded limit. */
  private static boolean fits(Plan plan, List<Change> more) {
    return plan.steps().size() < 2 || Blocker.from(null, () -> plan.checkSize(more)).isEmpty();
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
