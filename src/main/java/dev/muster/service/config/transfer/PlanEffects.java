package dev.muster.service.config.transfer;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.change.Plan;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.effective.Preview;
import dev.muster.service.Call;
import dev.muster.service.config.AnalysisPermits;
import dev.muster.service.config.PublishWarnings;
import dev.muster.service.config.SecretEnvFiles;
import dev.muster.service.config.impact.Impact;
import dev.muster.service.config.impact.ImpactSearch;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import jakarta.inject.Singleton;
import java.util.List;

/** Finds what a plan means for the applications that read its namespace. */
@Singleton
public class PlanEffects {
  private final PublishWarnings warnings;
  private final SecretEnvFiles envFiles;

  PlanEffects(PublishWarnings warnings, SecretEnvFiles envFiles) {
    this.warnings = warnings;
    this.envFiles = envFiles;
  }

  /** The effective configurations that a plan breaks, and the values that it changes. */
  public record Effects(List<String> warnings, Impact impact) {
    public static final Effects NONE = new Effects(List.of(), Impact.NONE);
  }

  /** Returns the effects, as far as the caller may read them. Call it on a worker. */
  public Effects of(Call call, Plan plan) {
    State state = plan.state();
    String namespace = plan.namespace();
    if (!NamespaceNodes.exists(state, namespace)) {
      return Effects.NONE; // A restore creates it.
    }
    List<Preview.Edit> edits =
        plan.pinnedChanges().steps().stream().map(PlanReaders::edit).toList();
    return AnalysisPermits.run(
        () -> {
          ChangeAnalysis analysis = ChangeAnalysis.of(state, namespace, edits);
          var revealed = envFiles.reveal(call, state, state, namespace, edits);
          return new Effects(
              warnings.find(call, analysis, plan, edits, revealed),
              new ImpactSearch(
                      state, namespace, analysis, revealed, at -> call.isAllowed(Verb.READ, at))
                  .run());
        });
  }
}
