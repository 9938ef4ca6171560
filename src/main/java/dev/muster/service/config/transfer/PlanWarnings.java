package dev.muster.service.config.transfer;

import dev.muster.config.application.ApplicationNames;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.Submission;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.item.Content;
import dev.muster.store.core.Node;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;

/** Describes the effects of a plan that its author may not expect. */
final class PlanWarnings {
  private static final int NAMES_MAX = 5;

  private PlanWarnings() {}

  static List<String> of(Submission submission, ChangeOptions options) {
    List<Step> steps = submission.plan().steps();
    List<String> warnings = new ArrayList<>();
    for (Step step : steps) {
      Node before = step.before();
      if (step.isSecret() && before != null && !Content.of(before).isEncrypted()) {
        warnings.add(
            "'%s' becomes a secret, but its earlier releases stay readable. Rotate its credentials."
                .formatted(step.item()));
      }
    }
    var layout = RepositoryLayout.of(submission.plan().state(), submission.plan().namespace());
    steps.stream()
        .filter(
            step ->
                step.action() == Plan.Action.CREATE
                    && ApplicationNames.isMisplaced(layout.pathOf(step.item())))
        .findFirst()
        .ifPresent(
            step ->
                warnings.add(
                    "Files such as '"
                        + step.item()
                        + "' are not layers of any application. Import their folder with root=FOLDER,"
                        + " or name them in muster.include. Spring clients find them if the folder is in"
                        + " muster.spring.search-paths."));
    if (options.canary() != null) {

      addServiceWarning(submission.plan(), options.canary().service(), warnings);
    }
    submission.requestBlockers().stream()
        .limit(NAMES_MAX)
        .forEach(
            blocker ->
                warnings.add("The change request cannot be published yet. " + blocker.detail()));
    return warnings;
  }

  private static void addServiceWarning(Plan plan, String service, List<String> warnings) {
    Node services = plan.state().tree().find(NamespaceNodes.services(plan.namespace()));
    if (!service.isEmpty() && (services == null || services.child(service) == null)) {
      warnings.add(
          "Service '%s' does not exist, so its health cannot halt the canary.".formatted(service));
    }
  }
}
