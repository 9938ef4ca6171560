package dev.muster.cli.wait;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.output.KeyText;
import dev.muster.cli.output.Terminal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Shows a change's progress to a person: one line for each event, and below them a line with the
 * time left. Scripts get the whole {@link ProgressText} instead, whenever it changes.
 */
final class ProgressScreen {

  private final String namespace;
  private final Terminal terminal;
  private final InstantSource clock;
  private List<String> shown = List.of();
  private List<String> shownReason = List.of();

  ProgressScreen(String namespace, Terminal terminal, InstantSource clock) {
    this.namespace = namespace;
    this.terminal = terminal;
    this.clock = clock;
  }

  /** Shows what is new about a change that is under way. */
  void update(JsonNode progress) {
    JsonNode rollout = progress.path("rollout");
    List<String> facts = new ArrayList<>(List.of(ProgressText.headline(namespace, progress)));
    facts.addAll(KeyText.ofRollout(progress));
    facts.addAll(ProgressText.restarts(progress));
    show(facts);
    showReason(rollout);
    terminal.status((ProgressText.share(progress) + " " + nextStep(rollout)).strip());
  }

  /** Shows a published change whose bake time is running. */
  void updateBake(JsonNode bake) {
    show(bake.hasNonNull("why") ? List.of(bake.path("why").asText()) : List.of());
    terminal.status("The bake time ends " + timeLeft(bake.path("ends")) + ".");
  }

  /** Describes the end of a wait. */
  String verdict(JsonNode progress) {
    show(KeyText.ofRollout(progress));
    List<String> lines = new ArrayList<>(List.of(ProgressText.headline(namespace, progress)));
    lines.addAll(ProgressText.reason(progress));
    if (progress.path("failures").size() > 1) { // The reason quotes the first.
      lines.addAll(ProgressText.failures(progress));
    }
    lines.addAll(ProgressText.restarts(progress));
    lines.addAll(
        ProgressText.outlook(
            namespace, progress, end -> "before its bake time ends " + timeLeft(end)));
    return String.join("\n", lines);
  }

  private void show(List<String> facts) {
    facts.stream().filter(fact -> !shown.contains(fact)).forEach(terminal::note);
    shown = facts;
  }

  /** A reason grows with each event of a retest, so only its new parts are printed. */
  private void showReason(JsonNode rollout) {
    List<String> parts = rollout.path("whyParts").valueStream().map(JsonNode::asText).toList();
    String news =
        String.join(" ", parts.stream().filter(part -> !shownReason.contains(part)).toList());
    if (!news.isEmpty()) {
      terminal.note(news);
    }
    shownReason = parts;
  }

  private String nextStep(JsonNode rollout) {
    if (rollout.hasNonNull("nextAt")) {
      return "Next step: %s%% %s."
          .formatted(rollout.path("next"), timeLeft(rollout.path("nextAt")));
    }
    return rollout.has("percent") && !rollout.hasNonNull("next") ? ProgressText.LAST_STEP : "";
  }

  private String timeLeft(JsonNode end) {
    Duration left = Duration.between(clock.instant(), Instant.parse(end.asText()));
    if (left.toHours() > 0) {
      return "in " + left.toHours() + " h " + left.toMinutesPart() + " min";
    }
    if (left.toMinutes() > 0) {
      return "in " + left.toMinutes() + " min " + left.toSecondsPart() + " s";
    }
    return left.toSeconds() > 0 ? "in " + left.toSeconds() + " s" : "shortly";
  }
}
