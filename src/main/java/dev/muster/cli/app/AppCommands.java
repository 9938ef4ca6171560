package dev.muster.cli.app;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.KeyText;
import dev.muster.cli.output.ProcessText;
import dev.muster.cli.output.RestartText;
import dev.muster.cli.output.SecretMask;
import dev.muster.cli.output.Terminal;
import dev.muster.cli.reader.EffectiveResponse;
import dev.muster.format.edit.PropertyForm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "app", description = "Show applications, their processes and their configuration.")
public record AppCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "List the applications with their statuses.")
  void list() throws IOException {
    JsonNode list = connection.open().json(connection.request("GET", "applications"));
    ArrayNode rows = list.withArrayProperty("applications").deepCopy();
    rows.forEach(row -> withHalt((ObjectNode) row).set("processes", row.at("/counts/total")));
    terminal.result(
        list.path("applications"), Terminal.table(rows, "name", "status", "processes", "profiles"));
    noteOmissions(list);
  }

  @Command(
      description = "Show an application's files and processes. Exits with 3 unless it is current.")
  int status(
      @Parameters(paramLabel = "APP") String app,
      @Option(names = "--healthy", description = "Also require a healthy instance.")
          boolean healthy)
      throws IOException {
    JsonNode detail = connection.open().json(connection.itemRequest("GET", "applications", app));
    JsonNode processes = detail.path("processes");
    StringBuilder text =
        new StringBuilder(
            Terminal.details(
                withHalt(detail.deepCopy()), "name", "status", "loader", "profiles", "files"));
    text.append("\n\n")
        .append(
            processes.isEmpty()
                ? "No process is known."
                : ProcessText.table(processes, "address", "health", "profiles", "status"));
    for (JsonNode process : processes) {
      KeyText.ofProcess(process).forEach(line -> text.append('\n').append(line));
      for (JsonNode item : process.path("items")) {
        if (item.has("failure")) {
          text.append(
              "\n%s rejects %s: %s"
                  .formatted(
                      ProcessText.name(process),
                      item.path("name").asText(),
                      item.path("failure").asText()));
        }
      }
    }
    if (detail.has("restarts")) {
      text.append("\n\n").append(RestartText.of(connection.namespace(), detail.path("restarts")));
    }
    text.append(new AppEvidence(connection, terminal, app).addTo((ObjectNode) detail));
    terminal.result(detail, text.toString());
    noteHalts(detail.path("rollouts"), detail.at("/verdict/why").asText());
    int total = detail.at("/counts/total").asInt();
    if (total > processes.size()) {
      terminal.note("Showing %d of %d processes, worst first.".formatted(processes.size(), total));
    }
    noteOmissions(detail);
    if (healthy && !processes.findValuesAsText("health").contains("passing")) {
      terminal.note("No healthy instance of " + app + " was found.");
      return ExitCodes.CHECK_FAILED;
    }
    return detail.path("status").asText().equals("current") ? 0 : ExitCodes.CHECK_FAILED;
  }

  @Command(description = "Print the published configuration as the application gets it.")
  void config(
      @Parameters(paramLabel = "APP") String app,
      @Option(names = "--profile", description = "Comma-separated profiles.")
          @Nullable String profile,
      @Option(names = "--labels", description = "The client's labels, as in zone=a,tier=gold.")
          @Nullable String labels,
      @Option(
              names = "--as",
              description =
                  "properties (default), yaml, flat, typed, env, or json with each value's origin.")
          @Nullable String form,
      @Mixin SecretMask mask)
      throws IOException {
    ApiClient api = connection.open();
    // Any name has an effective configuration, so a typing error would print the defaults.
    JsonNode detail = api.json(connection.itemRequest("GET", "applications", app));
    for (String each : profile == null ? new String[0] : profile.split(",", -1)) {
      if (!each.isBlank()
          && !each.equals("default")
          && !contains(detail.path("profiles"), each.strip())) {
        terminal.note("Warning: '%s' is not a known profile of %s.".formatted(each, app));
      }
    }
    Function<String, ApiRequest> effective =
        as ->
            connection
                .itemRequest("GET", "effective", app)
                .param("asApplication", true)
                .param("profile", profile)
                .param("labels", labels)
                .param("as", as);
    String as = form != null ? form : terminal.json ? "json" : "properties";
    // Only JSON can be masked. The server names the forms if this one is unknown.
    if (mask.isOn() && (as.equals("json") || PropertyForm.named(as).isPresent())) {
      printMasked(
          EffectiveResponse.of(api.send(effective.apply("json").param("masked", true))), as);
      return;
    }
    try (InputStream body = api.send(effective.apply(as)).body()) {
      terminal.content(body.readAllBytes());
    }
  }

  /** Replaces the status {@code rolling-out}, which the API also gives after a halt. */
  private static ObjectNode withHalt(ObjectNode application) {
    boolean isHalted =
        application.path("halted").asBoolean()
            && application.path("status").asText().equals("rolling-out");
    return isHalted ? application.put("status", "halted") : application;
  }

  private void printMasked(EffectiveResponse configuration, String form) {
    SecretMask.maskConfiguration(configuration.body());
    terminal.content(
        PropertyForm.named(form)
            .map(known -> known.write(configuration.resolved(), ""))
            .orElseGet(() -> (configuration.body() + "\n").getBytes(StandardCharsets.UTF_8)));
    if (!configuration.secrets().isEmpty()) {
      terminal.note(SecretMask.NOTE);
    }
  }

  private void noteHalts(JsonNode items, String shownReason) throws IOException {
    if (items.isEmpty()) {
      return;
    }
    var all =
        connection.open().listVisible("rollouts", () -> connection.request("GET", "rollouts"));
    for (JsonNode rollout : all.rows()) {
      String item = rollout.path("name").asText();
      if (contains(items, item) && rollout.path("state").asText().equals("halted")) {
        String why = rollout.path("why").asText();
        terminal.note(
            "The rollout of " + item + " has halted." + (why.equals(shownReason) ? "" : " " + why));
      }
    }
  }

  private static boolean contains(JsonNode array, String text) {
    return array.valueStream().anyMatch(each -> each.asText().equals(text));
  }

  private void noteOmissions(JsonNode response) {
    if (response.path("filtered").asBoolean()) {
      terminal.note(Terminal.FILTERED);
    }
    if (response.path("truncated").asBoolean()) {
      terminal.note("Warning: A limit left out some applications or their files.");
    }
  }
}
