package dev.muster.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import dev.muster.cli.api.ConnectionOptions;
import dev.muster.error.SuggestedCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and changes one bridge through the REST API, and formats its status for the terminal. */
final class BridgeClient {
  private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(10);

  /** Eureka's cache can list a removed copy for 35 seconds. */
  private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(60);

  private static final long POLL_MILLIS = 200;
  private static final List<String> SPEC_FIELDS =
      List.of(
          "type",
          "url",
          "direction",
          "services",
          "retainSeconds",
          "datacenter",
          "remoteNamespace",
          "group",
          "config",
          "caCertificate",
          "labelSelector",
          "configMaps",
          "secrets",
          "applications");

  private final ApiClient api;
  private final String namespace;
  private final String name;

  BridgeClient(ConnectionOptions connection, String name) throws IOException {
    this(connection.open(), connection.namespace(), name);
  }

  private BridgeClient(ApiClient api, String namespace, String name) {
    this.api = api;
    this.namespace = namespace;
    this.name = name;
  }

  /** Returns a client for another bridge in the same cluster. */
  BridgeClient other(String otherNamespace, String otherName) {
    return new BridgeClient(api, otherNamespace, otherName);
  }

  String namespace() {
    return namespace;
  }

  /** Returns what a promotion would lack. */
  JsonNode failoverCheck() {
    return api.json(request("GET").appendPath("failover"));
  }

  JsonNode get() {
    return api.json(request("GET"));
  }

  /** Returns the bridge, or null if it or its namespace does not exist. */
  @Nullable JsonNode find() {
    try {
      return get();
    } catch (CliException failure) {
      if (failure.hasCode("unknown-bridge") || failure.hasCode("unknown-namespace")) {
        return null;
      }
      throw failure;
    }
  }

  /** Returns a bridge's settings, as the body of a PUT that would leave the bridge unchanged. */
  static ObjectNode spec(JsonNode bridge) {
    return bridge.<ObjectNode>deepCopy().retain(SPEC_FIELDS);
  }

  JsonNode put(JsonNode spec) {
    return api.json(request("PUT").json(spec));
  }

  JsonNode preview(JsonNode spec, boolean force) {
    return api.json(
        request("POST")
            .appendPath("preview")
            .param("force", force)
            .json(spec)
            .timeout(SYNC_TIMEOUT));
  }

  JsonNode delete(boolean force) {
    return api.json(request("DELETE").param("force", force));
  }

  /**
   * Waits at most {@link #DELETION_TIMEOUT} for a deleted bridge, and returns whether it is gone.
   */
  boolean awaitDeletion() {
    long startNanos = System.nanoTime();
    while (find() != null) {
      if (System.nanoTime() - startNanos > DELETION_TIMEOUT.toNanos()) {
        return false;
      }
      pause();
    }
    return true;
  }

  /** Triggers a sync of the configuration, waits for its result, and returns the bridge. */
  JsonNode sync(boolean force) {
    api.json(request("POST").appendPath("sync").param("force", force));
    return awaitResult();
  }

  /**
   * Triggers syncs, and waits at most {@link #FAILOVER_TIMEOUT} for their results. Requests to a
   * dead region can take much longer to fail.
   */
  static void syncBriefly(List<BridgeClient> clients) {
    clients.forEach(client -> client.api.json(client.request("POST").appendPath("sync")));
    long startNanos = System.nanoTime();
    for (BridgeClient client : clients) {
      while (configState(client.get()).equals("syncing")
          && System.nanoTime() - startNanos < FAILOVER_TIMEOUT.toNanos()) {
        pause();
      }
    }
  }

  /**
   * Polls until the leader has a result for the bridge's current settings and latest trigger, and
   * returns the bridge. Keeps polling after transient errors, and fails after {@link
   * #SYNC_TIMEOUT}.
   */
  JsonNode awaitResult() {
    long startNanos = System.nanoTime();
    String last = "";
    while (System.nanoTime() - startNanos < SYNC_TIMEOUT.toNanos()) {
      try {
        JsonNode bridge = get();
        if (!state(bridge).equals("starting") && !configState(bridge).equals("syncing")) {
          return bridge;
        }
        last = describe(bridge);
      } catch (CliException failure) {
        if (!failure.isTransient()) {
          throw failure;
        }
        last = String.valueOf(failure.getMessage());
      }
      pause();
    }
    throw new CliException(
        "Bridge %s has no result after %d s. The sync goes on: see %s.\n%s"
            .formatted(
                name,
                SYNC_TIMEOUT.toSeconds(),
                SuggestedCommand.in(namespace, "bridge status " + name),
                last));
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CliException("Interrupted.");
    }
  }

  static boolean isRegion(JsonNode bridge) {
    return bridge.path("type").asText().equals("muster");
  }

  /** Returns the lag of a bridge that follows a region, or null if it is unknown. */
  static @Nullable Long lagMillis(JsonNode bridge) {
    JsonNode status = bridge.path("status");
    return status.hasNonNull("lagMillis") ? status.path("lagMillis").asLong() : null;
  }

  /** Says what a failover would lose. The lag is rounded up, so that the sentence stays true. */
  static String describeLag(@Nullable Long millis) {
    return millis == null
        ? "Lag: unknown. This region has never had all of the other's changes, so any may be missing."
        : "Lag: %1$d s. Changes that the other region acknowledged in the last %1$d s may be missing here."
            .formatted((millis + 999) / 1_000);
  }

  static String state(JsonNode bridge) {
    return bridge.at("/status/state").asText();
  }

  /**
   * Returns the state of the followed configuration, or an empty string if the bridge follows none.
   */
  static String configState(JsonNode bridge) {
    return bridge.at("/status/config/state").asText("");
  }

  /** Returns whether every selected instance and key has been copied. */
  static boolean isSynced(JsonNode bridge) {
    return state(bridge).equals("synced")
        && bridge.at("/status/problemsTotal").asInt() == 0
        && List.of("", "synced").contains(configState(bridge))
        && bridge.at("/status/oldPrimary/differenceCount").asInt() == 0
        && !List.of("writable", "unreachable")
            .contains(bridge.at("/status/oldPrimary/state").asText());
  }

  String describe(JsonNode bridge) {
    JsonNode status = bridge.path("status");
    List<String> lines = new ArrayList<>();
    lines.add(
        "Bridge %s to %s at %s"
            .formatted(
                bridge.path("name").asText(),
                bridge.path("type").asText(),
                bridge.path("url").asText()));
    lines.add(
        (switch (bridge.path("type").asText()) {
              case "muster" ->
                  "Instances: %s. Copies in this region: %d. Copies in the other region: %d.";
              case "kubernetes" ->
                  "Instances: %s. Copies in Muster: %d. Filled ConfigMaps and Secrets: %d.";
              default -> "Instances: %s. Copies in Muster: %d. Copies on the old server: %d.";
            })
            .formatted(
                state(bridge), status.path("imported").asInt(), status.path("exported").asInt()));
    addError(lines, status);
    addProblems(lines, status);
    addOmittedCount(lines, status.path("problemsTotal").asInt() - status.path("problems").size());
    if (status.hasNonNull("config")) {
      lines.add(describeConfig(status.path("config")));
      if (isRegion(bridge)) {
        lines.add(describeLag(lagMillis(bridge)));
      }
    } else if (status.hasNonNull("oldPrimary")) {
      addOldPrimary(lines, status.path("oldPrimary"));
    } else if (!List.of("eureka", "kubernetes").contains(bridge.path("type").asText())) {
      lines.add("Configuration: not followed.");
    }
    return String.join("\n", lines);
  }

  private static void addOldPrimary(List<String> lines, JsonNode primary) {
    lines.add(
        "Configuration: this region has become the primary. The old primary "
            + switch (primary.path("state").asText()) {
              case "superseded" -> "refuses changes.";
              case "following" -> "is a standby.";
              case "resumed" -> "accepts changes, because an operator has resumed them.";
              case "writable" -> "still accepts changes, because it cannot be told. Freeze it.";
              default -> "cannot be read.";
            });
    primary
        .path("differences")
        .forEach(item -> lines.add("  " + item.asText() + ": Changed there, and differs here."));
    addOmittedCount(
        lines, primary.path("differenceCount").asInt() - primary.path("differences").size());
  }

  String describeConfig(JsonNode status) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Configuration: %s. Keys: %d. Pending changes: %d. Problems: %d.%s"
            .formatted(
                status.path("state").asText(),
                status.path("keys").asInt(),
                status.path("pending").asInt(),
                status.path("problemCount").asInt(),
                status.path("locks").asInt() == 0
                    ? ""
                    : " Keys of locks, which are not followed: " + status.path("locks") + "."));
    addError(lines, status);
    if (status.hasNonNull("request")) {
      lines.add(
          "  See "
              + SuggestedCommand.in(namespace, "request show " + status.path("request"))
              + ".");
    }
    for (JsonNode problem : status.path("problems")) {
      lines.add("  " + problem.path("item").asText() + ": " + problem.path("reason").asText());
    }
    addOmittedCount(lines, status.path("problemCount").asInt() - status.path("problems").size());
    return String.join("\n", lines);
  }

  /** Adds a line for each of the instance problems in a status or a preview. */
  static void addProblems(List<String> lines, JsonNode status) {
    for (JsonNode problem : status.path("problems")) {
      lines.add(
          "  %s/%s: %s"
              .formatted(
                  problem.path("service").asText(),
                  problem.path("id").asText(),
                  problem.path("detail").asText()));
    }
  }

  /** Ends a shortened list with the number of entries that it omits, if there are any. */
  static void addOmittedCount(List<String> lines, int count) {
    if (count > 0) {
      lines.add("  and " + count + " more");
    }
  }

  private static void addError(List<String> lines, JsonNode status) {
    if (!status.path("error").asText("").isEmpty()) {
      lines.add("  " + status.path("error").asText());
    }
  }

  private ApiRequest request(String method) {
    return new ApiRequest(method, "namespaces", namespace, "bridges", name);
  }
}
