package dev.muster.config.reason;

import dev.muster.config.reason.Reason.Statement;
import java.util.List;

/** Finds statements in the reasons that releases up to 0.6.0 have stored, which are only words. */
final class ReleasedText {
  private ReleasedText() {}

  /** Removes a kind of statement from such a text, and returns any other statement as it is. */
  static Statement without(ReasonKind kind, Statement statement) {
    if (statement.kind() != ReasonKind.TEXT) {
      return statement;
    }
    String text = statement.values().get(0);
    String rest =
        switch (kind) {
          case IGNORE_REQUESTS ->
              text.replaceFirst(" If that is intended, run: .* --requests ignore", "");
          // The numbers of a failure, as in "41 of 44 requests", are about one application.
          case REQUEST_TOTAL -> text.replaceAll("(?<! of )\\b\\d+(?= requests)", "their");
          case CLIENT_MESSAGE ->
              text.replaceFirst("(?<=failed to apply the new content\\.) .*", "");
          default -> text;
        };
    return new Statement(ReasonKind.TEXT, List.of(rest));
  }
}
