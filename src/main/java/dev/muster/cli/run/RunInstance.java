package dev.muster.cli.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers a program once it is healthy, reports its health with each heartbeat, and drains it.
 */
final class RunInstance {
  private static final long HEARTBEAT_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int DRAIN_POLL_SECONDS = 2;

  /** The time for calls to arrive whose caller chose this instance just before the drain. */
  private static final long IN_FLIGHT_MILLIS = 500;

  private final RunClient client;
  private final RunHealth health;
  private boolean isRegistered;
  private long renewedNanos;
  private @Nullable String reportedFailure;

  /** Whether a registration was sent, even one without a response. */
  private volatile boolean mayExist;

  private volatile boolean isLeaving;
  private volatile boolean mayBeDraining;

  RunInstance(RunClient client, RunHealth health) {
    this.client = client;
    this.health = health;
  }

  void start() {
    Integer port = client.options.port;
    if (port != null) {
      client.repeat("register", () -> renew(port));
    }
  }

  private void renew(int port) throws IOException {
    String failure = health.failure();
    if (!isRegistered) {
      if (failure != null || isLeaving) {
        return;
      }
      mayExist = true;
      client.api.json(request("PUT").json(registration(port)));
      client.note("Registered " + client.instanceId + " at " + health.authority() + ".");
      isRegistered = true;
    } else if (System.nanoTime() - renewedNanos < HEARTBEAT_NANOS
        && Objects.equals(failure, reportedFailure)) {
      return;
    }
    try {
      client.api.json(
          request("PUT", "lease")
              .json(
                  failure == null
                      ? Map.of("status", "pass")
                      : Map.of("status", "fail", "output", failure)));
      renewedNanos = System.nanoTime();
      reportedFailure = failure;
    } catch (CliException e) {
      isRegistered = !e.hasStatus(404);
      throw e;
    }
  }

  /** The server takes a null field for an absent one. */
  private JsonNode registration(int port) throws IOException {
    RunOptions options = client.options;
    ObjectNode body =
        ApiClient.JSON
            .createObjectNode()
            .put("address", health.address())
            .put("port", port)
            .put("zone", options.zone)
            .put("version", options.version)
            .put("weight", options.weight);
    options.tags.forEach(body.putArray("tags")::add);
    return body;
  }

  /**
   * Takes the instance out of traffic, and waits for its callers until the drain timeout.
   *
   * @param isWanted is asked every few seconds
   * @return false if the drain is no longer wanted
   */
  boolean drain(BooleanSupplier isWanted) throws InterruptedException {
    if (!mayExist) {
      return true;
    }
    mayBeDraining = true;
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(client.options.drainSeconds);
    while (!isDrained()) {
      if (System.nanoTime() - deadline >= 0) {
        client.note("Not all callers have confirmed the drain in time.");
        return true;
      } else if (!isWanted.getAsBoolean()) {
        return false;
      }
    }
    Thread.sleep(IN_FLIGHT_MILLIS);
    return true;
  }

  private boolean isDrained() {
    int seconds = Math.min(DRAIN_POLL_SECONDS, client.options.drainSeconds);
    return sendIfPresent(
            request("PUT", "drain")
                .waiting(seconds)
                .timeout(RunClient.TIMEOUT.plusSeconds(seconds)))
        .path("drained")
        .asBoolean(true);
  }

  /** Cancels a drain for a restart, but not an operator's or that of a shutdown. */
  void undrain() {
    if (mayBeDraining && !isLeaving) {
      sendIfPresent(request("DELETE", "drain"));
      mayBeDraining = false;
    }
  }

  /** Drains the instance for good, unless the program exits first. */
  void leave(BooleanSupplier isRunning) {
    isLeaving = true;
    client.attempt("drain", () -> drain(isRunning));
  }

  void deregister() {
    if (mayExist) {
      client.attempt("deregister", () -> sendIfPresent(request("DELETE")));
    }
  }

  private JsonNode sendIfPresent(ApiRequest request) {
    try {
      return client.api.json(request);
    } catch (CliException e) {
      if (!e.hasStatus(404)) {
        throw e;
      }
      return ApiClient.JSON.missingNode();
    }
  }

  private ApiRequest request(String method, String... segments) {
    return client
        .request(method, "services", client.options.app, "instances", client.instanceId)
        .appendPath(segments);
  }
}
