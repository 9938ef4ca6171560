package dev.muster.gitsource;

import dev.muster.config.DisplayText;
import dev.muster.config.change.Blocker;
import dev.muster.config.check.Verdict.Failure;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.SourceStatus.FileProblem;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Why a file prevents its commit.
 *
 * @param cause quotes no item's content, because it is logged and sent to webhooks
 * @param detail may quote the file, unless that is a secret
 */
record CommitProblem(String item, String cause, String detail) {
  private static final String SECRET =
      "This secret cannot be published. A dry run of its import shows why.";
  private static final String SYNTAX = "The file does not parse.";
  private static final String CHARSET =
      "The file is not valid in its charset. Save it as UTF-8, or list it in the source's 'charset', as in '*.properties ISO-8859-1'.";

  static CommitProblem of(String item, String cause) {
    return new CommitProblem(item, cause, cause);
  }

  static CommitProblem syntax(String item, String detail, boolean isSecret) {
    return new CommitProblem(item, SYNTAX, isSecret ? SECRET : detail);
  }

  /** Names the cause for a secret too, because it quotes nothing. */
  static CommitProblem charset(String item, String detail, boolean isSecret) {
    return new CommitProblem(item, CHARSET, isSecret ? CHARSET : detail);
  }

  /** Returns this problem with a sentence that says how to go on. */
  CommitProblem with(String remedy) {
    return new CommitProblem(item, cause + remedy, detail);
  }

  static CommitProblem of(Blocker invalid, boolean isSecret) {
    ErrorCode code = invalid.error() instanceof MusterException error ? error.code() : null;
    String detail = isSecret ? SECRET : invalid.detail();
    String cause =
        code == ErrorCode.SCHEMA_VIOLATION
            ? "The file violates a schema."
            : code == ErrorCode.INVALID_CONTENT ? "The file's content is invalid." : detail;
    return new CommitProblem(String.valueOf(invalid.item()), cause, detail);
  }

  /**
   * Blames the item that the error names, or else an edited layer.
   *
   * @param secrets the secrets whose content was read
   */
  static CommitProblem of(Failure regression, Set<String> edited, Set<String> secrets) {
    MusterException error = regression.error();
    var layers = new TreeSet<>(regression.items());
    layers.retainAll(edited);
    String item = error.member("item") instanceof String named ? named : layers.first();
    List<String> profiles = regression.client().profiles();
    String fails =
        "The effective configuration of '%s'%s would fail: "
            .formatted(
                regression.client().app(),
                profiles.isEmpty() ? "" : " with profile " + String.join(",", profiles));
    String cause =
        switch (error.code()) {
          case UNREADABLE_LAYER -> SYNTAX;
          case UNKNOWN_INCLUDE -> "The file includes an item that does not exist.";
          case REFERENCE_CYCLE -> "An include or reference is circular.";
          default -> "It exceeds a limit.";
        };
    boolean mayQuoteSecret = layers.stream().anyMatch(secrets::contains);
    return new CommitProblem(
        item, fails + cause, fails + (mayQuoteSecret ? cause : error.detail()));
  }

  /** Throws a {@link SyncException} that names the first cause, if there is any problem. */
  static void requireNone(List<CommitProblem> problems) {
    if (problems.isEmpty()) {
      return;
    }
    CommitProblem first = problems.get(0);
    String more = problems.size() == 1 ? "" : " (and " + (problems.size() - 1) + " more)";
    throw new SyncException(
        "A commit was not published because of '%s'%s. %s".formatted(first.item, more, first.cause),
        problems.stream().limit(CommitPlan.LISTED_MAX).map(CommitProblem::shortened).toList(),
        false);
  }

  private FileProblem shortened() {
    return new FileProblem(
        DisplayText.oneLine(item, CommitPlan.DETAIL_CHARS_MAX),
        DisplayText.oneLine(detail, CommitPlan.DETAIL_CHARS_MAX));
  }
}
