package dev.muster.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "doctor",
    description =
        "Check the cluster's health, and what it lacks for production. Exits with 3 if a check fails.")
public final class DoctorCommand implements Callable<Integer> {
  /** The checks that {@code --production} requires. */
  private static final Set<String> STEPS =
      Set.of(
          "voters", "authentication", "https", "member-tls", "master-key", "backups", "monitoring");

  private static final String INCOMPLETE =
      "Not checked completely, because you lack a permission or a member is down";

  private static final String HOW_TO_ROTATE =
      "To rotate, add a line 'NEW-ID:KEY' below the keys of each node, and run doctor again."
          + " 'openssl rand -base64 32' makes a key.";

  @Option(
      names = "--production",
      description =
          "Fail instead of warning if a step of docs/operations/production.md is missing.")
  boolean production;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  public DoctorCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();

    ArrayNode rows = ApiClient.JSON.createArrayNode();
    JsonNode list = api.json(new ApiRequest("GET", "problems").local());
    list.path("checks").forEach(check -> addCheck(rows, check, list.path("problems")));
    ArrayNode keys = rows.arrayNode();
    try {
      // Hashing the whole state is too expensive for the list, which the nodes keep computing.
      var request = new ApiRequest("GET", "cluster", "nodes").param("digest", true).local();
      JsonNode members = api.json(request.timeout(Duration.ofMinutes(1)));
      addConsistency(rows, members);
      keys.addAll(masterKeys(members));
    } finally {
      // A caller who may not read the cluster still gets the own problems, before the error.
      String keyText = "";
      for (JsonNode row : rows) {
        if (row instanceof ObjectNode check && check.path("check").asText().equals("secrets")) {
          check.set("masterKeys", keys);
          keyText = describe(keys, check.path("status").asText().equals("ok"));
        }
      }
      terminal.result(rows, report(rows, list.path("problems")) + keyText);
    }
    int omitted = list.path("total").asInt() - list.path("problems").size();
    if (omitted > 0) {
      terminal.note(omitted + " more problems of the same kinds are not shown.");
    }
    return rows.findValuesAsText("status").contains("fail") ? ExitCodes.CHECK_FAILED : 0;
  }

  private void addCheck(ArrayNode rows, JsonNode check, JsonNode problems) {
    String name = check.path("name").asText();
    ArrayNode own = rows.arrayNode();
    problems.valueStream().filter(at -> at.path("check").asText().equals(name)).forEach(own::add);
    List<String> severities = own.findValuesAsText("severity");
    boolean isComplete = check.path("complete").asBoolean();
    String status = "ok";
    if (!isComplete
        || !severities.stream().allMatch("notice"::equals)
        || !own.findValuesAsText("harm").stream().allMatch("none"::equals)) {
      status = severities.contains("critical") || isRequired(name) ? "fail" : "warn";
    }
    String advice = !isComplete && own.isEmpty() ? INCOMPLETE + "." : advice(own.valueStream());
    add(rows, name, status, advice).set("problems", own);
  }

  private static String advice(Stream<JsonNode> problems) {
    Map<String, String> byRemedy = new LinkedHashMap<>();
    problems.forEach(at ->
        byRemedy.merge(
            at.path("remedy").asText(), at.path("summary").asText() + " ", String::concat));
    StringJoiner advice = new StringJoiner(" ");
    byRemedy.forEach((remedy, summaries) -> advice.add(summaries + remedy));
    return advice.toString();
  }

  private static boolean hurtsNow(JsonNode problem) {
    return problem.path("harm").asText().equals("now");
  }

  /**
   * Words the result for a person: what hurts now with its causes, then the checks, and one line
   * for those that are incomplete and have found nothing.
   */
  private static String report(ArrayNode rows, JsonNode problems) {
    StringJoiner text = new StringJoiner("\n\n");
    problems
        .valueStream()
        .filter(DoctorCommand::hurtsNow)
        .forEach(problem -> text.add(explain(problem)));
    ArrayNode shown = rows.arrayNode();
    List<String> incomplete = new ArrayList<>();
    for (JsonNode row : rows) {
      if (row.path("advice").asText().startsWith(INCOMPLETE)
          && row.path("status").asText().equals("warn")) {
        incomplete.add(row.path("check").asText());
      } else if (row.path("problems").valueStream().anyMatch(DoctorCommand::hurtsNow)) {
        String others = advice(row.path("problems").valueStream().filter(at -> !hurtsNow(at)));
        shown.add(row.<ObjectNode>deepCopy().put("advice", ("See above. " + others).strip()));
      } else {
        shown.add(row);
      }
    }
    if (!shown.isEmpty()) {
      text.add(Terminal.table(shown, "check", "status", "advice"));
    }
    if (!incomplete.isEmpty()) {
      text.add(INCOMPLETE + ": " + String.join(", ", incomplete) + ".");
    }
    return text.toString();
  }

  private static String explain(JsonNode problem) {
    StringJoiner lines = new StringJoiner("\n  ").add(problem.path("summary").asText());
    for (JsonNode cause : problem.path("causes")) {
      String by = cause.has("actor") ? ", by " + cause.path("actor").asText() : "";
      String undo = cause.has("undo") ? ". Undo: " + cause.path("undo").asText() : "";
      lines.add(
          "- " + cause.path("at").asText() + " " + cause.path("summary").asText() + by + undo);
    }
    return lines.add(problem.path("remedy").asText()).toString();
  }

  /** Returns a row for each master key on each node. */
  private static ArrayNode masterKeys(JsonNode members) {
    ArrayNode keys = ApiClient.JSON.createArrayNode();
    for (JsonNode node : members.path("nodes")) {
      for (JsonNode key : node.path("masterKeys")) {
        keys.addObject().put("node", node.path("name").asText()).setAll((ObjectNode) key);
      }
    }
    return keys;
  }

  /** Describes the keys, and how to start a rotation if none is under way. */
  private static String describe(ArrayNode keys, boolean isSettled) {
    if (keys.isEmpty()) {
      return "";
    }
    return "\n\nMaster keys:\n"
        + Terminal.table(keys, "node", "id", "fingerprint", "wraps", "dataKeys", "usable")
        + (isSettled ? "\n" + HOW_TO_ROTATE : "");
  }

  private boolean isRequired(String check) {
    // If a node serves plain HTTP although this command has used HTTPS, a proxy provides it.
    boolean isEncrypted =
        connection.servers().stream().allMatch(server -> server.getScheme().equals("https"));
    return production && STEPS.contains(check) && !(check.equals("https") && isEncrypted);
  }

  /** Digests are comparable only at the same log position. */
  public static void addConsistency(ArrayNode rows, JsonNode members) {
    if (Set.copyOf(members.findValues("digest")).size()
        != Set.copyOf(members.findValuesAsText("applied")).size()) {
      String advice = "Members hold different data at the same log position.";
      add(rows, "consistency", "fail", advice + " See docs/operations/cluster.md.");
    } else if (members.path("silentNodes").isEmpty()) {
      add(rows, "consistency", "ok", "");
    } else {
      var silent = members.path("silentNodes").valueStream().map(JsonNode::asText).toList();
      add(rows, "consistency", "warn", "Not checked on " + String.join(", ", silent) + ".");
    }
  }

  private static ObjectNode add(ArrayNode rows, String check, String status, String advice) {
    return rows.addObject().put("check", check).put("status", status).put("advice", advice);
  }
}
