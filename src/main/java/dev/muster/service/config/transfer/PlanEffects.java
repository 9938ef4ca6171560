package dev.muster.service.config.transfer;

import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.PlanReaders;
import dev.muster.config.effective.Preview;
import dev.muster.config.item.Content;
import dev.muster.format.Format;
import dev.muster.service.Call;
import dev.muster.service.config.PublishWarnings;
import dev.muster.service.config.impact.Impact;
import dev.muster.service.config.impact.ImpactAnalyzer;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds what a plan means for the applications that read its namespace. */
@Singleton
public class PlanEffects {
  private static final Content EMPTY = new Content(Format.YAML.contentType(), Bytes.EMPTY);

  private final PublishWarnings warnings;
  private final ImpactAnalyzer impacts;

  PlanEffects(PublishWarnings warnings, ImpactAnalyzer impacts) {
    this.warnings = warnings;
    this.impacts = impacts;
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
    List<Preview.Edit> edits = new ArrayList<>();
    List<Preview.Edit> withoutSecrets = new ArrayList<>();
    for (Step step : plan.pinnedChanges().steps()) {
      Preview.Edit edit = PlanReaders.edit(step);
      edits.add(edit);
      boolean hidden = step.after() != null && step.isSecret();
      withoutSecrets.add(hidden ? new Preview.Edit(step.item(), EMPTY) : edit);
    }
    Set<String> items = plan.steps().stream().map(Step::item).collect(Collectors.toSet());
    State published = Preview.of(state, namespace, withoutSecrets).state();
    return new Effects(
        warnings.find(call, published, namespace, items),
        impacts.of(call, state, namespace, edits));
  }
}
