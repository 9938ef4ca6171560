package dev.muster.cli;

import static dev.muster.cli.Checks.FAIL;
import static dev.muster.cli.Checks.WARN;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "doctor",
    description =
        "Check the cluster's health, and what it lacks for production. Exits with 3 if a check fails.")
final class DoctorCommand implements Callable<Integer> {
  private static final long LAG_ENTRIES_MAX = 10_000;
  private static final long CLOCK_SKEW_MILLIS_MAX = 30_000;
  private static final long DISK_FREE_BYTES_MIN = 1L << 30;

  @Option(
      names = "--production",
      description =
          "Fail instead of warning if a step of docs/operations/production.md is missing.")
  boolean production;

  private final ConnectionOptions connection;
  private final Terminal terminal;

  DoctorCommand(ConnectionOptions connection, Terminal terminal) {
    this.connection = connection;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    ApiClient api = connection.open();
    JsonNode cluster = api.json(new ApiRequest("GET", "cluster"));
    JsonNode members =
        api.json(
            new ApiRequest("GET", "cluster", "nodes")
                .param("digest", true)
                .timeout(Duration.ofMinutes(1)));
    Checks checks = diagnose(cluster, members);
    checkSources(api, checks);
    checkRejections(api, checks);

    var setup = new ProductionChecks(checks, production ? FAIL : WARN);
    boolean isEncrypted =
        connection.servers().stream().allMatch(server -> server.getScheme().equals("https"));
    setup.checkNodes(cluster, members.path("nodes"), isEncrypted);
    setup.checkTokens(api, Instant.now());
    setup.checkNamespaces(api);

    terminal.result(checks.rows(), Terminal.table(checks.rows(), "check", "status", "advice"));
    return checks.hasFailure() ? Cli.EXIT_CHECK_FAILED : 0;
  }

  static Checks diagnose(JsonNode cluster, JsonNode members) {
    var checks = new Checks();
    JsonNode nodes = members.path("nodes");
    JsonNode silent = members.path("silentNodes");
    checks.add(
        "quorum",
        cluster.path("ready").asBoolean(),
        FAIL,
        "This node has no leader or has not caught up. Start a majority of the members.");
    checks.add(
        "members",
        silent.isEmpty(),
        FAIL,
        "No response from " + silent + ". Check their logs and the network.");
    checks.add(
        "redundancy",
        cluster.path("failuresTolerated").asInt() > 0,
        WARN,
        "One more failure stops writes. Run at least three members.");
    checks.add(
        "versions",
        Set.copyOf(nodes.findValuesAsText("version")).size() <= 1,
        WARN,
        "Members run different versions. Finish the upgrade.");
    List<String> lagging = names(nodes, node -> node.path("lag").asLong() > LAG_ENTRIES_MAX);
    checks.add(
        "replication",
        lagging.isEmpty(),
        WARN,
        "Far behind the leader: " + lagging + ". Check their disks and the network.");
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
    checks.add(
        "clocks",
        skewed.isEmpty(),
        WARN,
        "Clocks differ from the cluster's time: " + skewed + ". Synchronize them.");

    // Digests are comparable only at the same log position.
    boolean consistent =
        Set.copyOf(nodes.findValues("digest")).size()
            == Set.copyOf(nodes.findValuesAsText("applied")).size();
    checks.add(
        "consistency",
        consistent,
        FAIL,
        "Members hold different data at the same log position. See docs/operations/cluster.md.");
    List<String> full =
        names(
            nodes,
            node ->
                node.path("diskFreeBytes").asLong(Long.MAX_VALUE)
                    < DISK_FREE_BYTES_MIN + node.path("snapshotBytes").asLong());
    checks.add(
        "disk",
        full.isEmpty(),
        FAIL,
        "Less than 1 GiB free after the next snapshot: " + full + ". Free or add disk space.");
    checks.add(
        "data",
        cluster.path("dataBytes").asDouble()
            < 0.8
                * cluster
                    .path("dataCapacityBytes")
                    .asDouble(cluster.path("dataBudgetBytes").asDouble()),
        WARN,
        "Over 80% of the data capacity is used. Delete data, or raise the budget and the heap.");
    List<String> keyless =
        nodes
            .valueStream()
            .filter(node -> !node.path("missingMasterKeys").isEmpty())
            .map(node -> node.path("name").asText() + " " + node.path("missingMasterKeys"))
            .toList();
    checks.add(
        "secrets",
        keyless.isEmpty(),
        FAIL,
        "Missing or wrong master keys: "
            + String.join(", ", keyless)
            + ". See docs/guides/secrets.md.");
    return checks;
  }

  /** Warns also if the sources cannot be listed, as with an older server or a narrow token. */
  private static void checkSources(ApiClient api, Checks checks) {
    try {
      List<String> failed =
          api.list("sources", () -> new ApiRequest("GET", "sources").param("failed", true))
              .findValuesAsText("namespace");
      checks.add(
          "sources",
          failed.isEmpty(),
          WARN,
          "The Git sync fails in " + failed + ". GET /api/v1/sources?failed=true shows why.");
    } catch (CliException unlisted) {
      checks.addUnchecked("sources", WARN, unlisted);
    }
  }

  /** Warns if the list is unavailable or incomplete, as with an older server or a narrow token. */
  private static void checkRejections(ApiClient api, Checks checks) {
    try {
      JsonNode list = api.json(new ApiRequest("GET", "rejections"));
      List<String> items =
          list.path("rejections")
              .valueStream()
              .map(each -> each.path("namespace").asText() + "/" + each.path("item").asText())
              .toList();
      if (items.isEmpty() && list.path("filtered").asBoolean()) {
        checks.add("applications", false, WARN, "Checked only the items that you may read.");
      } else {
        checks.add(
            "applications",
            items.isEmpty(),
            FAIL,
            "Processes reject the published " + items + ". GET /api/v1/rejections shows why.");
      }
    } catch (CliException unlisted) {
      checks.addUnchecked("applications", WARN, unlisted);
    }
  }

  static List<String> names(JsonNode nodes, Predicate<JsonNode> matches) {
    return nodes.valueStream().filter(matches).map(node -> node.path("name").asText()).toList();
  }
}
