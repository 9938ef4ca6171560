package dev.muster.cli;

import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.completion.NameList;
import dev.muster.cli.output.Terminal;
import dev.muster.error.EditDistance;
import java.util.Comparator;
import java.util.Map;
import picocli.CommandLine.ParseResult;

/**
 * Suggests the name that a user probably meant, after the server has reported an unknown one. The
 * candidates come from the API's lists, so they are limited to what the user may see.
 */
final class NameSuggestion {
  private static final int EDITS_MAX = 2;

  private static final Map<String, NameList> LISTS_BY_ERROR =
      Map.of(
          "unknown-item", NameList.ITEMS,
          "unknown-rollout", NameList.ROLLOUTS,
          "unknown-application", NameList.APPLICATIONS);

  private NameSuggestion() {}

  /** Prints the most similar name, if one is close. Does nothing without a terminal. */
  static void show(
      ConnectionOptions connection, Terminal terminal, ParseResult command, CliException failure) {
    NameList list = LISTS_BY_ERROR.get(failure.problem().path("code").asText());
    Object subject =
        command.matchedOptionValue("--app", command.<Object>matchedPositionalValue(0, ""));
    if (list == null || !terminal.isAttended() || !(subject instanceof String typed)) {
      return;
    }
    list.read(connection, "").stream()
        .min(Comparator.comparingInt(name -> EditDistance.between(typed, name)))
        .filter(name -> !name.equals(typed) && EditDistance.between(typed, name) <= EDITS_MAX)
        .ifPresent(name -> terminal.note("Did you mean '" + name + "'?"));
  }
}
