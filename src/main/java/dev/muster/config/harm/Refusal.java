package dev.muster.config.harm;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Words the error {@code harmful-change}: the harms, whom they concern, and the way to go on. */
public final class Refusal {
  /** The member of the error that lists each {@link RefusedHarm}. */
  public static final String HARMS = "harms";

  private static final int FINDINGS_DESCRIBED_MAX = 3;
  private static final int NAMES_IN_SENTENCE_MAX = 5;
  private static final int NAMES_LISTED_MAX = 100;

  private Refusal() {}

  /** Throws a {@link RejectedWriteException} unless the harm of every finding is allowed. */
  public static void throwUnlessAllowed(
      List<HarmFinding> findings, Set<Harm> allowed, RefusalReader reader) {
    Map<Harm, List<HarmFinding>> refused =
        findings.stream()
            .filter(finding -> !allowed.contains(finding.harm()))
            .collect(Collectors.groupingBy(HarmFinding::harm, TreeMap::new, Collectors.toList()));
    if (refused.isEmpty()) {
      return;
    }
    List<RefusedHarm> harms = refused.values().stream().map(same -> merge(same, reader)).toList();
    String allow = Harm.join(Harm.union(allowed, refused.keySet()));
    String detail =
        "Nothing was written. %s If you intend that, repeat the request with allow=%s, or the command with --allow %s."
            .formatted(
                harms.stream().map(RefusedHarm::detail).collect(Collectors.joining(" ")),
                allow,
                allow);
    throw new Rejected(ErrorCode.HARMFUL_CHANGE, detail, Map.of(HARMS, harms, "allow", allow))
        .toException();
  }

  /** Returns the harms of a refusal, or nothing for any other error. */
  public static List<RefusedHarm> harmsOf(Throwable error) {
    return error instanceof MusterException known && known.member(HARMS) instanceof List<?> harms
        ? harms.stream().map(RefusedHarm.class::cast).toList()
        : List.of();
  }

  private static RefusedHarm merge(List<HarmFinding> findings, RefusalReader reader) {
    List<String> sentences =
        findings.stream().map(finding -> describe(finding, reader)).distinct().toList();
    int more = sentences.size() - FINDINGS_DESCRIBED_MAX;
    return new RefusedHarm(
        findings.get(0).harm().text(),
        sentences.stream().limit(FINDINGS_DESCRIBED_MAX).collect(Collectors.joining(" "))
            + (more > 0 ? " The change has %d more such effects.".formatted(more) : ""),
        listed(findings.stream().flatMap(finding -> finding.items().stream())),
        listed(
            findings.stream()
                .flatMap(finding -> finding.applications().stream())
                .filter(reader::showsApplication)));
  }

  private static List<String> listed(Stream<String> names) {
    return names.distinct().sorted().limit(NAMES_LISTED_MAX).toList();
  }

  private static String describe(HarmFinding finding, RefusalReader reader) {
    // In one pass, because a name may itself look like a placeholder.
    String summary =
        Pattern.compile("\\{(items|applications)}")
            .matcher(finding.summary())
            .replaceAll(placeholder ->
                Matcher.quoteReplacement(
                    placeholder.group(1).equals("items")
                        ? names(finding.items(), any -> true)
                        : names(finding.applications(), reader::showsApplication)));
    return finding.showsCause().test(reader) ? summary + " " + finding.cause() : summary;
  }

  /** Names a few of the visible names and counts the rest, as in "'cart', 'pay' and 3 more". */
  private static String names(Set<String> all, Predicate<String> isVisible) {
    List<String> shown =
        all.stream().filter(isVisible).limit(NAMES_IN_SENTENCE_MAX).map("'%s'"::formatted).toList();
    int more = all.size() - shown.size();
    if (shown.isEmpty()) {
      return more == 1 ? "an application" : more + " applications";
    }
    return String.join(", ", shown) + (more == 0 ? "" : " and " + more + " more");
  }
}
