package dev.muster.gitsource;

import dev.muster.config.DisplayText;
import dev.muster.config.harm.Harm;
import dev.muster.config.harm.Refusal;
import dev.muster.config.harm.RefusedHarm;
import dev.muster.error.SuggestedCommand;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Words the harms that a commit waits for: as they are stored, and for each reader. */
final class WaitingHarms {
  private static final int DETAIL_CHARS_MAX = 1_000;

  /** Leaves room for the way to go on in the message of a failure. */
  private static final int SUMMARY_CHARS_MAX = 380;

  private WaitingHarms() {}

  /** Returns the harms of a refusal, short enough to be stored with each change that waits. */
  static List<RefusedHarm> of(Throwable refusal) {
    return Refusal.harmsOf(refusal).stream()
        .map(at ->
            new RefusedHarm(
                at.harm(),
                DisplayText.oneLine(at.detail(), DETAIL_CHARS_MAX),
                at.items().stream().limit(CommitPlan.LISTED_MAX).toList(),
                at.applications().stream().limit(CommitPlan.LISTED_MAX).toList()))
        .toList();
  }

  /** Returns why a commit waits, and how to publish it. */
  static String message(String namespace, List<RefusedHarm> harms) {
    String details = harms.stream().map(RefusedHarm::detail).collect(Collectors.joining(" "));
    String allow = Harm.join(kinds(harms));
    return "A commit waits. %s Push a fix, or sync with allow=%s: %s."
        .formatted(
            DisplayText.oneLine(details, SUMMARY_CHARS_MAX),
            allow,
            SuggestedCommand.in(namespace, "source sync --allow " + allow));
  }

  static Set<Harm> kinds(List<RefusedHarm> harms) {
    return Harm.parse(harms.stream().map(RefusedHarm::harm).collect(Collectors.joining(",")));
  }

  /**
   * Returns a harm without the names that a reader may not see. Its detail is replaced if it may
   * have one of those, or one that the lists had no room for.
   */
  static RefusedHarm limited(
      RefusedHarm harm, Predicate<String> showsItem, Predicate<String> showsApplication) {
    List<String> items = harm.items().stream().filter(showsItem).toList();
    List<String> applications = harm.applications().stream().filter(showsApplication).toList();
    boolean seesAll =
        items.equals(harm.items())
            && applications.equals(harm.applications())
            && Math.max(items.size(), applications.size()) < CommitPlan.LISTED_MAX;
    String general =
        "The change would do the harm '%s'. The details need the permission to read all items."
            .formatted(harm.harm());
    return seesAll ? harm : new RefusedHarm(harm.harm(), general, items, applications);
  }

  /** Combines the harms of several changes into one entry for each kind. */
  static List<RefusedHarm> merged(List<RefusedHarm> harms) {
    return harms.stream()
        .collect(Collectors.groupingBy(RefusedHarm::harm, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(same ->
            new RefusedHarm(
                same.get(0).harm(),
                String.join(" ", all(same, at -> List.of(at.detail()))),
                all(same, RefusedHarm::items),
                all(same, RefusedHarm::applications)))
        .toList();
  }

  private static List<String> all(
      List<RefusedHarm> harms, Function<RefusedHarm, List<String>> part) {
    return harms.stream().flatMap(at -> part.apply(at).stream()).distinct().toList();
  }
}
