package dev.muster.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;

@Command(
    name = "doctor",
    description = "Check the cluster's health. Exits with 3 if a check fails.")
record DoctorCommand(ConnectionOptions connection, Terminal terminal) implements Callable<Integer> {
  private static final long LAG_ENTRIES_MAX = 10_000;
  private static final long CLOCK_SKEW_MILLIS_MAX = 30_000;
  private static final long DISK_FREE_BYTES_MIN = 1L << 30;

  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();
    ArrayNode checks =
        diagnose(
            api.json(new ApiRequest("GET", "cluster")),
            api.json(
                new ApiRequest("GET", "cluster", "nodes")
                    .param("digest", true)
                    .timeout(Duration.ofMinutes(1))));
    checkSources(api, checks);
    checkRejections(api, checks);
    terminal.result(checks, Terminal.table(checks, "check", "status", "advice"));
    return checks.findValuesAsText("status").contains("fail") ? Cli.EXIT_CHECK_FAILED : 0;
  }

  static ArrayNode diagnose(JsonNode cluster, JsonNode members) {
    ArrayNode checks = ApiClient.JSON.createArrayNode();
    JsonNode nodes = members.path("nodes");
    JsonNode silent = members.path("silentNodes");
    add(
        checks,
        "quorum",
        cluster.path("ready").asBoolean(),
        "fail",
        "This node has no leader or has not caught up. Start a majority of the members.");
    add(
        checks,
        "members",
        silent.isEmpty(),
        "fail",
        "No response from " + silent + ". Check their logs and the network.");
    add(
        checks,
        "redundancy",
        cluster.path("failuresTolerated").asInt() > 0,
        "warn",
        "One more failure stops writes. Run at least three members.");
    add(
        checks,
        "versions",
        Set.copyOf(nodes.findValuesAsText("version")).size() <= 1,
        "warn",
        "Members run different versions. Finish the upgrade.");
    List<String> lagging = names(nodes, node -> node.path("lag").asLong() > LAG_ENTRIES_MAX);
    add(checks, "replication", lagging.isEmpty(), "warn", "Far behind the leader: " + lagging);
    List<String> skewed =
        nodes
            .valueStream()
            .filter(node -> Math.abs(node.path("clockSkewMillis").asLong()) > CLOCK_SKEW_MILLIS_MAX)
            .map(
                node ->
                    "%s %+d s"
                        .formatted(
                            node.path("name").asText(),
                            Math.round(node.path("clockSkewMillis").asLong() / 1_000.0)))
            .toList();
    add(
        checks,
        "clocks",
        skewed.isEmpty(),
        "warn",
        "Clocks differ from the cluster's time: " + skewed + ". Synchronize them.");

    // Digests are comparable only at the same log position.
    boolean consistent =
        Set.copyOf(nodes.findValues("digest")).size()
            == Set.copyOf(nodes.findValuesAsText("applied")).size();
    add(
        checks,
        "consistency",
        consistent,
        "fail",
        "Members hold different data at the same log position. See docs/operations/cluster.md.");
    List<String> full =
        names(
            nodes,
            node ->
                node.path("diskFreeBytes").asLong(Long.MAX_VALUE)
                    < DISK_FREE_BYTES_MIN + node.path("snapshotBytes").asLong());
    add(
        checks,
        "disk",
        full.isEmpty(),
        "fail",
        "Less than 1 GiB free after the next snapshot: " + full);
    add(
        checks,
        "data",
        cluster.path("dataBytes").asDouble()
            < 0.8
                * cluster
                    .path("dataCapacityBytes")
                    .asDouble(cluster.path("dataBudgetBytes").asDouble()),
        "warn",
        "Over 80% of the data capacity is used. Delete data, or raise the budget and the heap.");
    List<String> keyless =
        nodes
            .valueStream()
            .filter(node -> !node.path("missingMasterKeys").isEmpty())
            .map(node -> node.path("name").asText() + " " + node.path("missingMasterKeys"))
            .toList();
    add(
        checks,
        "secrets",
        keyless.isEmpty(),
        "fail",
        "Missing or wrong master keys: "
            + String.join(", ", keyless)
            + ". See docs/guides/secrets.md.");
    return checks;
  }

  /** Warns also if the sources cannot be listed, as with an older server or a narrow token. */
  private static void checkSources(ApiClient api, ArrayNode checks) {
    try {
      List<String> failed =
          api.list("sources", () -> new ApiRequest("GET", "sources").param("failed", true))
              .findValuesAsText("namespace");
      add(
          checks,
          "sources",
          failed.isEmpty(),
          "warn",
          "The Git sync fails in " + failed + ". GET /api/v1/sources?failed=true shows why.");
    } catch (CliException unlisted) {
      add(checks, "sources", false, "warn", "Not checked: " + unlisted.getMessage());
    }
  }

  /** Warns if the list is unavailable or incomplete, as with an older server or a narrow token. */
  private static void checkRejections(ApiClient api, ArrayNode checks) {
    try {
      JsonNode list = api.json(new ApiRequest("GET", "rejections"));
      List<String> items =
          list.path("rejections")
              .valueStream()
              .map(each -> each.path("namespace").asText() + "/" + each.path("item").asText())
              .toList();
      if (items.isEmpty() && list.path("filtered").asBoolean()) {
        add(checks, "applications", false, "warn", "Checked only the items that you may read.");
      } else {
        add(
            checks,
            "applications",
            items.isEmpty(),
            "fail",
            "Processes reject the published " + items + ". GET /api/v1/rejections shows why.");
      }
    } catch (CliException unlisted) {
      add(checks, "applications", false, "warn", "Not checked: " + unlisted.getMessage());
    }
  }

  private static List<String> names(JsonNode nodes, Predicate<JsonNode> matches) {
    return nodes.valueStream().filter(matches).map(node -> node.path("name").asText()).toList();
  }

  private static void add(
      ArrayNode checks, String name, boolean passed, String severity, String advice) {
    checks
        .addObject()
        .put("check", name)
        .put("status", passed ? "ok" : severity)
        .put("advice", passed ? "" : advice);
  }
}
