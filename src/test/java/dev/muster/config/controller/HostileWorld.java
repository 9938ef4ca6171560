package dev.muster.config.controller;

import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.controller.Pod.Effect;
import dev.muster.config.controller.Pod.Style;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutSteps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Runs 30 applications in a {@link Fleet} as an orchestrator would, and lets them fail for reasons
 * that have nothing to do with their configuration. {@link #injectFaults} has the rates.
 */
final class HostileWorld {
  static final long SECOND = 1_000;
  static final long MINUTE = 60 * SECOND;
  private static final long DAY = 1_440 * MINUTE;
  private static final List<Integer> SIZES =
      List.of(
          1, 1, 1, 1, 2, 2, 2, 2, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 4, 5, 5, 6, 6, 8, 10, 12, 20,
          50);
  private static final List<Style> STYLES =
      List.of(Style.OWN, Style.READS_ONCE, Style.WATCHER, Style.JOB, Style.OWN);

  final List<Deployment> deployments = new ArrayList<>();
  private final Fleet fleet;
  private final Random random;
  private final NavigableMap<Long, List<Runnable>> agenda = new TreeMap<>();
  private final Set<Pod> restarting = new HashSet<>();

  /** One application, with the processes that should run. */
  static final class Deployment {
    final String name;
    final Style style;
    final int size;
    final List<Pod> pods = new ArrayList<>();
    boolean isDependencyDown;

    /** The latest period in which all of its requests failed. */
    long errorsFromMillis;

    long errorsUntilMillis;

    Deployment(String name, Style style, int size) {
      this.name = name;
      this.style = style;
      this.size = size;
    }
  }

  HostileWorld(Fleet fleet, Random random) {
    this.fleet = fleet;
    this.random = random;
    int offset = random.nextInt(STYLES.size());
    for (int i = 0; i < SIZES.size(); i++) {
      var deployment =
          new Deployment("app" + i, STYLES.get((i + offset) % STYLES.size()), SIZES.get(i));
      deployment.pods.addAll(fleet.deploy(deployment.name, deployment.style, deployment.size));
      deployments.add(deployment);
    }
    fleet.prometheus =
        (namespace, url, query) -> CompletableFuture.completedFuture(errorRate(query));
  }

  /** Returns the check whose query {@link #errorRate} understands. */
  static MetricCheck metric() {
    return MetricCheck.parse(
        "http://prometheus", "\"{{application}}\"{{window}}\"{{instances}}\"", 0.01);
  }

  private OptionalDouble errorRate(String query) {
    String[] fields = query.replace("\\", "").split("\"", -1);
    Deployment deployment = deployments.get(Integer.parseInt(fields[1].substring("app".length())));
    if (deployment.style == Style.JOB) {
      return OptionalDouble.empty(); // A worker serves no requests.
    }
    long window = RolloutSteps.parseDuration(fields[2]);
    long failing =
        Math.min(fleet.now(), deployment.errorsUntilMillis)
            - Math.max(fleet.now() - window, deployment.errorsFromMillis);
    double background = (double) Math.max(0, failing) / window + random.nextDouble(0.005);
    return deployment.pods.stream()
        .filter(pod -> fields[3].contains(pod.address + ":"))
        .mapToDouble(pod -> pod.effects.contains(Effect.ERRORS) ? 1 : background)
        .average();
  }

  /** Lets 5 s pass, or 30 s if nothing is happening that needs a closer look. */
  void tick(boolean isBusy) {
    boolean isCalm = !isBusy && agenda.headMap(fleet.now() + 30 * SECOND).isEmpty();
    long millis = (isCalm ? 30 : 5) * SECOND;
    fleet.tick(millis);
    while (!agenda.isEmpty() && agenda.firstKey() <= fleet.now()) {
      agenda.pollFirstEntry().getValue().forEach(Runnable::run);
    }
    Set<Pod> running = new HashSet<>(fleet.pods);
    for (Deployment deployment : deployments) {
      supervise(deployment, running);
      injectFaults(deployment, millis);
    }
    if (happens(millis, DAY / 4)) {
      fleet.runWithoutQuorum(5 * SECOND);
      fleet.electLeader();
    }
  }

  private void injectFaults(Deployment deployment, long millis) {
    Pod pod = deployment.pods.get(random.nextInt(deployment.pods.size()));
    long processMillis = millis * deployment.pods.size();
    if (happens(processMillis, 2 * DAY) && fleet.pods.remove(pod)) {
      after(10 * SECOND, () -> fleet.expireLease(pod));
    }
    if (happens(processMillis, 2 * DAY)) {
      setUnready(pod, true);
      after(between(5 * SECOND, 2 * MINUTE), () -> setUnready(pod, deployment.isDependencyDown));
    }
    if (happens(processMillis, 7 * DAY)) {
      fleet.expireLease(pod); // Its heartbeats are lost, but it runs.
      after(between(5 * SECOND, MINUTE), () -> setUnready(pod, deployment.isDependencyDown));
    }
    if (happens(millis, 7 * DAY)) {
      long duration = between(10 * SECOND, 15 * MINUTE);
      failRequests(deployment, duration);
      setDependencyDown(deployment, true);
      after(duration, () -> setDependencyDown(deployment, false));
    }
    if (happens(millis, DAY) && !deployment.isDependencyDown) {
      failRequests(deployment, between(5 * SECOND, MINUTE));
    }
    if (happens(millis, DAY)) {
      replaceInBatches(deployment, List.copyOf(deployment.pods));
    }
    if (happens(millis, 14 * DAY)) {
      startBadBuild(
          deployment, fleet.create(deployment.name, deployment.style), 1 + random.nextInt(10));
    }
    if (deployment.size > 3 && happens(millis, DAY / 4)) {
      autoscale(deployment);
    }
  }

  /** Ends the processes whose liveness probe fails, and restarts those that have ended. */
  private void supervise(Deployment deployment, Set<Pod> running) {
    for (Pod pod : deployment.pods) {
      if (!running.contains(pod) && restarting.add(pod)) {
        after(
            between(10 * SECOND, MINUTE),
            () -> {
              restarting.remove(pod);
              replace(deployment, pod, successor(pod));
            });
      } else if (pod.effects.contains(Effect.EXITS)
          && fleet.now() - pod.affectedMillis >= 65 * SECOND) {
        fleet.stop(pod);
      }
    }
  }

  /** Muster's own clients get a new name with each start. The others are named after their host. */
  private Pod successor(Pod pod) {
    return pod.style.kind == Kind.OWN ? fleet.create(pod.application, pod.style) : pod;
  }

  /** Replaces a process with one on another host. */
  void replace(Deployment deployment, Pod pod) {
    replace(deployment, pod, fleet.create(deployment.name, deployment.style));
  }

  private void replace(Deployment deployment, Pod pod, Pod next) {
    fleet.stop(pod);
    if (deployment.pods.remove(pod)) {
      start(deployment, next);
    }
  }

  private void start(Deployment deployment, Pod pod) {
    pod.isUnready = deployment.isDependencyDown;
    deployment.pods.add(fleet.start(pod));
  }

  private void replaceInBatches(Deployment deployment, List<Pod> old) {
    for (int i = 0; i < old.size(); i++) {
      Pod pod = old.get(i);
      after(20 * SECOND * (4 * i / old.size()), () -> replace(deployment, pod));
    }
  }

  /**
   * The old processes keep running while a new one fails to start, until the build is withdrawn.
   */
  private void startBadBuild(Deployment deployment, Pod pod, int attempts) {
    pod.isBadBuild = true;
    fleet.start(pod);
    if (attempts > 1) {
      after(MINUTE, () -> startBadBuild(deployment, successor(pod), attempts - 1));
    }
  }

  private void autoscale(Deployment deployment) {
    boolean grows = deployment.pods.size() < deployment.size;
    for (int i = 0; i < deployment.size / 4; i++) {
      if (grows) {
        start(deployment, fleet.create(deployment.name, deployment.style));
      } else {
        fleet.stop(deployment.pods.remove(random.nextInt(deployment.pods.size())));
      }
    }
  }

  private void setDependencyDown(Deployment deployment, boolean isDown) {
    deployment.isDependencyDown = isDown;
    deployment.pods.forEach(pod -> setUnready(pod, isDown));
  }

  private void setUnready(Pod pod, boolean isUnready) {
    if (fleet.pods.contains(pod)) {
      fleet.setUnready(pod, isUnready);
    }
  }

  private void failRequests(Deployment deployment, long millis) {
    deployment.errorsFromMillis = fleet.now();
    deployment.errorsUntilMillis = fleet.now() + millis;
  }

  void after(long millis, Runnable action) {
    agenda.computeIfAbsent(fleet.now() + millis, first -> new ArrayList<>()).add(action);
  }

  private boolean happens(long millis, long meanIntervalMillis) {
    return random.nextLong(meanIntervalMillis) < millis;
  }

  /** Returns a duration whose logarithm is uniform, so that short ones are more common. */
  private long between(long min, long max) {
    return (long) (min * Math.pow((double) max / min, random.nextDouble()));
  }
}
