package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Words the server's refusal of a harmful change for the command line. */
final class HarmText {
  private static final Pattern PARAMETER = Pattern.compile("['`]?\\ballow=([a-z,]*[a-z])['`]?");

  private HarmText() {}

  /** Lists the harms of a {@code harmful-change} error, and ends with the ways to go on. */
  static String refusal(JsonNode problem) {
    List<String> lines = new ArrayList<>(List.of("The change is refused. Nothing was written."));
    for (JsonNode harm : problem.path("harms")) {
      String detail = harm.path("detail").asText();
      lines.add("  " + harm.path("harm").asText() + ": " + detail);
      addNames(lines, "Items", harm.path("items"), detail);
      addNames(lines, "Applications", harm.path("applications"), detail);
    }
    if (problem.path("harms").findValuesAsText("harm").contains("shared")) {
      lines.add("To roll back only the application's own files, add --no-shared.");
    }
    lines.add("To make the change anyway, add --allow " + problem.path("allow").asText() + ".");
    return String.join("\n", lines);
  }

  /** Adds a line with the names, unless the detail already has all of them. */
  private static void addNames(List<String> lines, String label, JsonNode array, String detail) {
    List<String> names = array.valueStream().map(JsonNode::asText).toList();
    if (!names.stream().allMatch(name -> mentions(detail, name))) {
      lines.add("    " + label + ": " + String.join(", ", names));
    }
  }

  /** Looks for a whole name, so that {@code cart.yaml} does not count as {@code cart}. */
  private static boolean mentions(String text, String name) {
    return Pattern.compile("(?<![\\w./-])" + Pattern.quote(name) + "(?!\\.?[\\w/-])")
        .matcher(text)
        .find();
  }

  /** Replaces the query parameter {@code allow} in a server's message with the option. */
  static String withOption(String message) {
    return PARAMETER.matcher(message).replaceAll("--allow $1");
  }
}
