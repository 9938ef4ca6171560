package dev.muster.cli.run;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.CliException;
import dev.muster.cli.process.ChildProcess;
import java.time.Duration;
import java.util.Map;

/** Asks Muster for the permit to restart a program. See docs/reference/restarts.md. */
final class RunConsent {
  /** The pause after a refusal for a missing permission or namespace. */
  private static final Duration REFUSED_PAUSE = Duration.ofMinutes(1);

  private final RunClient client;
  private final RunWatch watch;
  private final RunHealth health;
  private final RunInstance instance;
  private final ConsentPace pace = new ConsentPace();
  private Map<String, Object> sent = Map.of();
  private boolean wasRefused;
  private volatile boolean isCommitted;

  RunConsent(RunClient client, RunWatch watch, RunHealth health, RunInstance instance) {
    this.client = client;
    this.watch = watch;
    this.health = health;
    this.instance = instance;
  }

  void start() {
    if (client.options.restarts) {
      client.repeat("take part in restarts", this::poll);
    }
  }

  /** Returns whether the instance is drained, and Muster has committed the restart. */
  boolean isCommitted() {
    return isCommitted;
  }

  private void poll() throws InterruptedException {
    if (isCommitted) {
      return;
    }
    instance.undrain();
    if (wasRefused) {
      wasRefused = false;
      Thread.sleep(REFUSED_PAUSE.toMillis());
    }
    if (!body(false).equals(sent) || pace.isDue(System.nanoTime(), watch.settledNanos())) {
      isCommitted =
          ask(false) && canStart() && instance.drain(() -> ask(false)) && canStart() && ask(true);
    }
  }

  /** A program is not stopped for a successor that cannot even be launched. */
  private boolean canStart() {
    return watch.latest().problem() == null
        && client.attempt(
            "restart", () -> ChildProcess.requireExecutable(client.options.command.get(0)));
  }

  private boolean ask(boolean isExiting) {
    sent = body(isExiting);
    long sentNanos = System.nanoTime();
    try {
      JsonNode decision =
          client.api.json(
              client.request("PUT", "restarts", client.options.app, "consent").json(sent));
      pace.onAnswered(sentNanos, decision.path("quiet").asBoolean());
      return decision.path("restart").asBoolean();
    } catch (CliException e) {
      sent = Map.of();
      wasRefused = e.hasStatus(403) || e.hasStatus(404);
      throw e;
    }
  }

  private Map<String, Object> body(boolean isExiting) {
    return Map.of(
        "run",
        client.run,
        "single",
        client.options.restartsSingle,
        "ready",
        health.failure() == null,
        "startedWithCanary",
        watch.running.response().isCanary(),
        "losesKeys",
        watch.losesKeys(),
        "exiting",
        isExiting);
  }
}
