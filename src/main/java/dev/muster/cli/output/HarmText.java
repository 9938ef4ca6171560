package dev.muster.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Words the server's refusal of a harmful change for the command line. */
public final class HarmText {
  /** The server's advice for callers of the REST API, before or around the option's name. */
  private static final Pattern PARAMETER =
      Pattern.compile(
          "the request with allow=[a-z,]+, or |\\b[a-z]+=[a-z]+ \\((?<option>--[a-z-]+)\\)");

  private HarmText() {}

  /** Lists the harms of a {@code harmful-change} error, and ends with the option to add. */
  static String refusal(JsonNode problem) {
    return "Nothing was written, because the change is harmful.\n%s\nIf you intend that, add --allow %s"
        .formatted(list(problem.path("harms")), problem.path("allow").asText());
  }

  /** Says why a change request cannot be published without {@code --allow}. */
  public static String ofRequest(JsonNode harms) {
    return "The change is harmful now.\n%s\nIf you intend that, publish it with --allow %s"
        .formatted(list(harms), String.join(",", harms.findValuesAsText("harm")));
  }

  private static String list(JsonNode harms) {
    List<String> lines = new ArrayList<>();
    for (JsonNode harm : harms) {
      String detail = withoutParameters(harm.path("detail").asText());
      lines.add("  " + harm.path("harm").asText() + ": " + detail);
      addNames(lines, "Items", harm.path("items"), detail);
      addNames(lines, "Applications", harm.path("applications"), detail);
    }
    return String.join("\n", lines);
  }

  /** Adds a line with the names, unless the detail already has all of them. */
  private static void addNames(List<String> lines, String label, JsonNode array, String detail) {
    List<String> names = array.valueStream().map(JsonNode::asText).toList();
    if (!names.stream().allMatch(name -> detail.contains("'" + name + "'"))) {
      lines.add("    " + label + ": " + String.join(", ", names));
    }
  }

  /** Keeps only the options of a message that names query parameters and options. */
  public static String withoutParameters(String message) {
    return PARAMETER.matcher(message).replaceAll("${option}");
  }
}
