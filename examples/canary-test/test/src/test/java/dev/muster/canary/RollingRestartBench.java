package dev.muster.canary;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.canary.Application.Kind;
import dev.muster.canary.Ledgers.Values;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Measures the time and the failed calls of a good and of a bad change, with Muster's restarts and
 * with a rolling restart that waits only for readiness.
 */
class RollingRestartBench {
  private static final int PROCESSES = 3;

  /**
   * The time in which the calls after a bad change are counted. A plain restart never ends their
   * failures.
   */
  private static final Duration WINDOW = Duration.ofMinutes(3);

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void compare() throws Exception {
    try (var servers = new Servers()) {
      var cluster = new SecureCluster(servers);
      cluster.start();
      try (var judged =
              new Ledgers(servers, cluster, Kind.QUARKUS, PROCESSES, List.of(Ledgers.OPT_IN));
          var plain = new Ledgers(servers, cluster, Kind.QUARKUS, PROCESSES, List.of())) {
        List.of(judged, plain).parallelStream().forEach(Ledgers::deploy);
        var other = CompletableFuture.runAsync(() -> measurePlain(plain));
        measureMuster(judged);
        other.join();
      }
    }
  }

  private static void measureMuster(Ledgers ledgers) {
    Values good = ledgers.inUse().withLargerPool();
    measure(
        ledgers,
        "Muster, good change",
        Duration.ZERO,
        () -> {
          ledgers.rollOut(good);
          ledgers.awaitAllServe(good);
        });
    ledgers.awaitQuiet(); // With the next wait, this covers the last successor's settling time.
    measure(
        ledgers,
        "Muster, bad change",
        WINDOW,
        () -> {
          ledgers.rollOut(good.withMissingTable());
          ledgers.awaitHalt();
          ledgers.awaitAllServe(good);
        });
  }

  private static void measurePlain(Ledgers ledgers) {
    Values good = ledgers.inUse().withLargerPool();
    measure(
        ledgers,
        "Rolling restart, good change",
        Duration.ZERO,
        () -> {
          restartInTurn(ledgers, good);
          ledgers.awaitAllServe(good);
        });
    measure(
        ledgers,
        "Rolling restart, bad change",
        WINDOW,
        () -> restartInTurn(ledgers, good.withMissingTable()));
  }

  /** Gives each process the same delay as Muster does, like a preStop hook. */
  private static void restartInTurn(Ledgers ledgers, Values values) {
    ledgers.write(values);
    for (Pod pod : ledgers.pods) {
      ledgers.balancer.exclude(pod);
      CompletableFuture.runAsync(
              pod::terminate,
              CompletableFuture.delayedExecutor(Ledgers.DELAY.toMillis(), TimeUnit.MILLISECONDS))
          .join();
      ledgers.balancer.include(pod);
      Servers.until("the successor is ready", ledgers.balancer::allReady);
    }
  }

  private static void measure(Ledgers ledgers, String what, Duration window, Runnable change) {
    ledgers.awaitQuiet();
    long startNanos = System.nanoTime();
    change.run();
    Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
    List<List<Integer>> exits = ledgers.exits();
    ledgers.holds(window.minus(time), () -> assertEquals(exits, ledgers.exits()));
    Balancer.Counts counts = ledgers.balancer.counts();
    ledgers.log(
        "RESULT %s: %d s, exits %s, %d of %d calls failed, %d processes work"
            .formatted(
                what,
                time.toSeconds(),
                exits,
                counts.failures(),
                counts.calls(),
                ledgers.serving(ledgers.inUse())));
  }
}
