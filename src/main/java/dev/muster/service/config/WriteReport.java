package dev.muster.service.config;

import static dev.muster.service.config.PublishWarnings.concat;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.PastStates;
import dev.muster.config.change.Plan;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.error.SuggestedCommand;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.WriteOptions;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The initiator of one write. It takes the warnings from the plan that is about to be written, and
 * builds the response from them and the result.
 */
public final class WriteReport extends CallInitiator {
  private final Call call;
  private final WriteOptions options;
  private final PublishWarnings finder;
  private volatile List<String> warnings = List.of();

  public WriteReport(
      Call call, WriteOptions options, State state, String namespace, PublishWarnings finder) {
    super(call, options, state, namespace);
    this.call = call;
    this.options = options;
    this.finder = finder;
  }

  @Override
  public void beforeWrite(CheckedPlan checked) {
    Plan plan = checked.plan();
    // The audit event of a request's publication also names what its author has allowed.
    call.audit(WriteOptions.allowing(plan.changeSet().publication().allowed()));
    warnings =
        concat(
            SecretWarnings.of(plan),
            departures(plan),
            RolloutWarnings.of(plan),
            skippedCanary(plan),
            mix(checked),
            finder.of(call, checked));
  }

  /** Says that an edit by hand departs from Git or from the primary region. */
  private static List<String> departures(Plan plan) {
    ChangeSet changeSet = plan.changeSet();
    if (changeSet.origin().kind().isSource() || changeSet.request() != 0) {
      return List.of();
    }
    List<String> changed = plan.changedSteps().stream().map(Plan.Step::item).toList();
    return changed.isEmpty()
        ? List.of()
        : concat(
            SourceWarnings.ofGit(plan.state(), plan.namespace(), changed, plan.isRollback()),
            SourceWarnings.ofStandby(plan.state(), plan.namespace()));
  }

  private List<String> skippedCanary(Plan plan) {
    String namespace = plan.namespace();
    boolean isOversight =
        DefaultRollout.of(plan.state(), namespace) != null
            && !options.skipsCanary()
            && !ChangeRule.enforcesCanary(plan.state(), namespace)
            && plan.changeSet().request() == 0
            && !plan.isRollback()
            && plan.changedSteps().stream().anyMatch(step -> step.change().canary() == null);
    if (!isOversight) {
      return List.of();
    }
    return List.of(
        "This write went to all clients at once, without the namespace's default canary. To take"
            + " the canary, use "
            + SuggestedCommand.in(namespace, "rollout start ITEM FILE")
            + ", or open a change request with --review."
            + " 'muster namespace set %s --require-canary' makes that the rule."
                .formatted(namespace));
  }

  private List<String> mix(CheckedPlan checked) {
    Plan plan = checked.plan();
    return checked.wasAnalyzed() && plan.isRollback()
        ? SourceWarnings.ofMix(
            PastStates.mixedBy(plan), new VisibleApplications(call, plan.state(), plan.namespace()))
        : List.of();
  }

  /** Returns the warnings for a response, or null if there are none. */
  public @Nullable List<String> warnings() {
    List<String> found = warnings;
    return found.isEmpty() ? null : found;
  }

  /** Returns the response to the write of an item or its rollout, or throws its rejection. */
  public Versioned<ItemWritten> written(ItemKey key, WriteResult result, boolean isPatch) {
    WriteResult.Written written = WriteResults.written(result);
    return WriteResults.versioned(
        written,
        new ItemWritten(
            key.namespace(),
            key.name(),
            written.stat().modifiedRevision(),
            written.release() == 0 ? null : written.release(),
            WriteResults.effectName(written),
            isPatch ? written.inPlace() : null,
            warnings()));
  }

  /** Returns the response to the deletion of an item, or throws its rejection. */
  Versioned<Deleted> deleted(ItemKey key, WriteResult result) {
    long revision = WriteResults.deleted(result, key.name()).revision();
    return Versioned.at(revision, new Deleted(key.name(), revision, "deleted", warnings()));
  }
}
