package dev.muster.cli.reader;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.error.EditDistance;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * Refuses a misspelt {@code --app}. Every name gets the shared defaults, so the program would
 * otherwise start without its own values.
 */
public final class ApplicationTypo {
  /** Shorter names often differ in one letter on purpose, as {@code api} and {@code app} do. */
  private static final int REPLACEMENT_CHARS_MIN = 4;

  private ApplicationTypo() {}

  /**
   * Fails if the application has no item of its own, and its name is a typo away from that of a
   * visible application that has one.
   *
   * @param served the items that the application's configuration consists of
   */
  public static void check(
      ApiClient api, ConnectionOptions connection, String app, Collection<String> served) {
    if (served.stream().anyMatch(item -> LayerName.isNamedAfter(item, app))) {
      return;
    }
    JsonNode list = api.json(connection.request("GET", "applications").local());
    List<String> configured =
        list.path("applications")
            .valueStream()
            .filter(each -> !each.path("items").isEmpty())
            .map(each -> each.path("name").asText())
            .toList();
    if (configured.contains(app)) {
      return; // Its items are for other profiles or labels.
    }
    for (String other : configured) {
      if (isTypo(app, other)) {
        throw new CliException(
            ("'%1$s' has no item of its own in namespace '%2$s'. Did you mean --app %3$s? If '%1$s'"
                    + " is right, publish an item %1$s.yaml, which may be empty.")
                .formatted(app, connection.namespace(), other),
            422);
      }
    }
  }

  /**
   * Returns whether two names differ only in case, in one character, or in the order of two
   * neighboring characters. Names that differ only in digits are numbered on purpose.
   */
  static boolean isTypo(String typed, String known) {
    if (typed.replaceAll("\\d", "").equals(known.replaceAll("\\d", ""))) {
      return false;
    }
    String first = typed.toLowerCase(Locale.ROOT);
    String second = known.toLowerCase(Locale.ROOT);
    if (first.length() != second.length()) {
      return EditDistance.between(first, second) == 1;
    }
    int at = Arrays.mismatch(first.toCharArray(), second.toCharArray());
    if (at < 0) {
      return true;
    }
    if (first.substring(at + 1).equals(second.substring(at + 1))) {
      return first.length() >= REPLACEMENT_CHARS_MIN;
    }
    return first.charAt(at) == second.charAt(at + 1)
        && first.charAt(at + 1) == second.charAt(at)
        && first.substring(at + 2).equals(second.substring(at + 2));
  }
}
