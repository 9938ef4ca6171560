package dev.muster.callers;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** One fault in one service, under a caller's constant calls. */
record Trial(Stack stack, Fault fault, Program caller, List<Program> providers) {
  private static final long INTERVAL_MILLIS = 20;
  private static final long WARM_UP_MILLIS = 5_000;
  private static final int WARM_UP_CALLS = 500;
  private static final long MEASURED_MILLIS = 60_000;

  /** How long a new provider runs before an old one stops, like a pod's minReadySeconds. */
  private static final long READY_MILLIS = 5_000;

  enum Fault {
    KILL,
    FREEZE,
    KILL_TWO,
    ROLL,
    OUTAGE;

    String service() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private record Call(long startNanos, CompletableFuture<Long> failedNanos) {}

  static Trial prepare(Stack stack, Fault fault, Program caller) throws IOException {
    List<Program> providers = new ArrayList<>();
    for (int i = 0; i < (fault == Fault.KILL_TWO ? 3 : 2); i++) {
      providers.add(stack.startApplication(fault.service()));
    }
    return new Trial(stack, fault, caller, providers);
  }

  /** Waits until the caller has reached every provider, and the JVMs can keep up. */
  void warmUp() {
    Set<String> reached = new HashSet<>();
    await(stack.directory().toString())
        .atMost(Duration.ofMinutes(3))
        .until(() -> {
          var response = caller.post("/call/" + fault.service()).get();
          return response.statusCode() == 200
              && reached.add(response.body())
              && reached.size() == providers.size();
        });
    for (int i = 0; i < WARM_UP_CALLS; i++) {
      call().failedNanos.join();
    }
  }

  /** Injects the fault, and describes the calls that failed from then on. */
  String run() throws Exception {
    Queue<Call> calls = new ConcurrentLinkedQueue<>();
    var timer = Executors.newSingleThreadScheduledExecutor();
    var _ =
        timer.scheduleAtFixedRate(
            () -> calls.add(call()), 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    long faultNanos;
    try {
      Thread.sleep(WARM_UP_MILLIS);
      faultNanos = System.nanoTime();
      inject();
      Thread.sleep(
          Math.max(READY_MILLIS, MEASURED_MILLIS - (System.nanoTime() - faultNanos) / 1_000_000));
    } finally {
      timer.shutdown();
    }
    var failed =
        calls.stream()
            .filter(call -> call.failedNanos.join() >= faultNanos)
            .mapToDouble(call -> (call.startNanos - faultNanos) / 1e9)
            .summaryStatistics();
    return "%-9s %-8s %4d of %d calls failed"
            .formatted(
                fault.service(),
                stack.name(),
                failed.getCount(),
                calls.stream().filter(call -> call.startNanos >= faultNanos).count())
        + (failed.getCount() == 0
            ? ""
            : "; they began from %.2f to %.2f s after the fault"
                .formatted(failed.getMin(), failed.getMax()));
  }

  private Call call() {
    return new Call(
        System.nanoTime(),
        caller
            .post("/call/" + fault.service())
            .handle((response, failure) ->
                response != null && response.statusCode() == 200
                    ? Long.MIN_VALUE
                    : System.nanoTime()));
  }

  private void inject() throws Exception {
    switch (fault) {
      case KILL, KILL_TWO ->
          providers.stream().skip(1).forEach(provider -> provider.process().destroyForcibly());
      case FREEZE -> providers.get(1).freeze();
      case OUTAGE -> {
        stack.server().destroyForcibly();
        stack.server().onExit().get();
        providers.get(1).process().destroyForcibly();
      }
      case ROLL -> {
        for (Program old : providers) {
          stack.startApplication(fault.service());
          Thread.sleep(READY_MILLIS);
          old.process().destroy();
          old.process().onExit().get(1, TimeUnit.MINUTES);
        }
      }
    }
  }
}
