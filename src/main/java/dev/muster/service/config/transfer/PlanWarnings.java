package dev.muster.service.config.transfer;

import dev.muster.config.application.ApplicationNames;
import dev.muster.config.change.PastStates;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.Submission;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.format.diff.TextDiff;
import dev.muster.service.Call;
import dev.muster.service.config.RolloutWarnings;
import dev.muster.service.config.SecretWarnings;
import dev.muster.service.config.SourceWarnings;
import dev.muster.service.config.VisibleApplications;
import dev.muster.store.core.Node;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes the effects of a plan that its author may not expect. */
final class PlanWarnings {
  private static final int NAMES_MAX = 5;

  private PlanWarnings() {}

  static List<String> of(
      Call call, Submission submission, ChangeOptions options, PlanEffects.Depth depth) {
    List<Step> steps = submission.plan().steps();
    List<String> warnings = new ArrayList<>();
    warnings.addAll(SecretWarnings.of(submission.plan()));
    var layout = RepositoryLayout.of(submission.plan().state(), submission.plan().namespace());
    steps.stream()
        .filter(step ->
            step.action() == Plan.Action.CREATE
                && ApplicationNames.isMisplaced(layout.pathOf(step.item())))
        .findFirst()
        .ifPresent(step ->
            warnings.add(
                "Files such as '"
                    + step.item()
                    + "' are not layers of any application. Import their folder with root=FOLDER,"
                    + " or name them in muster.include. Spring clients find them if the folder is in"
                    + " muster.spring.search-paths."));
    Plan plan = submission.plan();
    List<String> changed = plan.changedSteps().stream().map(Step::item).toList();
    warnings.addAll(
        SourceWarnings.ofGit(plan.state(), plan.namespace(), changed, plan.isRollback()));
    addInvisibleChangeWarning(plan, warnings);
    warnings.addAll(RolloutWarnings.of(plan));
    if (plan.isRollback()) {
      if (depth != PlanEffects.Depth.CONTENTS) {
        var visible = new VisibleApplications(call, plan.state(), plan.namespace());
        warnings.addAll(SourceWarnings.ofMix(PastStates.mixedBy(plan), visible));
      }
      addEndedRolloutsWarning(plan, warnings);
    }
    if (options.canary() != null && submission.opensRequest()) {
      addServiceWarning(submission.plan(), options.canary().service(), warnings);
    }
    submission.requestBlockers().stream()
        .limit(NAMES_MAX)
        .forEach(blocker ->
            warnings.add("The change request cannot be published yet. " + blocker.detail()));
    return warnings;
  }

  private static void addInvisibleChangeWarning(Plan plan, List<String> warnings) {
    List<String> items =
        plan.changedSteps().stream()
            .filter(PlanWarnings::changesInvisibly)
            .map(Step::item)
            .toList();
    if (!items.isEmpty()) {
      warnings.add(
          ("Only the line endings (CRLF or LF) or the byte order mark change in '%s'%s."
                  + " To get LF in every Git checkout, add '* text=auto eol=lf' to .gitattributes.")
              .formatted(
                  items.get(0), items.size() == 1 ? "" : " and " + (items.size() - 1) + " more"));
    }
  }

  /** Secrets are not compared, because the warning would confirm a guess of their content. */
  private static boolean changesInvisibly(Step step) {
    if (step.isSecret() || step.before() == null || step.after() == null) {
      return false;
    }
    String before = Content.of(step.before()).text();
    String after = step.after().content().text();
    return before != null && after != null && TextDiff.invisibleChange(before, after) != null;
  }

  private static void addEndedRolloutsWarning(Plan plan, List<String> warnings) {
    List<ChangeRollout> ended = plan.endedRollouts();
    if (!ended.isEmpty()) {
      String requests =
          ended.stream()
              .map(rollout -> rollout.first().request())
              .filter(number -> number != 0)
              .limit(NAMES_MAX)
              .map(" Change request %d can be published again."::formatted)
              .collect(Collectors.joining());
      warnings.add(
          "This rollback aborts %d rollout%s of the same applications.%s"
              .formatted(ended.size(), ended.size() == 1 ? "" : "s", requests));
    }
  }

  private static void addServiceWarning(Plan plan, String service, List<String> warnings) {
    Node services = plan.state().tree().find(NamespaceNodes.services(plan.namespace()));
    if (!service.isEmpty() && (services == null || services.child(service) == null)) {
      warnings.add(
          "Service '%s' does not exist, so its health cannot halt the canary.".formatted(service));
    }
  }
}
