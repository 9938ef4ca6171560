package dev.muster.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.migrate.MigrateOptions.BridgeOptions;
import dev.muster.cli.migrate.MigrateOptions.FollowOptions;
import dev.muster.cli.output.Terminal;
import dev.muster.file.TextFiles;
import dev.muster.migration.compare.ComparisonReport;
import dev.muster.migration.compare.ReadException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code muster migrate}. It collects its findings and the next steps, and prints them
 * in {@link #finish}.
 */
final class Migration {
  private final String protocol;
  private final ConnectionOptions connection;
  private final Terminal terminal;
  private final boolean dryRun;
  private final CompareOptions comparison;
  private final ObjectNode json = ApiClient.JSON.createObjectNode();
  private final List<String> paragraphs = new ArrayList<>();

  /**
   * The steps that must be taken before any client moves. If there are any, the command exits with
   * 3.
   */
  private final List<String> stepsBeforeMove = new ArrayList<>();

  /** The steps that follow the move. */
  private final List<String> stepsAfterMove = new ArrayList<>();

  Migration(
      String protocol, ConnectionOptions connection, Terminal terminal, MigrateOptions options) {
    this.protocol = protocol;
    this.connection = connection;
    this.terminal = terminal;
    this.dryRun = options.dryRun;
    this.comparison = options.comparison();
    comparison.defaultPath = protocol.equals("eureka") ? "/eureka" : "";
  }

  /**
   * Creates or updates the bridge, waits for its first result, and compares the two servers. A dry
   * run only previews the bridge. Fails without changing anything if Muster cannot read the old
   * server.
   *
   * @param given the bridge settings that only this protocol has. A null field stands for an
   *     omitted option.
   * @param follow the options for following configuration, or null if the protocol has none
   * @param planner returns the comparison to run, given the bridge's settings
   */
  void connect(
      ObjectNode given,
      BridgeOptions options,
      @Nullable FollowOptions follow,
      Function<JsonNode, CompareOptions.Planner> planner)
      throws IOException {
    String name = Objects.requireNonNullElse(options.name, protocol);
    var client = new BridgeClient(connection, name);
    JsonNode existing = client.find();
    given
        .put("direction", options.direction)
        .set("services", ApiClient.JSON.valueToTree(options.services));
    ObjectNode spec = spec(name, existing, given.removeNulls(), options.changesAddress);
    if (follow != null) {
      applyFollowOptions(spec, follow, existing == null);
    }
    boolean force = follow != null && follow.force;
    // A real run also previews first, so that a wrong address or credential fails before anything
    // has been created.
    JsonNode preview = preview(client, spec, force);
    if (dryRun) {
      boolean isSame = existing != null && BridgeClient.spec(existing).equals(spec);
      describePreview(
          client, name, existing == null ? "create" : isSame ? "keep" : "update", preview);
      checkSelection(spec, preview, existing);
      return;
    }
    if (!hasNamespace()) {
      createNamespace();
    }
    client.put(spec);
    JsonNode bridge = force ? client.sync(true) : client.awaitResult();
    json.set("bridge", bridge);
    paragraphs.add(client.describe(bridge));
    if (!BridgeClient.isSynced(bridge)) {
      stepsBeforeMove.add(
          "Resolve what is not synced. Check with: " + command("bridge status " + name));
    }
    checkSelection(spec, preview, bridge);
    selectBridged(spec);
    compare(planner.apply(spec));
    if (follow != null && !spec.hasNonNull("config")) {
      paragraphs.add("The configuration is not followed, so it was not compared.");
    }
    stepsAfterMove.add(
        "Check each move on the dashboard's Migration page. To roll back, set the old address again.");
    if (spec.hasNonNull("config")) {
      stepsAfterMove.add(
          "Keep editing the configuration on the old server. When its last reader has moved: "
              + command("bridge cut-over " + name));
    }
    stepsAfterMove.add("When every service has moved: " + command("bridge delete " + name));
  }

  /** Previews the bridge. If the server asks for the credential, the error says how to pass it. */
  private static JsonNode preview(BridgeClient client, JsonNode spec, boolean force) {
    try {
      return client.preview(spec, force);
    } catch (CliException failure) {
      if (spec.has("credential")
          || !failure.problem().path("field").asText().equals("credential")) {
        throw failure;
      }
      String detail =
          failure.getMessage() + " Pass --from-credentials-file, or set MUSTER_WITH_CREDENTIALS.";
      throw new CliException(failure.problem().<ObjectNode>deepCopy().put("detail", detail));
    }
  }

  /**
   * Returns the settings of the existing bridge, or of a new one, with the given fields replaced.
   * Fails if the existing bridge has another type, or none of the given addresses, unless the user
   * asks to change its address.
   */
  private ObjectNode spec(
      String name, @Nullable JsonNode existing, ObjectNode given, boolean changesAddress)
      throws IOException {
    String url =
        comparison.baseUrls().stream()
            .map(each -> each.toString().replaceFirst("/+$", ""))
            .collect(Collectors.joining(","));
    ObjectNode spec;
    if (existing == null) {
      spec = ApiClient.JSON.createObjectNode().put("type", protocol).put("url", url);
      if (protocol.equals("nacos")) {
        spec.put("remoteNamespace", CompareCommands.nacosNamespace(connection));
      }
    } else {
      spec = BridgeClient.spec(existing);
      List<String> before = servers(spec.path("url").asText());
      boolean isSameType = spec.path("type").asText().equals(protocol);
      if (!isSameType || (Collections.disjoint(before, servers(url)) && !changesAddress)) {
        throw new CliException(
            "Bridge %s connects to %s at %s. Choose another --name, or %s."
                .formatted(
                    name,
                    spec.path("type").asText(),
                    spec.path("url").asText(),
                    isSameType ? "pass --change-address" : "delete it first"));
      }
      // Repeating the command with some of the bridge's servers keeps the others.
      if (changesAddress || !before.containsAll(servers(url))) {
        spec.put("url", url);
      }
    }
    if (url.contains("https://") && comparison.caFile != null) {
      spec.put("caCertificate", TextFiles.read(comparison.caFile));
    } else if (!spec.path("url").asText().contains("https://")) {
      spec.remove("caCertificate");
    }
    String credential = comparison.credentials(connection);
    return credential.isEmpty()
        ? spec.setAll(given)
        : spec.put("credential", credential).setAll(given);
  }

  /** Splits a bridge's URL into those of its servers, without the protocol's default path. */
  private List<String> servers(String urls) {
    return Stream.of(urls.split(","))
        .map(url -> url.replaceFirst("/" + protocol + "$", ""))
        .toList();
  }

  /**
   * Sets or removes the setting {@code config}. A new bridge follows the configuration by default.
   * A bridge that has been cut over follows it again only with {@code --config}.
   */
  private static void applyFollowOptions(ObjectNode spec, FollowOptions options, boolean isNew) {
    if (Objects.requireNonNullElse(options.follow, isNew || spec.hasNonNull("config"))) {
      ObjectNode config = spec.withObjectProperty("config");
      if (options.prefixes != null) {
        config.set("prefixes", ApiClient.JSON.valueToTree(options.prefixes));
      }
    } else if (options.force || options.prefixes != null) {
      throw new CliException(
          "--force and --prefix apply only while the configuration is followed. Add --config.");
    } else {
      spec.remove("config");
    }
  }

  private void describePreview(BridgeClient client, String name, String action, JsonNode preview) {
    json.set("preview", preview);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Would %s bridge %s. The old server has %d instances in the selected services."
            .formatted(action, name, preview.path("instances").asInt()));
    BridgeClient.addProblems(lines, preview);
    if (!preview.path("problems").isEmpty()) {
      stepsBeforeMove.add("Resolve what cannot be read.");
    }
    JsonNode config = preview.path("config");
    if (config.isObject()) {
      for (JsonNode change : preview.path("changes")) {
        lines.add("  " + change.path("action").asText() + " " + change.path("item").asText());
      }
      BridgeClient.addOmittedCount(
          lines, config.path("pending").asInt() - preview.path("changes").size());
      lines.add("The result would be:\n" + client.describeConfig(config));
      if (!config.path("state").asText().equals("synced")) {
        stepsBeforeMove.add("Resolve what would not be synced, now or after the real run.");
      }
    }
    paragraphs.add(String.join("\n", lines));
  }

  /**
   * Adds a step if the prefixes or the service names select nothing, which suggests a typing error.
   * Services that have already moved to Muster are expected to have no instances on the old server.
   */
  private void checkSelection(JsonNode spec, JsonNode preview, @Nullable JsonNode bridge) {
    JsonNode prefixes = spec.at("/config/prefixes");
    if (!prefixes.isEmpty() && preview.at("/config/keys").asInt() == 0) {
      stepsBeforeMove.add(
          "Check --prefix: the old server has no key to follow in " + prefixes + ".");
    }
    JsonNode services = spec.path("services");
    boolean hasMoved =
        bridge != null
            && bridge.path("services").equals(services)
            && bridge.at("/status/exported").asInt() > 0;
    if (!textsOr(services, "*").contains("*")
        && !spec.path("direction").asText().equals("export")
        && preview.path("instances").asInt() == 0
        && !hasMoved) {
      stepsBeforeMove.add("Check --service: the old server has no instance of " + services + ".");
    }
  }

  /** Limits the comparison to the keys and services that the bridge copies. */
  private void selectBridged(JsonNode spec) {
    if (spec.hasNonNull("config")) {
      for (String prefix : textsOr(spec.at("/config/prefixes"), "")) {
        List.of("key ", "config ", "config DEFAULT_GROUP/")
            .forEach(kind -> comparison.only.add(kind + prefix + "*"));
      }
    }
    comparison.only.add("datacenter");
    String group = spec.path("group").asText("");
    for (String service : textsOr(spec.path("services"), "*")) {
      if (service.equals("*") && !group.isEmpty()) {
        comparison.only.add("service " + group + "@@*");
        continue;
      }
      comparison.only.add("service " + service);
      comparison.only.add("service DEFAULT_GROUP@@" + service);
      comparison.only.add("instance " + service.toUpperCase(Locale.ROOT) + "/*");
    }
  }

  private static List<String> textsOr(JsonNode array, String ifEmpty) {
    return array.isEmpty() ? List.of(ifEmpty) : array.valueStream().map(JsonNode::asText).toList();
  }

  /**
   * Compares the servers, for a protocol that has no bridge. If the namespace has no items yet,
   * adds {@code importStep} to the next steps instead. Creates a missing namespace, except in a dry
   * run.
   */
  void compareImported(String importStep, CompareOptions.Planner planner) throws IOException {
    var _ = comparison.baseUrls(); // Rejects a malformed URL.
    boolean isNewNamespace = !hasNamespace();
    if (isNewNamespace && !dryRun) {
      createNamespace();
    }
    if (isNewNamespace
        || connection
            .open()
            .json(connection.request("GET", "configs").param("limit", 1))
            .path("items")
            .isEmpty()) {
      paragraphs.add("Namespace " + connection.namespace() + " has no configuration yet.");
      stepsBeforeMove.add(importStep);
      stepsBeforeMove.add("Run this command again to compare the servers.");
    } else if (dryRun) {
      paragraphs.add("Would compare namespace " + connection.namespace() + " with the old server.");
    } else {
      compare(planner);
    }
    stepsAfterMove.add(
        "Until all have moved, both servers need each change. To roll back, set the old address again.");
  }

  private boolean hasNamespace() throws IOException {
    try {
      connection.open().json(connection.request("GET"));
      return true;
    } catch (CliException failure) {
      if (failure.hasCode("unknown-namespace")) {
        return false;
      }
      throw failure;
    }
  }

  private void createNamespace() throws IOException {
    connection.open().json(connection.request("PUT").header("If-None-Match", "*"));
    terminal.note("Created namespace " + connection.namespace() + ".");
  }

  private void compare(CompareOptions.Planner planner) throws IOException {
    try {
      ComparisonReport report = comparison.compare(connection, terminal, planner);
      json.set("comparison", CompareOutput.json(report));
      boolean isEqual = report.differences().isEmpty() && report.unreadable().isEmpty();
      paragraphs.add(
          isEqual && !report.isComplete()
              ? "There was nothing to compare."
              : CompareOutput.text(report));
      if (!isEqual) {
        stepsBeforeMove.add(
            "Resolve the differences, and run this command again."
                + (json.has("bridge")
                    ? " A new instance differs until the old server's cache has it."
                    : ""));
      }
    } catch (ReadException failure) {
      paragraphs.add("Cannot compare the servers: " + failure.getMessage());
      stepsBeforeMove.add("Run this command again to compare the servers.");
    }
  }

  /** Returns a {@code muster} command line for the current namespace. */
  String command(String arguments) {
    String namespace = connection.namespace();
    return "muster " + (namespace.equals("default") ? "" : "-n " + namespace + " ") + arguments;
  }

  /**
   * Prints the findings and the next steps, and returns the exit code.
   *
   * @param move the instruction that points a client at Muster
   */
  int finish(String move) {
    List<String> steps = new ArrayList<>(stepsBeforeMove);
    if (dryRun) {
      paragraphs.add("Dry run: nothing was changed.");
      steps.add("Run the command without --dry-run.");
    } else {
      steps.add("Move one service at a time. " + move);
      steps.addAll(stepsAfterMove);
    }
    print(terminal, json.put("ready", stepsBeforeMove.isEmpty()), paragraphs, steps);
    return stepsBeforeMove.isEmpty() ? 0 : ExitCodes.CHECK_FAILED;
  }

  static void print(
      Terminal terminal, ObjectNode json, List<String> paragraphs, List<String> steps) {
    var text = new StringBuilder(String.join("\n\n", paragraphs)).append("\n\nNext steps:");
    for (int i = 0; i < steps.size(); i++) {
      text.append("\n  ").append(i + 1).append(". ").append(steps.get(i));
    }
    steps.forEach(json.putArray("nextSteps")::add);
    terminal.result(json, text.toString());
  }
}
