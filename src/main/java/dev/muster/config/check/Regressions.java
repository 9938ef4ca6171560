package dev.muster.config.check;

import dev.muster.config.application.CandidateApplications;
import dev.muster.config.application.PreviewedChange;
import dev.muster.config.application.WorkBudget;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.State;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The first distinct failures that a change causes in the known applications. Unlike the check for
 * harm, this needs no master key, and so leaves out secrets and env files.
 *
 * @param isComplete false if a limit has left an application unchecked
 */
public record Regressions(List<Verdict.Failure> found, boolean isComplete) {
  /** Checks edits to distinct items that have not been written. Call it on a worker. */
  public static Regressions of(State state, String namespace, List<Preview.Edit> edits) {
    CandidateApplications candidates = CandidateApplications.of(state, namespace, edits);
    PreviewedChange change = candidates.change();
    if (!change.isApplied()) {
      return new Regressions(List.of(), false); // The edit's item would look missing.
    }
    var budget = new WorkBudget();
    LayerSource before = LayerSource.hiding(change, Set.of(), new Secrets(MasterKeys.NONE), budget);
    LayerSource after = before.after(change);
    Map<String, Verdict.Failure> found = new LinkedHashMap<>();
    candidates.all().stream()
        .filter(candidates::keepsOwnFiles)
        .flatMap(candidate -> candidate.configurations().stream())
        .takeWhile(client -> found.size() < EffectiveLimits.WARNINGS_MAX && budget.trySearch())
        .map(client -> new Comparison(before, after, client.withEnvFiles(List.of()), _ -> false))
        .filter(Comparison::breaks)
        .map(comparison -> Objects.requireNonNull(comparison.failure()))
        .filter(failure -> !Collections.disjoint(failure.items(), change.items()))
        .forEach(failure -> found.putIfAbsent(failure.error().detail(), failure));
    return new Regressions(
        List.copyOf(found.values()), candidates.isComplete() && !budget.hasRefused());
  }
}
