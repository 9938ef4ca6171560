package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.ChangeAnalysis;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.PlanReaders;
import dev.muster.config.check.HarmlessWrites;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.item.Content;
import dev.muster.config.secret.TextCipher;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds what a plan does that is probably intended, but worth a word: the keys that running
 * processes lose, the configurations that fail but are no harm, and the {@link ContentWarnings}.
 */
@Singleton
public class PublishWarnings {
  /** A write does not wait longer for its warnings. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(2);

  private static final String BUSY =
      "This node was too busy to look for keys that running processes lose.";

  private final EffectiveConfigs configs;
  private final TextCipher cipher;
  private final SecretEnvFiles envFiles;

  PublishWarnings(EffectiveConfigs configs, TextCipher cipher, SecretEnvFiles envFiles) {
    this.configs = configs;
    this.cipher = cipher;
    this.envFiles = envFiles;
  }

  /** Returns the warnings about a plan. It analyzes only a plan that the check has analyzed. */
  List<String> of(Call call, CheckedPlan checked) {
    Plan plan = checked.plan();
    List<String> effects =
        checked.wasAnalyzed()
            ? AnalysisPermits.tryRun(WAIT_MAX, () -> effects(call, checked)).orElse(List.of(BUSY))
            : List.of();
    return concat(effects, ofContents(call, plan));
  }

  private List<String> effects(Call call, CheckedPlan checked) {
    Plan plan = checked.plan();
    State state = plan.state();
    List<Preview.Edit> edits = plan.changedSteps().stream().map(PlanReaders::edit).toList();
    var revealed = envFiles.reveal(call, state, plan.namespace(), edits);
    boolean mayLeaveFailures =
        plan.changedSteps().stream().anyMatch(step -> mayLeaveFailure(checked, step));
    return concat(
        LossWarnings.of(call, state, plan.namespace(), edits, revealed),
        mayLeaveFailures
            ? failures(call, ChangeAnalysis.of(state, plan.namespace(), edits))
            : List.of());
  }

  /** A running application's own file needs no search through all the other applications. */
  private static boolean mayLeaveFailure(CheckedPlan checked, Step step) {
    ItemVersion after = step.after();
    if (after == null) {
      return !HarmlessWrites.isInert(step.item(), null);
    }
    boolean isKnownToLoad =
        checked.intactApplications().stream()
            .anyMatch(name -> LayerName.isNamedAfter(step.item(), name));
    return !isKnownToLoad && !HarmlessWrites.isInert(step.item(), after.toNode());
  }

  /** Returns the warnings that the names and contents of a plan's items cause by themselves. */
  public List<String> ofContents(Call call, Plan plan) {
    Map<String, Content> contents = new TreeMap<>();
    for (Step step : plan.steps()) {
      ItemVersion after = step.after();
      if (after != null) {
        contents.put(step.item(), Content.of(after.toNode()));
      }
    }
    return concat(
        ContentWarnings.ofNewItems(call, plan.state(), plan.namespace(), contents.keySet()),
        ContentWarnings.ofContents(plan.state(), plan.namespace(), contents, cipher));
  }

  /**
   * Describes the configurations that fail after a change. Those of a change that has passed the
   * check have no running process, or have failed before. Call it on a worker.
   */
  public List<String> failures(Call call, ChangeAnalysis analysis) {
    ChangeAnalysis.SecretReader secrets =
        (client, item, node) ->
            call.isAllowed(Verb.REVEAL, Addresses.item(client.namespace(), item))
                ? configs.readSecret(analysis.after(), client, item, node)
                : null;
    return concat(
        analysis.failures(secrets).stream().map(at -> describe(call, at)).toList(),
        analysis.isComplete() ? List.of() : List.of(ChangeAnalysis.INCOMPLETE));
  }

  private static String describe(Call call, ChangeAnalysis.Failure failure) {
    var client = failure.client();
    if (!failure.items().stream()
        .allMatch(item -> call.isAllowed(Verb.READ, Addresses.item(client.namespace(), item)))) {
      return "An effective configuration that uses this change fails. Details need read permission on all its layers.";
    }
    String profile =
        client.profiles().isEmpty() ? "" : " with profile " + String.join(",", client.profiles());
    return "The effective configuration of '%s'%s fails: %s"
        .formatted(client.app(), profile, failure.error().detail());
  }

  /** Joins lists of warnings, without repetitions. */
  @SafeVarargs
  public static List<String> concat(List<String>... lists) {
    Set<String> all = new LinkedHashSet<>();
    for (List<String> list : lists) {
      all.addAll(list);
    }
    return List.copyOf(all);
  }
}
