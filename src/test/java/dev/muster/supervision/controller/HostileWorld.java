package dev.muster.supervision.controller;

import static java.util.Comparator.comparingInt;

import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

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

  /** Without them, only a plan with {@code untried=publish} can pass. */
  boolean workersHaveMetrics;

  /**
   * Whether processes start slowly, are restarted with a growing backoff, and report their loggers
   * and outgoing calls. That takes too long for a simulation of whole days.
   */
  boolean isDetailed;

  /** Whether the processes with Muster's own clients let it restart them. */
  private boolean optsIn;

  private final Fleet fleet;
  private final RandomStreams random;
  private final NavigableMap<Long, List<Runnable>> agenda = new TreeMap<>();
  private final Set<Pod> restarting = new HashSet<>();

  /** The processes that run, but whose heartbeats are lost. */
  private final Set<Pod> unheard = new HashSet<>();

  private long prometheusDownUntilMillis;

  /** One application, with the processes that should run. */
  static final class Deployment {
    final String name;
    final Style style;
    final int size;
    final List<Pod> pods = new ArrayList<>();
    private final RandomStreams random;

    /** The number of its next process, so that no name depends on another application. */
    private int nextNumber;

    /** The mean load of its processes, and the share of it that always fails. */
    double requestsPerSecond;

    double errorShare;
    long dependencyDownUntilMillis;
    long scannedUntilMillis;

    /** The periods in which all of its requests failed: their ends, by their starts. */
    final NavigableMap<Long, Long> errorPeriods = new TreeMap<>();

    /** Whether it has an outage that no change has caused. */
    boolean isInTrouble;

    /** When it last had a random fault of any kind. */
    long faultMillis;

    /** Whether its second process has its own value for every key. */
    boolean hasOverride;

    Harm harm;
    Incident incident;
    NoisySources sources;

    Deployment(long seed, int index, Style style, int size) {
      this.name = "app" + index;
      this.style = style;
      this.size = size;
      this.random = new RandomStreams(seed, name);
      this.nextNumber = (index + 1) * 100_000;
    }

    /** Returns a process with a new name that has not started. */
    private Pod create() {
      return new Pod(name, "prod", style, nextNumber++, Map.of());
    }

    @Override
    public String toString() {
      return "%s (%d %s, %.1f/s)".formatted(name, size, style, requestsPerSecond);
    }
  }

  /** A failure of all processes, which lasts until they are cured. */
  record Incident(Effect effect, Predicate<Pod> isCured) {}

  HostileWorld(Fleet fleet, long seed) {
    this.fleet = fleet;
    this.random = new RandomStreams(seed, "world");
    int offset = random.of("styles").nextInt(STYLES.size());
    for (int i = 0; i < SIZES.size(); i++) {
      var deployment =
          new Deployment(seed, i, STYLES.get((i + offset) % STYLES.size()), SIZES.get(i));
      deployment.pods.addAll(fleet.deploy(deployment.name, deployment.style, deployment.size));
      deployment.pods.forEach(pod -> pod.slot = deployment.pods.indexOf(pod));
      deployment.requestsPerSecond = deployment.random.between("load", 100, 100_000) / 1e3;
      deployment.errorShare = deployment.random.between("load", 5, 300) / 1e4;
      deployment.sources = new NoisySources(deployment, deployment.random);
      deployments.add(deployment);
    }
    fleet.prometheus =
        (namespace, check, query) ->
            fleet.now() < prometheusDownUntilMillis
                ? CompletableFuture.failedFuture(new IOException("connection refused"))
                : CompletableFuture.completedFuture(errorRate(query));
    startEpisode();
  }

  /** Makes the coming faults independent of how long the simulation has taken so far. */
  void startEpisode() {
    random.startEpisode(fleet.now());
    for (Deployment deployment : deployments) {
      deployment.random.startEpisode(fleet.now());
      long seed = deployment.random.of("requests").nextLong();
      deployment.pods.stream().filter(pod -> pod.isUp).forEach(pod -> pod.meter.reseed(seed));
    }
  }

  /** Returns the check whose query {@link #errorRate} understands. */
  static MetricCheck metric() {
    return MetricCheck.parse(
        "http://prometheus", "\"{{application}}\"{{window}}\"{{instances}}\"", 0.01);
  }

  private OptionalDouble errorRate(String query) {
    String[] fields = query.replace("\\", "").split("\"", -1);
    Deployment deployment = deployments.get(Integer.parseInt(fields[1].substring("app".length())));
    if (deployment.style == Style.JOB && !workersHaveMetrics) {
      return OptionalDouble.empty(); // A worker serves no requests.
    }
    long window = RolloutSteps.parseDuration(fields[2]);
    long failing =
        deployment.errorPeriods.entrySet().stream()
            .mapToLong(each ->
                Math.min(fleet.now(), each.getValue())
                    - Math.max(fleet.now() - window, each.getKey()))
            .filter(overlap -> overlap > 0)
            .sum();
    double background = (double) failing / window + 0.003;
    return deployment.pods.stream()
        .filter(pod -> fields[3].contains(pod.address + ":"))
        .mapToDouble(pod -> Math.min(1, pod.extraErrorShare + background))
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
      injectFaults(deployment);
      if (isDetailed && deployment.style.kind == Kind.OWN) {
        deployment.sources.advance(fleet.now(), millis);
      }
    }
    running.clear();
    running.addAll(fleet.pods);
    for (Deployment deployment : deployments) {
      deployment.isInTrouble =
          deployment.errorPeriods.values().stream().anyMatch(end -> end > fleet.now());
      if (deployment.harm != null) {
        deployment.harm.advance(running, millis, fleet.now() >= prometheusDownUntilMillis);
      }
      deployment.pods.stream().filter(running::contains).forEach(pod -> update(deployment, pod));
    }
    if (random.happens("outage", 7 * DAY, fleet.now())) {
      // A third of the applications share a dependency.
      startOutage(
          deployments.stream().filter(each -> random.of("outage").nextInt(3) == 0).toList(),
          true,
          random);
    }
    if (random.happens("prometheus", DAY, fleet.now())) {
      prometheusDownUntilMillis =
          fleet.now() + random.between("prometheus", 10 * SECOND, 10 * MINUTE);
    }
    if (random.happens("election", DAY / 4, fleet.now())) {
      fleet.runWithoutQuorum(5 * SECOND);
      fleet.electLeader();
    }
  }

  private void injectFaults(Deployment deployment) {
    RandomStreams own = deployment.random;
    if (strikes(deployment, "kill", 2 * DAY / deployment.size)) {
      kill(pick(deployment, "kill"));
    }
    if (strikes(deployment, "unready", 2 * DAY / deployment.size)) {
      pick(deployment, "unready").unreadyUntilMillis =
          watchUntil(own.between("unready", 5 * SECOND, 2 * MINUTE));
    }
    if (strikes(deployment, "unheard", 7 * DAY / deployment.size)) {
      loseHeartbeats(pick(deployment, "unheard"), own.between("unheard", 5 * SECOND, MINUTE));
    }
    if (strikes(deployment, "dependency", 7 * DAY)) {
      startOutage(List.of(deployment), true, own);
    }
    if (strikes(deployment, "errors", DAY)) {
      startOutage(List.of(deployment), false, own);
    }
    if (strikes(deployment, "scan", DAY)) {
      deployment.scannedUntilMillis = watchUntil(own.between("scan", 10 * SECOND, 5 * MINUTE));
    }
    if (strikes(deployment, "deployment", DAY)) {
      replaceInBatches(deployment, List.copyOf(deployment.pods));
    }
    if (strikes(deployment, "build", 14 * DAY)) {
      startBadBuild(deployment, deployment.create(), 1 + own.of("build").nextInt(10));
    }
    if (deployment.size > 3 && strikes(deployment, "scaling", DAY / 4)) {
      autoscale(deployment);
    }
  }

  private boolean strikes(Deployment deployment, String fault, long meanIntervalMillis) {
    boolean strikes = deployment.random.happens(fault, meanIntervalMillis, fleet.now());
    deployment.faultMillis =
        strikes || deployment.isInTrouble ? fleet.now() : deployment.faultMillis;
    return strikes;
  }

  /** Picks a fault's victim by its slot, which restarts do not change. */
  private static Pod pick(Deployment deployment, String fault) {
    List<Pod> pods = deployment.pods.stream().sorted(comparingInt(pod -> pod.slot)).toList();
    return pods.get((int) (pods.size() * deployment.random.of(fault).nextDouble()));
  }

  private void loseHeartbeats(Pod pod, long millis) {
    if (pod.isUp && fleet.pods.contains(pod) && unheard.add(pod)) {
      fleet.instances.expireLease(pod);
      after(
          millis,
          () -> {
            unheard.remove(pod);
            if (pod.isUp && fleet.pods.contains(pod)) {
              fleet.setUnready(pod, pod.isUnready);
            }
          });
    }
  }

  /**
   * Fails all requests, either briefly or because a dependency is down, which also fails the health
   * checks. Three outages in ten come back.
   */
  private void startOutage(
      List<Deployment> victims, boolean isDependencyDown, RandomStreams streams) {
    long duration =
        isDependencyDown
            ? streams.between("outage", 10 * SECOND, 15 * MINUTE)
            : streams.between("outage", 5 * SECOND, MINUTE);
    long endMillis = watchUntil(duration);
    for (Deployment victim : victims) {
      victim.errorPeriods.put(fleet.now(), endMillis);
      if (isDependencyDown) {
        victim.dependencyDownUntilMillis = endMillis;
      }
    }
    if (streams.of("outage").nextInt(10) < 3) {
      after(
          duration + streams.between("outage", 20 * SECOND, 5 * MINUTE),
          () -> startOutage(victims, isDependencyDown, streams));
    }
  }

  /** Returns the end of a fault, around which time passes in small steps. */
  private long watchUntil(long millis) {
    after(millis, () -> after(25 * SECOND, () -> {}));
    return fleet.now() + millis;
  }

  void kill(Pod pod) {
    if (fleet.pods.remove(pod) && pod.isUp) {
      after(10 * SECOND, () -> fleet.instances.expireLease(pod));
    }
  }

  /** Gives a running process the health and the requests that follow from all current faults. */
  private void update(Deployment deployment, Pod pod) {
    Harm harm = deployment.harm;
    Incident incident = deployment.incident;
    Predicate<Effect> isHarmed = effect -> harm != null && harm.causes(effect, pod);
    Effect uncured = incident == null || incident.isCured.test(pod) ? Effect.GOOD : incident.effect;
    if (fleet.now() < deployment.dependencyDownUntilMillis
        || uncured == Effect.WRONG_PASSWORD
        || isHarmed.test(Effect.WRONG_PASSWORD)) {
      pod.unreadyUntilMillis =
          Math.max(
              pod.unreadyUntilMillis,
              fleet.now() + deployment.random.between("recovery", SECOND, 30 * SECOND));
    }
    boolean wasUnready = pod.isUnready;
    pod.isUnready = fleet.now() < pod.unreadyUntilMillis;
    if (pod.isUnready != wasUnready && pod.isUp && !unheard.contains(pod)) {
      fleet.setUnready(pod, pod.isUnready);
    }
    boolean failsAll = uncured == Effect.ERRORS || pod.effects.contains(Effect.ERRORS);
    pod.extraErrorShare = isHarmed.test(Effect.ERRORS) ? harm.errorShare : failsAll ? 1 : 0;
    updateLoad(deployment, pod);
    if (isHarmed.test(Effect.KILLS)) {
      kill(pod);
    } else if (isHarmed.test(Effect.EXITS)) {
      fleet.stop(pod);
    }
  }

  /**
   * The load differs fourfold between processes, and users leave one that fails. A scanner adds two
   * requests a second, and a process is slow for its first 40 s.
   */
  private void updateLoad(Deployment deployment, Pod pod) {
    double failing =
        deployment.isInTrouble ? 1 : Math.min(1, deployment.errorShare + pod.extraErrorShare);
    double users =
        deployment.requestsPerSecond
            * (0.5 + pod.slot % 4 * 0.5)
            * (pod.isUnready ? 0.01 : 1 - 0.8 * failing);
    double scans = fleet.now() < deployment.scannedUntilMillis ? 2 : 0;
    pod.requestsPerSecond = pod.style == Style.OWN ? users + scans : 0;
    pod.serverErrorShare = failing * users / (users + scans);
    pod.clientErrorShare = (scans + 0.02 * (1 - failing) * users) / (users + scans);
    pod.latencyMillis = fleet.now() - pod.readyMillis < 40 * SECOND ? 1_500 : 20;
  }

  /** Ends the processes whose liveness probe fails, and restarts those that have ended. */
  private void supervise(Deployment deployment, Set<Pod> running) {
    for (Pod pod : deployment.pods) {
      if (!running.contains(pod) && restarting.add(pod)) {
        long backoffMillis =
            isDetailed
                ? backoffMillis(pod)
                : deployment.random.between("backoff", 10 * SECOND, MINUTE);
        after(
            backoffMillis,
            () -> {
              restarting.remove(pod);
              Pod next = successor(deployment, pod);
              next.backoffMillis = backoffMillis;
              replace(deployment, pod, next);
            });
      } else if (pod.effects.contains(Effect.EXITS)
          && fleet.now() - pod.affectedMillis >= 65 * SECOND) {
        fleet.stop(pod);
      }
    }
  }

  /** As in Kubernetes, it doubles from 10 s to five minutes, until a process runs for ten. */
  private long backoffMillis(Pod pod) {
    long doubled = fleet.now() - pod.readyMillis < 10 * MINUTE ? 2 * pod.backoffMillis : 0;
    return Math.min(5 * MINUTE, Math.max(10 * SECOND, doubled));
  }

  /** Muster's own clients get a new name with each start. The others are named after their host. */
  private static Pod successor(Deployment deployment, Pod pod) {
    return pod.style.kind == Kind.OWN ? deployment.create() : pod;
  }

  /** Replaces a process with one on another host. */
  void replace(Deployment deployment, Pod pod) {
    replace(deployment, pod, deployment.create());
  }

  private void replace(Deployment deployment, Pod pod, Pod next) {
    fleet.stop(pod);
    if (deployment.pods.remove(pod)) {
      next.slot = pod.slot;
      start(deployment, next);
    }
  }

  void optIn() {
    optsIn = true;
    deployments.forEach(deployment -> deployment.pods.forEach(pod -> setConsent(deployment, pod)));
  }

  private void setConsent(Deployment deployment, Pod pod) {
    pod.optsIn = optsIn && pod.style.kind == Kind.OWN;
    pod.isSingle = deployment.size == 1;
  }

  private void start(Deployment deployment, Pod pod) {
    setConsent(deployment, pod);
    pod.overrides = deployment.hasOverride && pod.slot == 1;
    pod.startupMillis =
        isDetailed
            ? deployment.random.between("start", 10 * SECOND, 90 * SECOND)
            : deployment.random.between("start", 5 * SECOND, 45 * SECOND);
    pod.reportsFailedStart =
        isDetailed && pod.style.kind == Kind.OWN && deployment.random.of("start").nextBoolean();
    after(pod.startupMillis, () -> {});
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
      after(MINUTE, () -> startBadBuild(deployment, successor(deployment, pod), attempts - 1));
    }
  }

  private void autoscale(Deployment deployment) {
    boolean grows = deployment.pods.size() < deployment.size;
    for (int i = 0; i < deployment.size / 4; i++) {
      if (grows) {
        Pod added = deployment.create();
        added.slot = deployment.pods.stream().mapToInt(pod -> pod.slot).max().orElseThrow() + 1;
        start(deployment, added);
      } else {
        Pod surplus = pick(deployment, "scaling");
        deployment.pods.remove(surplus);
        fleet.stop(surplus);
      }
    }
  }

  void after(long millis, Runnable action) {
    agenda.computeIfAbsent(fleet.now() + millis, first -> new ArrayList<>()).add(action);
  }
}
