package dev.muster.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ExitCodes;
import dev.muster.cli.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Promotes the standbys of another region, or only reports what that would lose. */
record CutOver(Terminal terminal, boolean isDryRun, boolean anyway) {
  /** A bridge that follows the region, as it was after its last sync. */
  private record Standby(BridgeClient client, JsonNode bridge, JsonNode check, long readNanos) {
    boolean isSynced() {
      return BridgeClient.configState(bridge).equals("synced");
    }
  }

  /**
   * Returns the exit code. Promotes nothing if a standby has a gap, unless the loss is accepted.
   *
   * @param all whether to include the other namespaces that follow the same cluster
   */
  int run(BridgeClient first, boolean all) {
    List<BridgeClient> clients = all ? standbys(first) : List.of(first);
    if (!isDryRun) {
      BridgeClient.syncBriefly(clients);
    }
    List<Standby> standbys = clients.stream().map(CutOver::read).toList();
    boolean isSynced = standbys.stream().allMatch(Standby::isSynced);
    boolean isReady =
        isSynced && standbys.stream().allMatch(each -> each.check.path("ready").asBoolean());
    boolean promotes = !isDryRun && (anyway || isReady);
    ArrayNode results = ApiClient.JSON.createArrayNode();
    List<String> lines = new ArrayList<>();
    boolean hasFailed = false;
    for (Standby standby : standbys) {
      if (all) {
        lines.add("Namespace " + standby.client.namespace() + ":");
      }
      try {
        results.add(finish(standby, promotes, lines).put("namespace", standby.client.namespace()));
      } catch (CliException failure) {
        if (!all) {
          throw failure;
        }
        hasFailed = true;
        lines.add("Not cut over: " + failure.getMessage());
        results
            .addObject()
            .put("namespace", standby.client.namespace())
            .put("error", failure.getMessage());
      }
    }
    List<String> others = all ? List.of() : others(standbys.get(0));
    if (!others.isEmpty()) {
      lines.add(
          "These namespaces also follow that region, and need --all: " + String.join(", ", others));
    }
    lines.add(conclusion(promotes, isReady, isSynced, hasFailed));
    terminal.result(all ? results : results.get(0), String.join("\n", lines));
    return (isDryRun ? isReady : promotes && !hasFailed) ? 0 : ExitCodes.CHECK_FAILED;
  }

  private String conclusion(
      boolean promotes, boolean isReady, boolean isSynced, boolean hasFailed) {
    if (isDryRun && !isSynced) {
      return "Not ready: the standby is not synced, so a cut-over needs --anyway and can lose changes.";
    }
    if (isDryRun) {
      return isReady
          ? "Ready to fail over."
          : "Not ready: a failover would lack the above, so a cut-over needs --anyway.";
    }
    if (hasFailed) {
      return "Some namespaces are not cut over. Repeat the command in one of them.";
    }
    return promotes
        ? "Cut over: edit the configuration in this region from now on. Later changes in the"
            + " other region are not followed. Instances are still copied."
        : "Not cut over. Resolve this, or accept the loss with --anyway.";
  }

  private static List<BridgeClient> standbys(BridgeClient first) {
    JsonNode check = first.failoverCheck();
    if (check.path("hiddenStandbys").asInt() > 0) {
      throw new CliException(
          "%s further namespaces follow that region, but you may not read them. Nothing was changed."
              .formatted(check.path("hiddenStandbys")));
    }
    return check
        .path("standbys")
        .valueStream()
        .map(at -> first.other(at.path("namespace").asText(), at.path("bridge").asText()))
        .toList();
  }

  private static List<String> others(Standby standby) {
    return standby
        .check
        .path("standbys")
        .valueStream()
        .map(at -> at.path("namespace").asText())
        .filter(namespace -> !namespace.equals(standby.client.namespace()))
        .distinct()
        .toList();
  }

  private static Standby read(BridgeClient client) {
    long readNanos = System.nanoTime();
    return new Standby(client, client.get(), client.failoverCheck(), readNanos);
  }

  /** Promotes a standby if that is wanted, adds its report to the lines, and returns its JSON. */
  private static ObjectNode finish(Standby standby, boolean promotes, List<String> lines) {
    JsonNode status = standby.bridge.at("/status/config");
    Long lagMillis = BridgeClient.lagMillis(standby.bridge);
    ObjectNode result = standby.bridge.deepCopy();
    if (promotes) {
      result = standby.client.put(BridgeClient.spec(standby.bridge).without("config")).deepCopy();
      ObjectNode report = result.putObject("cutOver").set("config", status);
      if (lagMillis != null) {
        // The reader counts back from now, and the write may have waited for the dead region.
        lagMillis += TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - standby.readNanos) + 1;
        report.put("lagMillis", lagMillis);
      }
    }
    result.set("failover", standby.check);
    lines.add(standby.client.describeConfig(status));
    lines.add(BridgeClient.describeLag(lagMillis));
    for (JsonNode gap : standby.check.path("gaps")) {
      String kind = gap.path("kind").asText();
      if (!kind.equals("items")) { // The status has listed those.
        String subject = (kind + " " + gap.path("name").asText()).strip();
        lines.add("Gap: %s: %s".formatted(subject, gap.path("detail").asText()));
      }
    }
    return result;
  }
}
