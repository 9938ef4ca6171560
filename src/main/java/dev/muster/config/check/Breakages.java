package dev.muster.config.check;

import dev.muster.config.harm.Harm;
import dev.muster.config.harm.HarmFinding;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects the configurations that a change breaks, into one finding for each distinct error. */
final class Breakages {
  private final Set<String> edited;
  private final Map<String, Breakage> byError = new TreeMap<>();

  /**
   * The applications that fail in one way, and the items that their searches have read or missed.
   */
  private record Breakage(
      ErrorCode code, boolean mayQuoteSecret, Set<String> applications, Set<String> items) {}

  Breakages(Set<String> edited) {
    this.edited = edited;
  }

  void add(Verdict.Failure failure) {
    ErrorCode code = failure.error().code();
    boolean mayQuoteSecret = !failure.secrets().isEmpty();
    Breakage same =
        byError.computeIfAbsent(
            cause(failure.error()),
            first -> new Breakage(code, mayQuoteSecret, new HashSet<>(), new HashSet<>()));
    same.applications.add(failure.client().app());
    same.items.addAll(failure.items());
  }

  /**
   * The error itself advises creating a missing include, which is wrong if the change deletes it.
   */
  private String cause(MusterException error) {
    if (!(error.member("include") instanceof String deleted && edited.contains(deleted))) {
      return error.detail();
    }
    String source =
        error.member("item") instanceof String item
            ? item + ", line " + error.member("line") + ","
            : "The application's request";
    return "%s includes '%s'. Remove that include, or write '%s?' to make it optional."
        .formatted(source, deleted, deleted);
  }

  List<HarmFinding> findings() {
    return byError.entrySet().stream().map(at -> finding(at.getKey(), at.getValue())).toList();
  }

  private HarmFinding finding(String error, Breakage breakage) {
    List<String> read = edited.stream().filter(breakage.items::contains).toList();
    var finding =
        HarmFinding.of(
            Harm.BREAK,
            "The change to {items} would make the configuration of {applications} fail, because "
                + reason(breakage.code),
            read.isEmpty() ? edited : read,
            breakage.applications);
    return breakage.mayQuoteSecret
        ? finding
        : finding.quoting(MusterException.sentence(error), breakage.items);
  }

  static String reason(ErrorCode code) {
    return switch (code) {
      case UNREADABLE_LAYER -> "a file does not parse.";
      case UNKNOWN_INCLUDE, UNKNOWN_ITEM -> "a file that it needs does not exist.";
      case REFERENCE_CYCLE -> "an include or a reference is circular.";
      case EFFECTIVE_TOO_LARGE -> "it exceeds a limit.";
      default -> "a file cannot be read.";
    };
  }
}
