package dev.muster.cli;

import static dev.muster.cli.Checks.WARN;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks a cluster against docs/operations/production.md.
 *
 * @param severity the status of a step that is missing. What only needs attention is a warning
 */
record ProductionChecks(Checks checks, String severity) {
  private static final int VOTERS_MIN = 3;
  private static final Duration TOKEN_NOTICE = Duration.ofDays(14);
  private static final String FIRST_TOKEN = "admin";
  private static final String GAPS = "productionGaps";

  /** The name of the read-only namespace of a Git source's branch or tag. */
  private static final Pattern LABEL = Pattern.compile(".+\\.[0-9a-f]{12}");

  /**
   * Checks the number of voters and the gaps that the nodes report.
   *
   * @param isEncrypted whether this command has reached the cluster over HTTPS
   */
  void checkNodes(JsonNode cluster, JsonNode nodes, boolean isEncrypted) {
    List<String> roles = cluster.path("members").findValuesAsText("role");
    checks.add(
        "voters",
        roles.stream().filter("voter"::equals).count() >= VOTERS_MIN,
        severity,
        "The cluster has fewer than three voters.");
    checkGap(nodes, "authentication", severity, "These nodes accept requests without credentials");
    // If a node serves plain HTTP although this command has used HTTPS, a proxy provides it.
    checkGap(nodes, "https", isEncrypted ? WARN : severity, "These nodes serve plain HTTP");
    checkGap(nodes, "member-tls", severity, "These nodes have no member certificate");
    checkGap(nodes, "certificate-renewal", WARN, "A certificate expires soon on these nodes");
    checkGap(nodes, "master-key", severity, "These nodes have no master key for secrets");
    // Any node's backup has all data.
    checks.add(
        "backups",
        nodes.valueStream().anyMatch(node -> node.has(GAPS) && !hasGap(node, "backups")),
        severity,
        "No node reports a recent backup. Check muster.backup.dir and the log.");
    checkGap(nodes, "monitoring", severity, "Nothing has scraped these nodes in five minutes");
  }

  private void checkGap(JsonNode nodes, String gap, String status, String problem) {
    List<String> lacking = DoctorCommand.names(nodes, node -> hasGap(node, gap));
    List<String> older = DoctorCommand.names(nodes, node -> !node.has(GAPS));
    checks.add(
        gap,
        lacking.isEmpty() && older.isEmpty(),
        status,
        lacking.isEmpty()
            ? "Not checked, because these nodes run an older version: " + older
            : problem + ": " + lacking);
  }

  private static boolean hasGap(JsonNode node, String gap) {
    return node.path(GAPS).valueStream().anyMatch(name -> name.asText().equals(gap));
  }

  /** Warns of the first token, and of tokens that expire soon. */
  void checkTokens(ApiClient api, Instant now) {
    JsonNode tokens;
    try {
      tokens = api.list("tokens", () -> new ApiRequest("GET", "access", "tokens"));
    } catch (CliException unlisted) {
      Stream.of("first-token", "token-expiry")
          .forEach(name -> checks.addUnchecked(name, WARN, unlisted));
      return;
    }
    checks.add(
        "first-token",
        !tokens.findValuesAsText("name").contains(FIRST_TOKEN),
        WARN,
        "The first token is still valid. Create named ones, and run 'muster token revoke admin'.");
    List<String> expiring =
        tokens
            .valueStream()
            .filter(token -> expiresSoon(token, now))
            .map(token -> token.path("name").asText() + " at " + token.path("expires").asText())
            .toList();
    checks.add(
        "token-expiry",
        expiring.isEmpty(),
        WARN,
        "These tokens expire within %d days: %s".formatted(TOKEN_NOTICE.toDays(), expiring));
  }

  private static boolean expiresSoon(JsonNode token, Instant now) {
    if (!token.hasNonNull("expires")) {
      return false;
    }
    Instant end = Instant.parse(token.path("expires").asText());
    return end.isAfter(now) && end.isBefore(now.plus(TOKEN_NOTICE));
  }

  /** Warns of namespaces that have items, but neither a default canary nor a bake time. */
  void checkDefaultRollouts(ApiClient api) {
    try {
      List<String> lacking =
          DoctorCommand.names(
              api.list(
                  "namespaces", () -> new ApiRequest("GET", "namespaces").param("counts", true)),
              namespace ->
                  namespace.path("items").asInt() > 0
                      && !namespace.hasNonNull("rollout")
                      && !LABEL.matcher(namespace.path("name").asText()).matches());
      checks.add(
          "default-rollout",
          lacking.isEmpty(),
          WARN,
          "These namespaces have no default rollout: " + lacking);
    } catch (CliException unlisted) {
      checks.addUnchecked("default-rollout", WARN, unlisted);
    }
  }
}
