package dev.muster.service.config.transfer;

import static dev.muster.service.config.PublishWarnings.concat;

import dev.muster.access.permission.Verb;
import dev.muster.config.change.Plan;
import dev.muster.config.change.request.Submission;
import dev.muster.config.check.ShownValues;
import dev.muster.config.effective.Preview;
import dev.muster.service.Call;
import dev.muster.service.config.AnalysisPermits;
import dev.muster.service.config.PublishWarnings;
import dev.muster.service.config.SourceWarnings;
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

  PlanEffects(PublishWarnings warnings) {
    this.warnings = warnings;
  }

  /** How much of a plan is examined. Each includes the ones before it. */
  public enum Depth {
    /** Only the items themselves. */
    CONTENTS,
    /** The values of the applications. A refusal or the caller has dealt with their failures. */
    VALUES,
    /** Also the configurations that fail without doing harm. */
    ALL
  }

  /** The warnings about a plan, and the values that it changes. */
  public record Effects(List<String> warnings, Impact impact) {
    public static final Effects NONE = new Effects(List.of(), Impact.NONE);
  }

  /** Like {@link #of(Call, Plan, Depth)}, with the {@link PlanWarnings}. */
  Effects of(Call call, Submission submission, ChangeOptions options, Depth depth) {
    Effects effects = of(call, submission.plan(), depth);
    return new Effects(
        concat(PlanWarnings.of(call, submission, options, depth), effects.warnings),
        effects.impact);
  }

  /** Returns the effects, as far as the caller may read them. Call it on a worker. */
  public Effects of(Call call, Plan plan, Depth depth) {
    State state = plan.state();
    String namespace = plan.namespace();
    if (!NamespaceNodes.exists(state, namespace)) {
      return Effects.NONE; // A restore creates it.
    }
    List<Preview.Edit> edits = plan.impact().edits();
    boolean isOwnEdit = !edits.isEmpty() && !plan.changeSet().origin().kind().isSource();
    List<String> ofItems =
        concat(
            warnings.ofContents(call, plan),
            isOwnEdit ? SourceWarnings.ofStandby(state, namespace) : List.of());
    if (depth == Depth.CONTENTS) {
      return new Effects(ofItems, edits.isEmpty() ? Impact.NONE : new Impact(List.of(), true));
    }
    return AnalysisPermits.run(() -> {
      ShownValues values = PublishWarnings.valuesFor(call, plan);
      return new Effects(
          concat(warnings.ofReaders(call, plan, values, depth == Depth.ALL), ofItems),
          new ImpactSearch(
                  plan.impact().applications(), values, at -> call.isAllowed(Verb.READ, at))
              .run());
    });
  }
}
