package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.CandidateApplications;
import dev.muster.config.change.CheckedPlan;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.check.ChangeImpact;
import dev.muster.config.check.ShownValues;
import dev.muster.config.check.Verdict;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Content;
import dev.muster.config.secret.TextCipher;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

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

  private final TextCipher cipher;

  PublishWarnings(TextCipher cipher) {
    this.cipher = cipher;
  }

  /** Returns the warnings about a plan. It analyzes only a plan that the check has analyzed. */
  List<String> of(Call call, CheckedPlan checked) {
    Plan plan = checked.plan();
    List<String> effects =
        checked.wasAnalyzed()
            ? AnalysisPermits.tryRun(
                    WAIT_MAX,
                    () -> ofReaders(call, plan, valuesFor(call, plan), !plan.impact().isInert()))
                .orElse(List.of(BUSY))
            : List.of();
    return concat(effects, ofContents(call, plan));
  }

  /** Returns the values that a plan changes, with the secrets that the caller may reveal. */
  public static ShownValues valuesFor(Call call, Plan plan) {
    return plan.impact()
        .values(item -> call.isAllowed(Verb.REVEAL, Addresses.item(plan.namespace(), item)));
  }

  /**
   * Returns the warnings about a plan's readers. Call it on a worker.
   *
   * @param withFailures whether to describe the configurations that fail without being harmed: they
   *     have failed before, or their application is new or retired
   */
  public List<String> ofReaders(Call call, Plan plan, ShownValues values, boolean withFailures) {
    return concat(
        LossWarnings.of(call, plan, values),
        withFailures ? failures(call, plan.impact()) : List.of());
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
        ContentWarnings.ofNewItems(call, plan),
        ContentWarnings.ofContents(plan.state(), plan.namespace(), contents, cipher));
  }

  private static List<String> failures(Call call, ChangeImpact impact) {
    List<Verdict> verdicts = List.of(impact.onRunning(), impact.onStopped());
    Map<String, String> byError = new LinkedHashMap<>();
    verdicts.stream()
        .flatMap(verdict -> verdict.failures().stream())
        .limit(EffectiveLimits.WARNINGS_MAX)
        .forEach(failure -> byError.putIfAbsent(failure.error().detail(), describe(call, failure)));
    boolean isComplete =
        verdicts.stream().allMatch(Verdict::isComplete) && impact.applications().isComplete();
    return concat(
        List.copyOf(byError.values()),
        isComplete ? List.of() : List.of(CandidateApplications.INCOMPLETE));
  }

  private static String describe(Call call, Verdict.Failure failure) {
    var client = failure.client();
    BiPredicate<Verb, Set<String>> allows =
        (verb, items) ->
            items.stream()
                .allMatch(item -> call.isAllowed(verb, Addresses.item(client.namespace(), item)));
    if (!allows.test(Verb.READ, failure.items()) || !allows.test(Verb.REVEAL, failure.secrets())) {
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
