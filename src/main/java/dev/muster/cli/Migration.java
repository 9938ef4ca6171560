package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.MigrateOptions.BridgeOptions;
import dev.muster.cli.MigrateOptions.FollowOptions;
import dev.muster.migration.compare.ComparisonReport;
import dev.muster.migration.compare.ReadException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One run of {@code muster migrate}, which collects its output and prints it at the end. */
final class Migration {
  private final String protocol;
  private final ConnectionOptions connection;
  private final Terminal terminal;
  private final boolean dryRun;
  private final CompareOptions comparison;
  private final ObjectNode json = ApiClient.JSON.createObjectNode();
  private final List<String> paragraphs = new ArrayList<>();

  /** The steps before and after the clients move. */
  private final List<String> before = new ArrayList<>();

  private final List<String> after = new ArrayList<>();

  Migration(
      String protocol, ConnectionOptions connection, Terminal terminal, MigrateOptions options) {
    this.protocol = protocol;
    this.connection = connection;
    this.terminal = terminal;
    this.dryRun = options.dryRun;
    this.comparison = options.comparison();
    if (protocol.equals("eureka") && comparison.baseUrl().getPath().matches("/?")) {
      comparison.url = comparison.url.replaceFirst("/?$", "/eureka");
    }
  }

  /**
   * Creates or updates the bridge, waits for its first result and compares the servers.
   *
   * @param given the protocol's own fields of the bridge, which are null if omitted
   * @param follow null if the protocol has no configuration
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
    ObjectNode spec = spec(name, existing, given.removeNulls());
    if (follow != null) {
      follow(spec, follow, existing == null);
    }
    boolean force = follow != null && follow.force;
    // Also in a real run, so that a wrong address or credential leaves nothing behind.
    JsonNode preview = client.preview(spec, force);
    if (dryRun) {
      boolean isSame = existing != null && BridgeClient.spec(existing).equals(spec);
      describePreview(name, existing == null ? "create" : isSame ? "keep" : "update", preview);
      checkSelection(spec, preview, existing);
      return;
    }
    createNamespace();
    client.put(spec);
    JsonNode bridge = force ? client.sync(true) : client.awaitResult();
    json.set("bridge", bridge);
    paragraphs.add(BridgeClient.describe(bridge));
    if (!BridgeClient.isSynced(bridge)) {
      before.add("Resolve what is not synced. Check with: " + command("bridge status " + name));
    }
    checkSelection(spec, preview, bridge);
    selectBridged(spec);
    compare(planner.apply(spec));
    if (follow != null && !spec.hasNonNull("config")) {
      paragraphs.add("The configuration is not followed, so it was not compared.");
    }
    after.add(
        "Check each move on the dashboard's Migration page. To go back, restore the old address.");
    if (spec.hasNonNull("config")) {
      after.add(
          "Keep editing the configuration on the old server. When its last reader has moved: "
              + command("bridge cut-over " + name));
    }
    after.add("When every service has moved: " + command("bridge delete " + name));
  }

  /** Returns the bridge's settings with the given changes. */
  private ObjectNode spec(String name, @Nullable JsonNode existing, ObjectNode given)
      throws IOException {
    String url = comparison.baseUrl().toString().replaceFirst("/+$", "");
    ObjectNode spec;
    if (existing == null) {
      spec = ApiClient.JSON.createObjectNode().put("type", protocol).put("url", url);
      if (protocol.equals("nacos")) {
        spec.put("remoteNamespace", CompareCommands.nacosNamespace(connection));
      }
    } else {
      spec = BridgeClient.spec(existing);
      String defaultPath = "/" + protocol + "$";
      if (!spec.path("type").asText().equals(protocol)
          || !spec.path("url")
              .asText()
              .replaceFirst(defaultPath, "")
              .equals(url.replaceFirst(defaultPath, ""))) {
        throw new CliException(
            "Bridge %s connects to %s at %s. Choose another --name, or delete it first."
                .formatted(name, spec.path("type").asText(), spec.path("url").asText()));
      }
    }
    String credential = comparison.credentials(connection);
    return credential.isEmpty()
        ? spec.setAll(given)
        : spec.put("credential", credential).setAll(given);
  }

  /** A bridge that has been cut over follows the configuration again only if asked to. */
  private static void follow(ObjectNode spec, FollowOptions options, boolean isNew) {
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

  private void describePreview(String name, String action, JsonNode preview) {
    json.set("preview", preview);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Would %s bridge %s. The old server has %d instances in the selected services."
            .formatted(action, name, preview.path("instances").asInt()));
    JsonNode config = preview.path("config");
    if (config.isObject()) {
      for (JsonNode change : preview.path("changes")) {
        lines.add("  " + change.path("action").asText() + " " + change.path("item").asText());
      }
      BridgeClient.addRest(lines, config.path("pending").asInt() - preview.path("changes").size());
      lines.add("The result would be:\n" + BridgeClient.describeConfig(config));
      if (!config.path("state").asText().equals("synced")) {
        before.add("Resolve what would not be synced, now or after the real run.");
      }
    }
    paragraphs.add(String.join("\n", lines));
  }

  /** Reports prefixes or service names that select nothing, which suggests a typing error. */
  private void checkSelection(JsonNode spec, JsonNode preview, @Nullable JsonNode bridge) {
    JsonNode prefixes = spec.at("/config/prefixes");
    if (!prefixes.isEmpty() && preview.at("/config/keys").asInt() == 0) {
      before.add("Check --prefix: the old server has no key to follow in " + prefixes + ".");
    }
    JsonNode services = spec.path("services");
    boolean hasMoved =
        bridge != null
            && bridge.path("services").equals(services)
            && bridge.at("/status/exported").asInt() > 0;
    if (!texts(services, "*").contains("*")
        && !spec.path("direction").asText().equals("export")
        && preview.path("instances").asInt() == 0
        && !hasMoved) {
      before.add("Check --service: the old server has no instance of " + services + ".");
    }
  }

  /** Limits the comparison to the keys and services that the bridge copies. */
  private void selectBridged(JsonNode spec) {
    if (spec.hasNonNull("config")) {
      for (String prefix : texts(spec.at("/config/prefixes"), "")) {
        List.of("key ", "config ", "config DEFAULT_GROUP/")
            .forEach(kind -> comparison.only.add(kind + prefix + "*"));
      }
    }
    String group = spec.path("group").asText("");
    for (String service : texts(spec.path("services"), "*")) {
      if (service.equals("*") && !group.isEmpty()) {
        comparison.only.add("service " + group + "@@*");
        continue;
      }
      comparison.only.add("service " + service);
      comparison.only.add("service DEFAULT_GROUP@@" + service);
      comparison.only.add("instance " + service.toUpperCase(Locale.ROOT) + "/*");
    }
  }

  private static List<String> texts(JsonNode array, String ifEmpty) {
    return array.isEmpty() ? List.of(ifEmpty) : array.valueStream().map(JsonNode::asText).toList();
  }

  /** Compares the servers if the namespace has items, and otherwise says how to import them. */
  void compareImported(String importStep, CompareOptions.Planner planner) throws IOException {
    var unused = comparison.baseUrl(); // Rejects a malformed URL.
    boolean hasNamespace = dryRun ? hasNamespace() : createNamespace();
    if (!hasNamespace
        || connection
            .open()
            .json(connection.request("GET", "configs").param("limit", 1).linearizable())
            .path("items")
            .isEmpty()) {
      paragraphs.add("Namespace " + connection.namespace() + " has no configuration yet.");
      before.add(importStep);
      before.add("Run this command again to compare the servers.");
    } else if (dryRun) {
      paragraphs.add("Would compare namespace " + connection.namespace() + " with the old server.");
    } else {
      compare(planner);
    }
    after.add(
        "Until all have moved, both servers need each change. To go back, restore the address.");
  }

  private boolean hasNamespace() throws IOException {
    try {
      connection.open().json(connection.request("GET").linearizable());
      return true;
    } catch (CliException failure) {
      if (failure.hasCode("unknown-namespace")) {
        return false;
      }
      throw failure;
    }
  }

  /** Creates the namespace unless it exists, and returns whether it did exist. */
  private boolean createNamespace() throws IOException {
    boolean exists = hasNamespace();
    if (!exists) {
      connection.open().json(connection.request("PUT").header("If-None-Match", "*"));
      terminal.note("Created namespace " + connection.namespace() + ".");
    }
    return exists;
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
        before.add(
            "Resolve the differences, and run this command again."
                + (json.has("bridge")
                    ? " A new instance differs until the old server's cache has it."
                    : ""));
      }
    } catch (ReadException failure) {
      paragraphs.add("Cannot compare the servers: " + failure.getMessage());
      before.add("Run this command again to compare the servers.");
    }
  }

  String command(String arguments) {
    String namespace = connection.namespace();
    return "muster " + (namespace.equals("default") ? "" : "-n " + namespace + " ") + arguments;
  }

  /**
   * Prints the result and returns the exit code.
   *
   * @param move how to point a client at Muster
   */
  int finish(String move) {
    List<String> steps = new ArrayList<>(before);
    if (dryRun) {
      paragraphs.add("Dry run: nothing was changed.");
      steps.add("Run the command without --dry-run.");
    } else {
      steps.add("Move one service at a time. " + move);
      steps.addAll(after);
    }
    print(terminal, json.put("ready", before.isEmpty()), paragraphs, steps);
    return before.isEmpty() ? 0 : Cli.EXIT_CHECK_FAILED;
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
