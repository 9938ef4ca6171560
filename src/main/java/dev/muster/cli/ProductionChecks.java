package dev.muster.cli;

import static dev.muster.cli.Checks.WARN;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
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
        "The cluster has fewer than three voters. Add members (docs/operations/cluster.md).");
    checkGap(
        nodes,
        "authentication",
        severity,
        "These nodes accept requests without credentials: %s."
            + " Set muster.credentials.dir or muster.access.tokens-on-loopback=true, and remove muster.insecure.no-tokens.");
    // If a node serves plain HTTP although this command has used HTTPS, a proxy provides it.
    checkGap(
        nodes,
        "https",
        isEncrypted ? WARN : severity,
        "These nodes serve plain HTTP: %s."
            + " Put https.crt and https.key in muster.credentials.dir, and restart them.");
    checkGap(
        nodes,
        "member-tls",
        severity,
        "These nodes have no member certificate: %s."
            + " Put member.crt, member.key and member-ca.crt in muster.credentials.dir, and restart them.");
    checkGap(
        nodes,
        "certificate-renewal",
        WARN,
        "A certificate expires soon on these nodes: %s."
            + " Replace its files with a new certificate and key.");
    checkGap(
        nodes,
        "master-key",
        severity,
        "These nodes have no master key for secrets: %s."
            + " Put master.keys in muster.credentials.dir, and restart them.");
    // Any node's backup has all data.
    checks.add(
        "backups",
        nodes.valueStream().anyMatch(node -> node.has(GAPS) && !hasGap(node, "backups")),
        severity,
        "No node reports a recent backup. Check muster.backup.dir and the log.");
    checkGap(
        nodes,
        "monitoring",
        severity,
        "Nothing has scraped these nodes in five minutes: %s. Let Prometheus scrape /q/metrics on each.");
  }

  private void checkGap(JsonNode nodes, String gap, String status, String advice) {
    List<String> lacking = DoctorCommand.names(nodes, node -> hasGap(node, gap));
    List<String> older = DoctorCommand.names(nodes, node -> !node.has(GAPS));
    checks.add(
        gap,
        lacking.isEmpty() && older.isEmpty(),
        status,
        lacking.isEmpty()
            ? "Not checked, because these nodes run an older version: " + older + ". Upgrade them."
            : advice.formatted(lacking));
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
        "These tokens expire within %d days: %s. Create new ones, and revoke these."
            .formatted(TOKEN_NOTICE.toDays(), expiring));
  }

  private static boolean expiresSoon(JsonNode token, Instant now) {
    if (!token.hasNonNull("expires")) {
      return false;
    }
    Instant end = Instant.parse(token.path("expires").asText());
    return end.isAfter(now) && end.isBefore(now.plus(TOKEN_NOTICE));
  }

  /** Warns of namespaces that refuse changes after a cut-over, or that publish without a canary. */
  void checkNamespaces(ApiClient api) {
    checkEach(
        api,
        "superseded",
        namespace -> isSuperseded(api, namespace),
        "These namespaces refuse changes, because their standby has become the primary: %s."
            + " Let this region follow it (docs/guides/regions.md), or run 'muster -n NAMESPACE bridge resume-writes'.");
    checkEach(
        api,
        "default-rollout",
        namespace ->
            namespace.path("items").asInt() > 0
                && !namespace.hasNonNull("rollout")
                && !isStandby(api, namespace),
        "These namespaces have no default rollout: %s. Set their 'rollout' (docs/operations/production.md, step 6).");
  }

  private void checkEach(
      ApiClient api, String check, Predicate<JsonNode> hasProblem, String advice) {
    try {
      List<String> found =
          DoctorCommand.names(
              api.list(
                  "namespaces", () -> new ApiRequest("GET", "namespaces").param("counts", true)),
              namespace ->
                  !LABEL.matcher(namespace.path("name").asText()).matches()
                      && hasProblem.test(namespace));
      checks.add(check, found.isEmpty(), WARN, advice.formatted(found));
    } catch (CliException unread) {
      checks.addUnchecked(check, WARN, unread);
    }
  }

  /** Returns whether a namespace follows another region, whose rollouts its changes have passed. */
  private static boolean isStandby(ApiClient api, JsonNode namespace) {
    return api.json(new ApiRequest("GET", "namespaces", namespace.path("name").asText(), "bridges"))
        .path("bridges")
        .valueStream()
        .anyMatch(
            bridge -> bridge.path("type").asText().equals("muster") && bridge.hasNonNull("config"));
  }

  private static boolean isSuperseded(ApiClient api, JsonNode namespace) {
    String name = namespace.path("name").asText();
    return api.json(new ApiRequest("GET", "namespaces", name, "region", "superseded"))
        .path("superseded")
        .asBoolean();
  }
}
