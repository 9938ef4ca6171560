package dev.muster.supervision.controller;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.supervision.controller.Decision.Halt;
import dev.muster.supervision.controller.evidence.Evidence;
import dev.muster.supervision.controller.evidence.Member;
import dev.muster.supervision.controller.evidence.Trial;
import dev.muster.supervision.controller.signal.Wording;
import dev.muster.supervision.run.Failure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Judges the rejections that clients report. A rejection names its cause, so it needs neither a
 * retest nor a leader's observations, and any node can act on it at once.
 */
final class Reports {
  private Reports() {}

  /**
   * Returns the halt if more processes reject the change than the plan tolerates, or all of a
   * cohort do.
   */
  static @Nullable Halt halt(Trial trial, Policy policy, Evidence evidence) {
    List<Failure> failures = evidence.rejections();
    Set<String> clients = failures.stream().map(Failure::client).collect(Collectors.toSet());
    Map<Cohort, Boolean> allReject = new HashMap<>();
    evidence.members().stream()
        .filter(each ->
            each.isEligible()
                && !each.isEnded()
                && !each.cohort().application().equals(Cohort.UNKNOWN_APPLICATION))
        .forEach(each ->
            allReject.merge(each.cohort(), clients.contains(each.client()), Boolean::logicalAnd));
    if (clients.size() <= trial.plan().failuresMax() && !allReject.containsValue(true)) {
      return null;
    }
    Failure first = failures.get(0);
    String process =
        evidence.members().stream()
            .filter(each -> each.client().equals(first.client()))
            .map(Member::name)
            .findFirst()
            .orElse(first.client());
    SortedSet<String> suspects = new TreeSet<>();
    failures.forEach(each -> suspects.add(each.item()));
    String items = trial.revisions().size() == 1 ? "" : " (" + reportedItems(first, failures) + ")";
    return new Halt(
        ReasonKind.REJECTED
            .of(Wording.processes(clients.size()))
            .and(policy.describe(first, process, items))
            .and(Clues.log(process, first.firstMillis())),
        Reason.NONE,
        suspects,
        Set.of(new RolloutCondition(RolloutCondition.Type.REJECTED_BY, first.client())));
  }

  /** Lists the items that a client has rejected. It may not know which one is at fault. */
  private static String reportedItems(Failure failure, List<Failure> all) {
    List<String> items =
        all.stream()
            .filter(each -> each.client().equals(failure.client()))
            .map(Failure::item)
            .toList();
    return items.size() > Wording.LISTED_MAX ? items.size() + " items" : String.join(" or ", items);
  }
}
