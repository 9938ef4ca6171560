package dev.muster.cli.run;

import dev.muster.client.Instance;
import dev.muster.client.internal.framework.ManagedInstance;
import dev.muster.discovery.DiscoveryLimits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Registers a program that has a port once it is healthy, reports its health, and drains it. */
final class RunInstance {
  private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(1);

  private final RunClient client;
  private final RunHealth health;
  private final ManagedInstance managed;
  private final Duration drainTimeout;

  RunInstance(RunClient client, RunHealth health) {
    this.client = client;
    this.health = health;
    RunOptions options = client.options;
    drainTimeout = Duration.ofSeconds(options.drainSeconds);
    managed =
        new ManagedInstance(
            client.agent.client(),
            options.app,
            () -> describe(options, client.instanceId, health.address()),
            client::note,
            client::note);
  }

  private static Instance describe(RunOptions options, String id, String address) {
    return Instance.of(id, address, Objects.requireNonNull(options.port))
        .withZone(Objects.toString(options.zone, ""))
        .withVersion(Objects.toString(options.version, ""))
        .withWeight(Objects.requireNonNullElse(options.weight, DiscoveryLimits.WEIGHT_DEFAULT))
        .withTags(options.tags.stream().distinct().toArray(String[]::new));
  }

  void start() {
    if (client.options.port != null) {
      client.repeat("register", this::update);
    }
  }

  private void update() throws InterruptedException {
    String failure = health.failure();
    if (failure == null || managed.state().isPresent()) {
      managed.update(Optional.ofNullable(failure));
      Thread.sleep(UPDATE_INTERVAL);
    }
  }

  /** Drains the instance for a restart. */
  void withdraw() {
    managed.withdraw(drainTimeout);
  }

  void restore() {
    managed.restore();
  }

  /** Deregisters the instance. Drains it first if the program still serves. */
  void stop(boolean isServing) {
    managed.stop(isServing ? drainTimeout : Duration.ZERO);
  }
}
