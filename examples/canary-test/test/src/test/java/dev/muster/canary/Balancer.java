package dev.muster.canary;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sends calls at a fixed rate to the pods that passed their last readiness probe, without retries.
 * Thread-safe.
 */
final class Balancer implements AutoCloseable {
  private static final int CALLS_PER_SECOND = 5;

  private final List<Pod> pods;
  private final ScheduledExecutorService timer;
  private final ExecutorService callers = Executors.newCachedThreadPool();
  private final Set<Pod> ready = new HashSet<>();
  private final Set<Pod> excluded = new HashSet<>();

  private int calls;
  private int failures;
  private int mostUnready;

  /** What has happened since the reset. A call also fails if no pod is ready. */
  record Counts(int calls, int failures, int mostUnready) {}

  Balancer(List<Pod> pods) {
    this.pods = pods;
    this.timer = Executors.newScheduledThreadPool(pods.size() + 1);
  }

  void start(String probePath) {
    for (Pod pod : pods) {
      var _ =
          timer.scheduleWithFixedDelay(
              () -> onProbe(pod, pod.send("GET", probePath).status() == 200),
              0,
              1,
              TimeUnit.SECONDS);
    }
    var _ =
        timer.scheduleAtFixedRate(
            () -> callers.execute(this::call), 0, 1_000 / CALLS_PER_SECOND, TimeUnit.MILLISECONDS);
  }

  private synchronized void onProbe(Pod pod, boolean passed) {
    if (passed && !excluded.contains(pod)) {
      ready.add(pod);
    } else {
      ready.remove(pod);
    }
    mostUnready = Math.max(mostUnready, pods.size() - ready.size());
  }

  private void call() {
    if (next().filter(pod -> pod.send("GET", "/work").status() == 200).isEmpty()) {
      synchronized (this) {
        failures++;
      }
    }
  }

  private synchronized Optional<Pod> next() {
    calls++;
    return ready.stream().skip(calls % Math.max(1, ready.size())).findFirst();
  }

  /**
   * Keeps a pod out of traffic from its next probe on, as Kubernetes does with one that it deletes.
   */
  synchronized void exclude(Pod pod) {
    excluded.add(pod);
  }

  synchronized void include(Pod pod) {
    excluded.remove(pod);
  }

  synchronized List<Pod> unready() {
    return pods.stream().filter(pod -> !ready.contains(pod)).toList();
  }

  synchronized boolean allReady() {
    return ready.size() == pods.size();
  }

  synchronized Counts counts() {
    return new Counts(calls, failures, mostUnready);
  }

  synchronized void reset() {
    calls = 0;
    failures = 0;
    mostUnready = 0;
  }

  @Override
  public void close() {
    timer.shutdownNow();
    callers.shutdownNow();
  }
}
