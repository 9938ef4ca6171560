package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Hold;
import dev.muster.config.restart.Progress;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.RestartWriter;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;

/**
 * Applications that have opted in to restarts, under a supervisor like Kubernetes'. Tests judge
 * them by what the processes run and by the supervisor's log.
 */
abstract class SupervisedFleet {
  static final RolloutPlan PLAN = Fleet.plan("10:2m,50:2m,100");

  private static final long TICK_MILLIS = 5 * SECOND;
  private static final Pattern COMMAND =
      Pattern.compile("'muster -n " + Fleet.NS + " restarts continue ?(\\S*)'");

  /** How a bad startup value shows. */
  enum Symptom {
    UNREADY,
    ERRORS,
    CRASH,
    REPORTED_CRASH
  }

  final Fleet fleet = new Fleet(TICK_MILLIS);

  /** The latest process in each place of a deployment, which may have ended. */
  final List<Pod> slots = new ArrayList<>();

  Predicate<Pod> isUnready = pod -> false;
  Predicate<Pod> failsRequests = pod -> false;
  Predicate<Pod> cannotStart = pod -> false;
  Predicate<Pod> getsNoTraffic = pod -> false;

  /** Those that get requests while they are unready, because their probe ignores the cause. */
  Predicate<Pod> staysInTraffic = pod -> false;

  /** Adjusts each process before its start. */
  Consumer<Pod> template = pod -> {};

  boolean isSupervising = true;
  double errorShare = 0.9;
  boolean keepsNames;
  long startupMillis = 20 * SECOND;
  long firstBackoffMillis = 10 * SECOND;

  /** The most processes of one application that were down at once. */
  long downMax;

  private final Map<Pod, Long> dueMillis = new HashMap<>();

  @AfterEach
  void close() {
    fleet.close();
  }

  void deploy(int processes, String... applications) {
    deploy(Style.OWN, processes, applications);
  }

  void deploy(Style style, int processes, String... applications) {
    for (String application : applications) {
      fleet.deploy(application, style, 0);
      for (int i = 0; i < processes; i++) {
        add(application, style);
      }
    }
    run(3 * MINUTE);
    downMax = 0;
  }

  void add(String application, Style style) {
    slots.add(start(fleet.create(application, style), slots.size()));
  }

  private Pod start(Pod pod, int slot) {
    pod.slot = slot;
    pod.optsIn = true;
    pod.registersOnceReady = true;
    pod.startupMillis = startupMillis;
    template.accept(pod);
    return fleet.start(pod);
  }

  /** Writes a startup value directly, and returns a test for the processes that use it. */
  Predicate<Pod> write(String item) {
    Content content = fleet.author.content(Effect.RESTART);
    fleet.author.publish(item, content);
    return pod -> pod.uses(content.data());
  }

  /** Like {@link #write}, with a canary. */
  Predicate<Pod> commit(String item) {
    fleet.author.commit(PLAN, Effect.RESTART, item);
    Bytes content = fleet.rollout().first().content().data();
    return pod -> pod.uses(content);
  }

  /** Writes a file again, with a further comment and the same values. */
  void comment(String item) {
    Bytes before = Configs.find(fleet.store.local(), Fleet.NS, item).data();
    fleet.author.publish(
        item, new Content("application/yaml", Bytes.utf8(before.utf8() + "\n# why")));
  }

  Predicate<Pod> change(boolean hasCanary) {
    return hasCanary ? commit("cart.yml") : write("cart.yml");
  }

  void setBakeTime(long millis) {
    fleet.author.configure(
        ChangeRule.Update.NONE,
        RolloutPlan.NONE.withChecks(new RolloutChecks(false, null, millis)));
  }

  void afflict(Symptom symptom, Predicate<Pod> victims) {
    switch (symptom) {
      case UNREADY -> isUnready = victims;
      case ERRORS -> failsRequests = victims;
      case CRASH, REPORTED_CRASH -> cannotStart = victims;
    }
    template = template.andThen(pod -> pod.reportsFailedStart = symptom == Symptom.REPORTED_CRASH);
  }

  void run(long millis) {
    for (long left = millis; left > 0; left -= TICK_MILLIS) {
      tick();
    }
  }

  /** Fails unless a condition holds within a time. */
  void await(long minutes, BooleanSupplier condition) {
    for (long end = fleet.now() + minutes * MINUTE; !condition.getAsBoolean(); tick()) {
      assertTrue(fleet.now() < end, this::describe);
    }
  }

  /** Waits until all processes serve, match a test, and have nothing left to do. */
  void awaitAll(long minutes, Predicate<Pod> test) {
    await(
        minutes,
        () ->
            slots.stream().allMatch(test.and(this::serves))
                && fleet.optIns.restarts().records().stream()
                    .allMatch(each -> each.progress().stage() == Stage.IDLE));
  }

  void awaitDrain() {
    await(5, () -> slots.stream().anyMatch(fleet.optIns::isDrained));
  }

  private void tick() {
    Set<Pod> running = new HashSet<>(fleet.pods);
    slots.replaceAll(pod -> supervise(pod, running));
    for (Pod pod : fleet.pods) {
      pod.isBadBuild = cannotStart.test(pod);
      pod.isUnready = isUnready.test(pod);
      boolean isIdle = getsNoTraffic.test(pod) || (pod.isUnready && !staysInTraffic.test(pod));
      double rate = isIdle ? 1e-6 : 5; // At zero, it would send no counts.
      pod.requestsPerSecond = pod.style == Style.OWN ? rate : 0;
      pod.serverErrorShare = failsRequests.test(pod) ? errorShare : 0;
      if (pod.isUp) {
        fleet.setUnready(pod, pod.isUnready);
      }
    }
    fleet.tick(TICK_MILLIS);
    Map<String, Long> down =
        slots.stream()
            .filter(pod -> !serves(pod))
            .collect(Collectors.groupingBy(pod -> pod.application, Collectors.counting()));
    downMax = down.values().stream().reduce(downMax, Math::max);
  }

  private Pod supervise(Pod pod, Set<Pod> running) {
    long backoffMillis =
        pod.isUp
            ? firstBackoffMillis
            : Math.min(5 * MINUTE, Math.max(10 * SECOND, 2 * pod.backoffMillis));
    if (running.contains(pod)
        || !isSupervising
        || fleet.now() < dueMillis.computeIfAbsent(pod, first -> fleet.now() + backoffMillis)) {
      return pod;
    }
    dueMillis.remove(pod);
    Pod next = keepsNames ? pod : fleet.create(pod.application, pod.style);
    next.backoffMillis = backoffMillis;
    return start(next, pod.slot);
  }

  boolean serves(Pod pod) {
    return fleet.pods.contains(pod)
        && pod.isUp
        && !pod.isUnready
        && !failsRequests.test(pod)
        && !fleet.optIns.isDrained(pod);
  }

  /** Returns the place of each process that Muster has restarted, in order. */
  List<Integer> restarted() {
    return fleet.optIns.exited.stream().map(pod -> pod.slot).toList();
  }

  List<String> restartedApplications() {
    return fleet.optIns.exited.stream().map(pod -> pod.application).distinct().sorted().toList();
  }

  void assertProgress(String application, Stage stage, Hold hold) {
    Progress progress = fleet.optIns.restarts().records(application).get(0).progress();
    assertEquals(stage + " " + hold, progress.stage() + " " + progress.hold(), this::describe);
  }

  void assertRestarts(int count) {
    assertEquals(count, restarted().size(), this::describe);
  }

  void assertProgress(String application, Stage stage, ReasonKind kind) {
    var progress = fleet.optIns.restarts().records(application).get(0).progress();
    assertEquals(stage, progress.stage(), this::describe);
    assertTrue(progress.reason().has(kind), this::describe);
  }

  /** Does what the problems tell an operator to run. */
  void runNamedCommand() {
    String application =
        problems().stream()
            .flatMap(detail -> COMMAND.matcher(detail).results())
            .findFirst()
            .orElseThrow(() -> new AssertionError(describe()))
            .group(1);
    RestartWriter writer = fleet.optIns.writer;
    assertTrue(
        (application.isEmpty() ? writer.resume(Fleet.NS) : writer.resume(Fleet.NS, application))
            .join());
  }

  List<String> problems() {
    return new ProblemScans(fleet.store).details();
  }

  String describe() {
    Bake bake = fleet.bake("cart.yml");
    return "restarted %s; %s; %s; %s"
        .formatted(
            restarted(),
            fleet.optIns.restarts().records().stream()
                .map(each -> each.progress().stage() + " " + each.progress().account())
                .toList(),
            fleet.outcome(),
            bake == null
                ? "no bake time"
                : bake.outcome() + " " + bake.why().and(bake.roster().account()).text());
  }
}
