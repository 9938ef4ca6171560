package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the progress of a change request, or of an item's rollout that has no request. */
final class ProgressText {
  private ProgressText() {}

  static String of(JsonNode progress) {
    List<String> lines = new ArrayList<>();
    String subject =
        progress.has("number")
            ? "Change request " + progress.path("number")
            : "The rollout of " + progress.at("/rollout/name").asText();
    lines.add(subject + " " + describeState(progress));
    if (progress.path("rollout").hasNonNull("why")) {
      lines.add(
          (progress.at("/rollout/waiting").asBoolean() ? "Waiting: " : "Reason: ")
              + progress.at("/rollout/why").asText());
    }
    if (progress.path("rollout").has("percent")) {
      lines.addAll(clients(progress));
    }
    String state = progress.path("state").asText();
    if (state.equals("published") && !progress.path("rolledBack").asBoolean()) {
      lines.addAll(afterPublication(progress));
    }
    if (state.equals("halted") || state.equals("paused")) {
      lines.add(
          "Continue with 'muster rollout resume %1$s', or discard the change with 'muster rollout abort %1$s'."
              .formatted(progress.at("/rollout/name").asText()));
    }
    if (state.equals("halted")) {
      lines.add("A corrected change can also take its place.");
    }
    return String.join("\n", lines);
  }

  private static String describeState(JsonNode progress) {
    JsonNode rollout = progress.path("rollout");
    String state = progress.path("state").asText();
    if (progress.path("rolledBack").asBoolean()) {
      return "was published and then rolled back.";
    }
    return switch (state) {
      case "open" ->
          "is open. It waits for 'muster request publish " + progress.path("number") + "'.";
      case "scheduled" -> "is scheduled.";
      case "running" ->
          "is at %s%%.".formatted(rollout.path("percent"))
              + (rollout.hasNonNull("nextAt")
                  ? " Next step: %s%% at %s."
                      .formatted(rollout.path("next"), rollout.path("nextAt").asText())
                  : rollout.hasNonNull("next") ? "" : " No automatic step follows.");
      case "paused" ->
          "is paused at %s%%. Its canaries keep the change.".formatted(rollout.path("percent"));
      case "halted" -> "has halted. All clients get the published configuration again.";
      case "published" ->
          "is published"
              + (progress.hasNonNull("publishedRevision")
                  ? " (revision " + progress.path("publishedRevision") + ")"
                  : "")
              + (progress.path("untried").asBoolean()
                  ? ", but not every application tried the canary."
                  : ".");
      default -> "was " + state + " and is not published.";
    };
  }

  private static List<String> afterPublication(JsonNode progress) {
    List<String> lines = new ArrayList<>();
    List<String> untried =
        progress.path("untriedApplications").valueStream().map(JsonNode::asText).toList();
    if (!untried.isEmpty()) {
      lines.add("Untried: " + String.join(", ", untried));
    }
    if (progress.hasNonNull("bakeEnds")) {
      lines.add("It is rolled back if it fails before " + progress.path("bakeEnds").asText() + ".");
    }
    return lines;
  }

  /** Lists the results of each application's clients, and the failures. */
  private static List<String> clients(JsonNode progress) {
    if (!progress.has("applications")) {
      return List.of("  " + counts(progress));
    }
    List<String> lines = new ArrayList<>();
    for (JsonNode application : progress.path("applications")) {
      String name = application.path("name").asText();
      if (!name.equals("application")) {
        lines.add("  " + name + ": " + counts(application));
      } else if (application.path("received").asInt() > 0) {
        lines.add("  other clients: " + counts(application));
      }
    }
    if (!progress.path("failures").isEmpty()) {
      lines.add(Terminal.table(progress.path("failures"), "client", "item", "reason"));
    }
    return lines;
  }

  private static String counts(JsonNode clients) {
    String counts =
        Stream.of(
                Map.entry("received", "received without a report"),
                Map.entry("applied", "applied"),
                Map.entry("needsRestart", "waiting for a restart"),
                Map.entry("failed", "failed"),
                Map.entry("healthyCanaries", "healthy"),
                Map.entry("failedCanaries", "unhealthy"))
            .filter(count -> clients.path(count.getKey()).asInt() > 0)
            .map(count -> clients.path(count.getKey()) + " " + count.getValue())
            .collect(Collectors.joining(", "));
    return counts.isEmpty() ? "no process has tried the canary" : counts;
  }
}
