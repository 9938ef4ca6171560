package dev.muster.gitsource;

import dev.muster.config.change.HarmRule;
import dev.muster.config.change.Initiator;
import dev.muster.config.change.Plan;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the check for harm finds in a commit, in addition to what it finds in any change. */
final class CommitHarms {
  private CommitHarms() {}

  /**
   * The reader of a source's refusals, which name applications and credentials. {@link Disclosure}
   * hides those from a team.
   *
   * @param mayQuote selects the items whose content a refusal may quote
   */
  record Reader(Predicate<String> mayQuote) implements Initiator {
    /** For the status, the log and webhooks. */
    static final Reader STORED = new Reader(item -> false);

    @Override
    public boolean showsContent(String item) {
      return mayQuote.test(item);
    }

    @Override
    public boolean showsApplication(String name) {
      return true;
    }

    @Override
    public boolean showsCredentials(String application) {
      return true;
    }
  }

  /** Returns the rule for the changes of a backlog. */
  static HarmRule rule(Backlog backlog) {
    Set<String> unnamed =
        backlog.changes().stream()
            .filter(PendingChange::deletesUnnamed)
            .flatMap(change -> change.items().stream())
            .collect(Collectors.toSet());
    HarmRule deletions = plan -> deletions(plan, unnamed);
    return deletions.and(CommitHarms::breakages);
  }

  private static List<HarmFinding> deletions(Plan plan, Set<String> unnamed) {
    List<String> items =
        plan.changedSteps().stream()
            .filter(step -> step.action() == Plan.Action.DELETE)
            .map(Plan.Step::item)
            .filter(unnamed::contains)
            .toList();
    String summary = "The sync would delete {items}, for which the repository has no file.";
    return items.isEmpty()
        ? List.of()
        : List.of(HarmFinding.of(Harm.DELETE, summary, items, List.of()));
  }

  /** Nobody watches a poll publish a commit, so no stopped application may stay unchecked. */
  private static List<HarmFinding> breakages(Plan plan) {
    Set<Harm> allowed = plan.changeSet().publication().allowed();
    return allowed.containsAll(plan.impact().possibleHarms())
        ? List.of()
        : plan.impact().harms(allowed, true);
  }
}
