package dev.muster.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "bridge",
    description = "Check, cut over and delete the bridges to other registries and regions.")
public record BridgeCommands(ConnectionOptions connection, Terminal terminal) {
  @Command(description = "List the namespace's bridges.")
  void list() throws IOException {
    JsonNode all = connection.open().json(connection.request("GET", "bridges")).path("bridges");
    ArrayNode rows = ApiClient.JSON.createArrayNode();
    for (JsonNode bridge : all) {
      String config = BridgeClient.configState(bridge);
      rows.add(
          BridgeClient.spec(bridge)
              .put("name", bridge.path("name").asText())
              .put("instances", BridgeClient.state(bridge))
              .put("config", config.isEmpty() ? "off" : config)
              .put("lagMillis", BridgeClient.lagMillis(bridge)));
    }
    terminal.result(
        all,
        all.valueStream().anyMatch(BridgeClient::isRegion)
            ? Terminal.table(rows, "name", "type", "url", "instances", "config", "lagMillis")
            : Terminal.table(rows, "name", "type", "url", "instances", "config"));
  }

  @Command(description = "Show a bridge's status. Exits with 3 unless everything is synced.")
  int status(@Parameters(paramLabel = "NAME") String name) throws IOException {
    var client = new BridgeClient(connection, name);
    return print(client, client.get());
  }

  @Command(description = "Read the other server's configuration now, and show the status.")
  int sync(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--force",
              description = "Overwrite edits made on Muster, and confirm a mass deletion.")
          boolean force)
      throws IOException {
    var client = new BridgeClient(connection, name);
    return print(client, client.sync(force));
  }

  @Command(
      name = "cut-over",
      description = {
        "Sync the configuration a last time, and stop following it.",
        "The items stay, and instances are still copied.",
        "For another region, this makes the standby the primary, and prints what may be lost."
      })
  int cutOver(
      @Parameters(paramLabel = "NAME") String name,
      @Option(
              names = "--anyway",
              description =
                  "Cut over even if some keys are not synced, a standby has gaps, or the other server is down.")
          boolean anyway,
      @Option(
              names = "--dry-run",
              description =
                  "Only list what a failover would lack. Exits with 3 unless that is nothing.")
          boolean dryRun,
      @Option(
              names = "--all",
              description = "Include every namespace that follows the same region.")
          boolean all)
      throws IOException {
    var client = new BridgeClient(connection, name);
    JsonNode bridge = client.get();
    boolean isStandby = bridge.hasNonNull("config") && BridgeClient.isRegion(bridge);
    if (isStandby) {
      return new CutOver(terminal, dryRun, anyway).run(client, all);
    }
    if (dryRun || all) {
      throw new CliException(
          "--dry-run and --all need a bridge that follows the configuration of another region.");
    }
    if (!bridge.hasNonNull("config")) {
      terminal.result(bridge, "Bridge " + name + " does not follow any configuration.");
      return 0;
    }
    bridge = client.sync(false);
    String last = client.describeConfig(bridge.at("/status/config"));
    if (!anyway && !BridgeClient.configState(bridge).equals("synced")) {
      terminal.result(
          bridge,
          last + "\nNot cut over. Resolve this, or keep the items as they are with --anyway.");
      return ExitCodes.CHECK_FAILED;
    }
    terminal.result(
        client.put(BridgeClient.spec(bridge).without("config")),
        last
            + "\nCut over: edit the configuration on Muster from now on. Instances are still copied.");
    return 0;
  }

  @Command(
      name = "resume-writes",
      description =
          "Accept changes in this region again, although its standby has become the primary.")
  void resumeWrites() throws IOException {
    terminal.result(
        connection.open().json(connection.request("DELETE", "region", "superseded")),
        "This region accepts changes again. The new primary does not follow them.");
  }

  @Command(description = "Delete a bridge and its copies of instances on both sides. Items stay.")
  int delete(
      @Parameters(paramLabel = "NAME") String name,
      @Option(names = "--force", description = "Leave the copies on an unreachable old server.")
          boolean force,
      @Option(
              names = "--anyway",
              description = "Delete it even if something has not moved or is not synced.")
          boolean anyway)
      throws IOException {
    var client = new BridgeClient(connection, name);
    JsonNode bridge = client.get();
    String there = BridgeClient.isRegion(bridge) ? "in the other region" : "on the old server";
    int notMoved = bridge.at("/status/imported").asInt();
    if (notMoved > 0 && !anyway && !force) {
      terminal.result(
          bridge,
          "Instances that are only %s: %d.\nNot deleted, because Muster's consumers would lose them. Move them, or pass --anyway."
              .formatted(there, notMoved));
      return ExitCodes.CHECK_FAILED;
    }
    boolean isDeleting = BridgeClient.state(bridge).equals("deleting");
    if (!isDeleting && !BridgeClient.isSynced(bridge) && !anyway && !force) {
      terminal.result(
          bridge,
          client.describe(bridge)
              + "\nNot deleted, because something may be only "
              + there
              + ". Resolve this, or pass --anyway.");
      return ExitCodes.CHECK_FAILED;
    }
    ObjectNode result = client.delete(force).deepCopy();
    boolean isGone = client.find() == null;
    if (!isGone && !terminal.json) {
      result.path("warnings").forEach(warning -> terminal.note(warning.asText()));
    }
    if (!isGone && client.awaitDeletion()) {
      isGone = true;
      result.put("result", "deleted").remove("warnings");
    }
    terminal.result(
        result,
        isGone
            ? "Deleted bridge " + name + "."
            : "Bridge %s is still removing its copies. If the old server is gone, use --force."
                .formatted(name));
    return isGone ? 0 : ExitCodes.CHECK_FAILED;
  }

  private int print(BridgeClient client, JsonNode bridge) {
    terminal.result(bridge, client.describe(bridge));
    return BridgeClient.isSynced(bridge) ? 0 : ExitCodes.CHECK_FAILED;
  }
}
