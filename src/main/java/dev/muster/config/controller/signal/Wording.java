package dev.muster.config.controller.signal;

import dev.muster.config.controller.evidence.Observed;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * How a signal tells people what it has measured.
 *
 * @param failure returns the sentence about some failing processes
 * @param proof returns the sentence about processes whose failure a retest has reproduced
 * @param basis what a pass rests on, such as {@code %d requests}
 * @param amount the number for the basis; 0 if the signal has contributed nothing
 */
public record Wording(
    Function<List<Observed>, String> failure,
    Function<List<Observed>, String> proof,
    String basis,
    long amount) {
  /** How many items, processes or reasons a message names. */
  public static final int LISTED_MAX = 3;

  /** The basis of a pass that rests on request counts. */
  static final String REQUESTS = "%d requests";

  /**
   * Finds the number of that basis. Those of a failure, "41 of 44 requests", are about one cohort.
   */
  private static final Pattern REQUEST_TOTAL = Pattern.compile("(?<! of )\\b\\d+(?= requests)");

  /** Returns a stored verdict without the number of requests that all applications have served. */
  public static String withoutRequestTotal(String verdict) {
    return REQUEST_TOTAL.matcher(verdict).replaceAll("their");
  }

  /** Returns the wording for a loss of processes, with a verb such as "died". */
  static Wording ofLoss(String verb) {
    return new Wording(
        lost -> "%s %s.".formatted(names(lost), verb),
        lost ->
            "Processes %s both times that they had this change, and not without it. The last was %s."
                .formatted(verb, lost.get(lost.size() - 1).member().name()),
        "",
        0);
  }

  public static String names(List<Observed> processes) {
    List<String> names = processes.stream().map(each -> each.member().name()).distinct().toList();
    return String.join(", ", names.stream().limit(LISTED_MAX).toList())
        + (names.size() > LISTED_MAX ? " and %d more".formatted(names.size() - LISTED_MAX) : "");
  }
}
