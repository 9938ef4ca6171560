package dev.muster.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.error.SuggestedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes a {@code RestartList}, with a line for the pause and for each entry. */
public final class RestartText {
  private RestartText() {}

  public static String endPause(String namespace) {
    return "End the pause with " + SuggestedCommand.in(namespace, "restarts continue") + ".";
  }

  public static String of(String namespace, JsonNode restarts) {
    List<String> lines = new ArrayList<>();
    if (restarts.has("paused")) {
      String cause = restarts.path("paused").asText();
      lines.add(
          "The namespace's restarts were paused by %s. %s"
              .formatted(
                  cause.equals("operator") ? "an operator" : "a " + cause, endPause(namespace)));
    }
    restarts.path("applications").forEach(entry -> lines.add(entry(entry)));
    return String.join("\n", lines);
  }

  private static String entry(JsonNode entry) {
    String profiles = join(entry.path("profiles"));
    String restarting = join(entry.path("restarting"));
    String state = entry.path("state").asText();
    return "Restarts of %s%s: %s.%s %s"
        .formatted(
            entry.path("name").asText(),
            profiles.isEmpty() ? "" : " (" + profiles + ")",
            state.equals("idle") ? state : state + ", " + counts(entry),
            restarting.isEmpty() ? "" : " Restarting: " + restarting + ".",
            entry.path("why").asText())
        .strip();
  }

  /** The server counts the processes only while restarts are under way. */
  private static String counts(JsonNode entry) {
    return entry.has("updated")
        ? "%s updated, %s available, %s expected"
            .formatted(entry.path("updated"), entry.path("available"), entry.path("expected"))
        : entry.path("left") + " left";
  }

  private static String join(JsonNode names) {
    return names.valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
  }
}
