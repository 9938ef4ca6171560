package dev.muster.service.config.transfer;

import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.change.Blocker;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.request.Submission.Outcome;
import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.item.MetadataDiff;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.transfer.Bundle;
import dev.muster.error.MusterException;
import dev.muster.service.Errors;
import dev.muster.service.RequestLimits;
import dev.muster.service.config.impact.Impact;
import dev.muster.store.core.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes that were published or submitted for review or, in a dry run, would be. */
public record Transfer(
    String namespace,
    boolean dryRun,
    String origin,
    boolean opensRequest,
    @Nullable Long request,
    @Nullable Boolean rollingOut,
    int created,
    int replaced,
    int deleted,
    int unchanged,
    List<TransferStep> steps,
    List<TransferBlocker> blockers,
    List<Impact.ApplicationChange> applications,
    boolean applicationsTruncated,
    List<Bundle.SkippedFile> skipped,
    List<String> warnings) {

  /** Where the changes come from, and what the source has to report about them. */
  public record Source(String origin, List<Bundle.SkippedFile> skipped, List<String> warnings) {
    public static Source of(String origin) {
      return new Source(origin, List.of(), List.of());
    }
  }

  /** A reason why the real run would fail. */
  public record TransferBlocker(String code, String detail, @Nullable String item) {
    static TransferBlocker of(Blocker blocker) {
      MusterException error = Errors.of(blocker.error());
      return new TransferBlocker(error.code().text(), error.detail(), blocker.item());
    }
  }

  /** The change to one item. The diff of a secret is never returned. */
  public record TransferStep(
      String name,
      String action,
      @Nullable Long base,
      @Nullable String result,
      @Nullable Long revision,
      @Nullable String problem,
      @Nullable String unified,
      @Nullable List<MetadataDiff> metadata,
      @Nullable Boolean canary,
      @Nullable Boolean secret,
      @Nullable Boolean abortsRollout) {
    static TransferStep of(Plan plan, Step step, @Nullable Outcome outcome, @Nullable String diff) {
      String action = step.action().name().toLowerCase(Locale.ROOT);
      Long revision = outcome == null ? null : outcome.published().get(step.item());
      Rejected rejection =
          outcome == null || revision != null || step.action() == Plan.Action.UNCHANGED
              ? null
              : outcome.rejection();
      Node before = step.before();
      ItemVersion after = step.after();
      List<MetadataDiff> metadata =
          after == null
              ? List.of()
              : MetadataDiff.between(before, after.content(), after.metadata());
      return new TransferStep(
          step.item(),
          action,
          before == null ? null : before.stat().modifiedRevision(),
          revision != null
              ? (step.action() == Plan.Action.UNCHANGED ? null : action + "d")
              : rejection != null ? "refused" : null,
          revision,
          rejection == null ? null : rejection.detail(),
          diff,
          metadata.isEmpty() ? null : metadata,
          step.change().canary() != null ? true : null,
          step.isSecret() ? true : null,
          endsRollout(plan, step) ? true : null);
    }
  }

  /** Describes a submission and its outcome, which is null in a dry run. */
  static Transfer of(
      Submission submission,
      Source source,
      ChangeOptions options,
      @Nullable Outcome outcome,
      PlanEffects.Effects effects) {
    Plan plan = submission.plan();
    List<TransferStep> steps = new ArrayList<>();
    int diffCharsLeft = options.diff() ? RequestLimits.TRANSFER_DIFF_CHARS_MAX : 0;
    for (Step step : plan.steps()) {
      String diff = diffCharsLeft > 0 ? diff(step) : null;
      diffCharsLeft -= diff == null ? 0 : diff.length();
      steps.add(TransferStep.of(plan, step, outcome, diffCharsLeft < 0 ? null : diff));
    }
    List<Plan.Action> actions = plan.steps().stream().map(Step::action).toList();

    return new Transfer(
        plan.namespace(),
        options.dryRun(),
        source.origin,
        submission.opensRequest(),
        outcome == null || outcome.request() == 0 ? null : outcome.request(),
        (outcome != null && outcome.isRollingOut()) ? true : null,
        Collections.frequency(actions, Plan.Action.CREATE),
        Collections.frequency(actions, Plan.Action.REPLACE),
        Collections.frequency(actions, Plan.Action.DELETE),
        Collections.frequency(actions, Plan.Action.UNCHANGED),
        steps,
        outcome == null
            ? submission.blockers().stream().map(TransferBlocker::of).toList()
            : List.of(),
        effects.impact().applications(),
        effects.impact().truncated(),
        source.skipped,
        Stream.concat(source.warnings.stream(), effects.warnings().stream()).toList());
  }

  /** Returns a copy with more warnings. */
  public Transfer withNotes(List<String> notes) {
    return new Transfer(
        namespace,
        dryRun,
        origin,
        opensRequest,
        request,
        rollingOut,
        created,
        replaced,
        deleted,
        unchanged,
        steps,
        blockers,
        applications,
        applicationsTruncated,
        skipped,
        Stream.concat(warnings.stream(), notes.stream()).toList());
  }

  /** Returns whether only {@code steps=none} keeps a running rollout from blocking the step. */
  private static boolean endsRollout(Plan plan, Step step) {
    return plan.changeSet().endsRollouts()
        && Rollouts.findBlocker(plan.state(), plan.namespace(), step.item()) != null
        && !plan.isRollback();
  }

  private static @Nullable String diff(Step step) {
    if (step.isSecret() || step.action() == Plan.Action.UNCHANGED) {
      return null;
    }
    Content before = step.before() == null ? null : Content.of(step.before());
    Content after = step.after() == null ? null : step.after().content();
    return ContentDiff.unified(step.item(), before, step.item(), after);
  }
}
