package dev.muster.service.config.transfer;

import dev.muster.config.WriteResult;
import dev.muster.config.effective.Applications;
import dev.muster.config.item.Content;
import dev.muster.config.item.ContentDiff;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleImporter;
import dev.muster.config.transfer.TransferPlan;
import dev.muster.service.RequestLimits;
import dev.muster.service.config.WriteResults;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The changes that an import or copy applied or, in a dry run, would apply. */
public record Transfer(
    String namespace,
    boolean dryRun,
    String origin,
    int created,
    int replaced,
    int deleted,
    int unchanged,
    List<TransferStep> steps,
    List<Bundle.SkippedFile> skipped,
    List<String> warnings) {

  /** The change to one item. The diff of a secret is never returned. */
  public record TransferStep(
      String name,
      String action,
      @Nullable String result,
      @Nullable Long revision,
      @Nullable String problem,
      @Nullable String unified,
      @Nullable Boolean secret) {
    static TransferStep of(
        TransferPlan.Step step, @Nullable WriteResult outcome, @Nullable String diff) {
      String result = null;
      Long revision = null;
      String problem = null;
      if (outcome instanceof WriteResult.Written written) {
        result = WriteResults.effectName(written);
        revision = written.stat().modifiedRevision();
      } else if (outcome instanceof WriteResult.Deleted deletion) {
        result = "deleted";
        revision = deletion.revision();
      } else if (outcome instanceof WriteResult.Rejected rejected) {
        result = "refused";
        problem = rejected.detail();
      }
      String action = step.action().name().toLowerCase(Locale.ROOT);
      return new TransferStep(
          step.name(), action, result, revision, problem, diff, step.isSecret() ? true : null);
    }
  }

  static Transfer of(
      String namespace,
      Bundle bundle,
      TransferPlan plan,
      TransferOptions options,
      List<BundleImporter.StepResult> writes,
      List<String> publishWarnings) {
    Map<String, WriteResult> outcomes = new HashMap<>();
    writes.forEach(write -> outcomes.put(write.step().name(), write.outcome()));
    List<TransferStep> steps = new ArrayList<>();
    int diffCharsLeft = options.diff() ? RequestLimits.TRANSFER_DIFF_CHARS_MAX : 0;
    for (TransferPlan.Step step : plan.steps()) {
      String diff = diffCharsLeft > 0 ? diff(step) : null;
      diffCharsLeft -= diff == null ? 0 : diff.length();
      steps.add(TransferStep.of(step, outcomes.get(step.name()), diffCharsLeft < 0 ? null : diff));
    }
    List<TransferPlan.Action> actions =
        plan.steps().stream().map(TransferPlan.Step::action).toList();
    return new Transfer(
        namespace,
        options.dryRun(),
        bundle.origin(),
        Collections.frequency(actions, TransferPlan.Action.CREATE),
        Collections.frequency(actions, TransferPlan.Action.REPLACE),
        Collections.frequency(actions, TransferPlan.Action.DELETE),
        Collections.frequency(actions, TransferPlan.Action.UNCHANGED),
        steps,
        bundle.skipped(),
        Stream.of(bundle.warnings(), plan.warnings(), misplacedFileWarnings(plan), publishWarnings)
            .flatMap(List::stream)
            .toList());
  }

  private static @Nullable String diff(TransferPlan.Step step) {
    if (step.isSecret() || step.action() == TransferPlan.Action.UNCHANGED) {
      return null;
    }
    Content before = step.before() == null ? null : Content.of(step.before());
    Content after = step.after() == null ? null : step.after().content();
    return ContentDiff.unified(step.name(), before, step.name(), after);
  }

  private static List<String> misplacedFileWarnings(TransferPlan plan) {
    return plan.steps().stream()
        .filter(step -> step.action() == TransferPlan.Action.CREATE)
        .map(TransferPlan.Step::name)
        .filter(Applications::isMisplaced)
        .limit(1)
        .map(
            item ->
                "Files such as '"
                    + item
                    + "' are not layers of any application. Import their folder with root=FOLDER,"
                    + " or name them in muster.include. Spring clients find them if the folder is in"
                    + " muster.spring.search-paths.")
        .toList();
  }
}
