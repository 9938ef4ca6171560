package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Roster;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.HostileWorld.Deployment;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import dev.muster.supervision.traffic.HiddenHarm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes good and bad changes in a {@link HostileWorld}, and records what becomes of each. A tenth
 * are to the shared file, and a quarter are direct writes. An application has one change at a time.
 */
final class TrialSimulation implements AutoCloseable {
  static final RolloutPlan PLAN =
      Fleet.plan("10:2m,50:3m,100")
          .withChecks(new RolloutChecks(true, HostileWorld.metric(), 5 * MINUTE));

  /** The same with the default, by which a rollout waits for a restart. */
  static final RolloutPlan WAITING_PLAN =
      PLAN.withChecks(new RolloutChecks(false, HostileWorld.metric(), 5 * MINUTE));

  /** A rollout that has not ended after this time, or twice that with restarts, is stuck. */
  private static final long PATIENCE_MILLIS = 30 * MINUTE;

  static final List<Effect> HARMS =
      List.of(
          Effect.WRONG_TYPE,
          Effect.WRONG_PASSWORD,
          Effect.CRASH_AT_START,
          Effect.KILLS,
          Effect.EXITS,
          Effect.ERRORS);

  enum Fate {
    GOOD_PUBLISHED,
    /** It halted, or still waited when the patience ran out. */
    GOOD_STOPPED,
    /** It stayed published, but its bake time called a person. */
    GOOD_ALERTED,
    GOOD_ROLLED_BACK,
    /** A good change that some processes use only after a restart. */
    STARTUP_PUBLISHED,
    STARTUP_STOPPED,
    STARTUP_ALERTED,
    /**
     * It is published, but a process lacks it although the operator has done all that was asked.
     */
    GOOD_NOT_EVERYWHERE,
    /** Its bake time passed, although one of its applications had never used it. */
    PASSED_UNUSED,
    /**
     * It was taken back, but a process has it although the operator has done all that was asked.
     */
    BAD_LEFT_RUNNING,
    FIX_KEPT,
    /** It was taken from a process although only its incident made the application fail. */
    FIX_WITHDRAWN,
    BAD_HALTED,
    /** Its rollout still waited when the patience ran out. */
    BAD_WAITING,
    /** A canary still had it after the whole application had been down for 90 s. */
    BAD_KEPT_BY_CANARY,
    BAD_ROLLED_BACK,
    /** Its bake time ended as failed or unverified. */
    BAD_ALERTED,
    /** Its bake time passed although its harm was {@linkplain Harm#isEvident evident}. */
    BAD_PASSED,
    /** Its bake time passed while there was nothing to see. */
    BAD_UNSEEN
  }

  private final long seed;
  private final Random random;
  private final Fleet fleet = new Fleet(5 * SECOND);
  private final HostileWorld world;
  private final SimulatedSource source;
  private final Operator operator;
  private final boolean hasStartupValues;
  private final Score score;
  private final List<Attempt> attempts = new ArrayList<>();
  private int changes;

  /**
   * Starts the fleet.
   *
   * @param plan with {@link #WAITING_PLAN}, four of five changes act only at a start, and an {@link
   *     Operator} restarts processes for them. Otherwise all changes are live
   */
  TrialSimulation(long seed, RolloutPlan plan, Score score) {
    this.seed = seed;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.score = score;
    this.world = new HostileWorld(fleet, seed);
    this.source = new SimulatedSource(fleet, true);
    this.operator = new Operator(fleet, world);
    this.hasStartupValues = plan.equals(WAITING_PLAN);
    world.workersHaveMetrics = hasStartupValues;
    world.isDetailed = true;
    pause(5 * MINUTE);
    fleet.author.configure(ChangeRule.Update.NONE, plan);
  }

  /**
   * Makes 100 good changes, a bad one to the shared file, and then a bad one to each of ten
   * applications while three others fix an incident.
   */
  void run() {
    for (int i = 0; i < 10; i++) {
      startGood(null);
      settle();
      if (i % 3 == 1) {
        world.deployments.forEach(this::startGood);
        settle();
      }
    }
    runBadChanges();
  }

  void runBadChanges() {
    List<Deployment> victims = new ArrayList<>(world.deployments);
    Collections.shuffle(victims, random);
    Effect shared =
        Stream.generate(() -> harm(random, victims.get(0).style))
            .filter(each -> !Harm.actsOnLoad(each))
            .findFirst()
            .orElseThrow();
    startBad(null, victims.remove(0), shared);
    settle();
    victims.stream()
        .skip(10)
        .filter(each -> each.style != Style.JOB)
        .limit(3)
        .forEach(this::startIncident);
    victims.subList(0, 10).forEach(each -> startBad(each, each, harm(random, each.style)));
    pause(5 * MINUTE);
    settle();
  }

  /** Makes a good change to the shared file and to each application, and then the bad changes. */
  void runOneOfEach() {
    startGood(null);
    settle();
    world.deployments.forEach(this::startGood);
    settle();
    runBadChanges();
  }

  /**
   * Makes a good and then a bad change to each application that Muster can restart.
   *
   * @return how many commands the operator had to run for the good ones
   */
  int runWithRestarts() {
    world.optIn();
    pause(MINUTE);
    List<Deployment> owners =
        world.deployments.stream()
            .filter(each -> each.pods.get(0).optsIn && each.size <= 10)
            .toList();
    owners.forEach(this::startGood);
    operator.continues = true;
    settle();
    operator.continues = false;
    owners.forEach(each -> startBad(each, each, harm(random, each.style)));
    settle();
    return operator.commands;
  }

  /**
   * Like {@link #runWithRestarts}, but one process of each application overrides every key, and
   * each application of workers loses its first canary within a minute of its start.
   */
  void runWithOverridesAndKills() {
    world.optIn();
    List<Deployment> owners =
        world.deployments.stream()
            .filter(each -> each.pods.get(0).optsIn && each.size >= 2 && each.size <= 6)
            .toList();
    for (Deployment owner : owners) {
      owner.hasOverride = true;
      world.replace(owner, owner.pods.get(1));
    }
    pause(3 * MINUTE);
    owners.forEach(
        each -> attempts.add(new Attempt(each, fleet.author.content(Effect.RESTART), null, false)));
    owners.stream()
        .filter(each -> each.style == Style.JOB)
        .forEach(each -> killFirstCanary(each, 120));
    settle();
    owners.forEach(each -> startBad(each, each, harm(random, each.style)));
    settle();
  }

  private void killFirstCanary(Deployment workers, int attemptsLeft) {
    Pod canary =
        workers.pods.stream()
            .filter(pod -> pod.isUp && pod.startedWithCanary)
            .findFirst()
            .orElse(null);
    if (canary != null) {
      world.after(random.nextLong(MINUTE), () -> world.kill(canary));
    } else if (attemptsLeft > 0) {
      world.after(5 * SECOND, () -> killFirstCanary(workers, attemptsLeft - 1));
    }
  }

  /** Commits a change that fails a fifth of the requests to each application that counts them. */
  void runFailingRequests() {
    List<Deployment> victims =
        world.deployments.stream().filter(each -> each.style == Style.OWN).toList();
    // The least loaded process gets half of this.
    victims.forEach(each -> each.requestsPerSecond = Math.max(2, each.requestsPerSecond));
    pause(5 * MINUTE);
    for (Deployment victim : victims) {
      Content content = fleet.author.content(Effect.GOOD);
      victim.harm = new Harm(victim, content.data(), Effect.ERRORS, Harm.Shape.IMMEDIATE, 0, 0.2);
      attempts.add(new Attempt(victim, content, victim.harm, false));
    }
    settle();
  }

  /** Commits a change that only its sources show to each application that counts them. */
  void runHiddenFailures() {
    List<Deployment> victims =
        world.deployments.stream()
            .filter(each -> each.style == Style.OWN || each.style == Style.JOB)
            .toList();
    for (Deployment victim : victims) {
      victim.requestsPerSecond = Math.max(2, victim.requestsPerSecond);
      victim.sources.hiddenHarm =
          victim.style == Style.JOB
              ? HiddenHarm.FREQUENT_JOB
              : List.of(HiddenHarm.values()).get(random.nextInt(HiddenHarm.values().length));
    }
    pause(15 * MINUTE);
    for (Deployment victim : victims) {
      Content content = fleet.author.content(Effect.GOOD);
      victim.harm = new Harm(victim, content.data(), Effect.ERRORS, Harm.Shape.IMMEDIATE, 0, 0);
      attempts.add(new Attempt(victim, content, victim.harm, false));
    }
    settle();
  }

  private Effect nextEffect() {
    return hasStartupValues && random.nextInt(5) > 0 ? Effect.RESTART : Effect.GOOD;
  }

  private void startGood(@Nullable Deployment owner) {
    attempts.add(
        new Attempt(owner, fleet.author.content(nextEffect()), null, random.nextInt(4) == 0));
  }

  private void startBad(@Nullable Deployment owner, Deployment victim, Effect effect) {
    Content content = fleet.author.content(Harm.actsOnLoad(effect) ? effect : nextEffect());
    victim.harm = Harm.random(random, victim, content.data(), effect);
    victim.harm.isInLivePart =
        Effect.of(content.data()) == Effect.RESTART && random.nextInt(4) == 0;
    attempts.add(new Attempt(owner, content, victim.harm, random.nextBoolean()));
  }

  /** The fix follows after one to four minutes, and cures a process within two more. */
  private void startIncident(Deployment victim) {
    Content fix = fleet.author.content(Effect.GOOD);
    long cureMillis = random.nextLong(2 * MINUTE);
    Map<Pod, Long> fixedMillis = new HashMap<>();
    victim.incident =
        new HostileWorld.Incident(
            random.nextBoolean() ? Effect.ERRORS : Effect.WRONG_PASSWORD,
            pod ->
                pod.contents.contains(fix.data())
                    && fleet.now() - fixedMillis.computeIfAbsent(pod, first -> fleet.now())
                        >= cureMillis);
    world.after(
        random.nextLong(MINUTE, 4 * MINUTE),
        () -> attempts.add(new Attempt(victim, fix, null, random.nextBoolean())));
  }

  static Effect goodEffect(Random random) {
    return random.nextInt(4) == 0 ? Effect.RESTART : Effect.GOOD;
  }

  /** A worker has neither a health check nor a metric that could show the other harms. */
  static Effect harm(Random random, Style style) {
    List<Effect> harms = new ArrayList<>(HARMS);
    if (style == Style.JOB) {
      harms.removeAll(List.of(Effect.WRONG_PASSWORD, Effect.ERRORS));
    }
    return harms.get(random.nextInt(harms.size()));
  }

  private void settle() {
    while (!attempts.isEmpty()) {
      tick();
    }
    world.startEpisode();
  }

  private void pause(long millis) {
    for (long end = fleet.now() + millis; fleet.now() < end; ) {
      tick();
    }
  }

  private void tick() {
    world.tick(
        operator.continues || attempts.stream().anyMatch(each -> each.harm != null || each.isFix));
    if (hasStartupValues) {
      operator.work();
    }
    List<String> events = fleet.takeEvents();
    attempts.removeIf(attempt -> attempt.hasEnded(events));
  }

  /** One change, from its start until its fate is known. */
  private final class Attempt {
    private final @Nullable Deployment owner;
    private final @Nullable Harm harm;
    private final String item;
    private final boolean isFix;
    private final int number = ++changes;
    private final long startMillis = fleet.now();
    private final List<String> events = new ArrayList<>();
    private long restartedMillis = fleet.now() - 80 * SECOND;
    private long keptMillis = fleet.now();
    private String account = "";
    private final Bytes content;
    private final List<Deployment> readers;
    private final boolean needsRestarts;
    private final Set<Deployment> users = new HashSet<>();
    private String decisions = "";
    private @Nullable Fate fate;
    private long decidedMillis;

    /** Changes an application's file or, without an owner, the shared one. */
    Attempt(@Nullable Deployment owner, Content content, @Nullable Harm harm, boolean isDirect) {
      this.owner = owner;
      this.harm = harm;
      this.item = (owner == null ? "application" : owner.name) + ".yml";
      this.isFix = owner != null && owner.incident != null;
      this.content = content.data();
      this.readers = owner == null ? world.deployments : List.of(owner);
      this.needsRestarts =
          hasStartupValues
              && readers.stream()
                  .anyMatch(each ->
                      each.style == Style.READS_ONCE
                          || (each.style != Style.WATCHER
                              && Effect.of(this.content).actsAtStart()));
      if (isDirect) {
        fleet.author.publish(item, content);
      } else {
        source.commit(item, content);
        assertNotNull(Rollouts.find(fleet.store.local(), Fleet.NS, item), this::toString);
      }
    }

    boolean hasEnded(List<String> newEvents) {
      newEvents.stream().filter(event -> event.contains(" " + item)).forEach(events::add);
      readers.stream()
          .filter(each -> processes(each).anyMatch(pod -> pod.uses(content)))
          .forEach(users::add);
      traceDecisions();
      if (fate == null) {
        decide();
      }
      if (fate == null || (needsRestarts && !isOperatorDone())) {
        return false;
      }
      score.add(outcome(), owner == null, toString());
      if (harm != null) {
        harm.victim.harm = null;
      }
      return true;
    }

    /**
     * Traces what has been decided, without the revisions and the times that other changes move.
     */
    private void traceDecisions() {
      Rollout rollout = Rollouts.find(fleet.store.local(), Fleet.NS, item);
      Bake bake = rollout == null ? fleet.bake(item) : null;
      if (fate != null || !score.isTraced()) {
        return;
      }
      Roster roster = rollout == null ? bake.roster() : rollout.roster();
      String latest =
          "%s, canaries %s, seats for %s, retests %s"
              .formatted(
                  rollout == null
                      ? bake.outcome()
                      : rollout.plan().status() + " " + rollout.plan().audience().percent(),
                  roster.canaries().keySet(),
                  roster.seats().keySet().stream().map(Cohort::application).toList(),
                  roster.retests().entrySet().stream()
                      .map(each ->
                          List.of(
                              each.getKey().application(),
                              each.getValue().cause(),
                              each.getValue().phase()))
                      .toList());
      if (!latest.equals(decisions)) {
        decisions = latest;
        score.trace(
            "seed %d, change %d to %s, %d s: %s"
                .formatted(seed, number, item, (fleet.now() - startMillis) / SECOND, latest));
      }
    }

    private Stream<Pod> processes(Deployment deployment) {
      return deployment.pods.stream().filter(pod -> pod.isUp);
    }

    private boolean isOperatorDone() {
      return fleet.now() - decidedMillis > 2 * PATIENCE_MILLIS
          || readers.stream().allMatch(each -> operator.isDone(each, decidedMillis));
    }

    /** Looks for Muster's verdict, and does what the team would do about it. */
    private void decide() {
      if (harm != null && !hasStartupValues) {
        redeploySlowly();
      }
      Rollout rollout = Rollouts.find(fleet.store.local(), Fleet.NS, item);
      fate = rollout == null ? fate(fleet.bake(item)) : fate(rollout);
      decidedMillis = fleet.now();
      if (fate == Fate.BAD_ALERTED) {
        fleet.author.rollBack(item);
      }
      if (fate != null
          && (rollout != null
              || Releases.latest(fleet.store.local(), Fleet.NS, item).isRollback())) {
        // The team reverts its commit, so that later ones do not wait for it.
        source.commit(item, Content.of(Configs.find(fleet.store.local(), Fleet.NS, item)));
      }
    }

    /** Returns the fate after a look at what the processes really use. */
    private Fate outcome() {
      if (isFix) {
        return fate == Fate.FIX_WITHDRAWN ? fate : Fate.FIX_KEPT;
      } else if (!needsRestarts) {
        return fate;
      }
      Stream<Pod> running = readers.stream().flatMap(this::processes).filter(fleet.pods::contains);
      return switch (fate) {
        case GOOD_PUBLISHED ->
            running.allMatch(pod -> pod.overrides || pod.uses(content))
                ? Fate.STARTUP_PUBLISHED
                : Fate.GOOD_NOT_EVERYWHERE;
        case GOOD_STOPPED -> Fate.STARTUP_STOPPED;
        case GOOD_ALERTED -> Fate.STARTUP_ALERTED;
        case BAD_HALTED, BAD_WAITING, BAD_ROLLED_BACK, BAD_ALERTED ->
            running.anyMatch(pod -> pod.uses(content)) ? Fate.BAD_LEFT_RUNNING : fate;
        default -> fate;
      };
    }

    /**
     * A value that acts only at a start meets a slow deployment, which replaces broken pods first.
     * It does not replace a healthy pod that has only just started.
     */
    private void redeploySlowly() {
      List<Pod> pods = harm.victim.pods;
      Pod next =
          pods.stream()
              .filter(pod ->
                  harm.failsStarts()
                      ? harm.isHeldBy(pod) && !pod.isUp
                      : harm.causes(harm.effect, pod) && harm.isHeldBy(pod))
              .findFirst()
              .orElse(pods.get(0));
      long sinceMillis = Math.max(restartedMillis, harm.failsStarts() ? 0 : next.readyMillis);
      if ((harm.failsStarts() || harm.victim.style == Style.READS_ONCE)
          && fleet.now() - sinceMillis >= 100 * SECOND) {
        restartedMillis = fleet.now();
        world.replace(harm.victim, next);
      }
    }

    private boolean isFixWithdrawn(Roster roster) {
      account = roster.account().text();
      return isFix && roster.has(Phase.WITHDRAWN) && owner.faultMillis < startMillis - MINUTE;
    }

    private @Nullable Fate fate(Rollout rollout) {
      if (isFixWithdrawn(rollout.roster())) {
        return Fate.FIX_WITHDRAWN;
      }
      boolean isOverdue = fleet.now() - startMillis > (needsRestarts ? 2 : 1) * PATIENCE_MILLIS;
      account = rollout.plan().reason();
      if (harm == null) {
        return rollout.isHalted() || isOverdue ? Fate.GOOD_STOPPED : null;
      } else if (rollout.isHalted()) {
        return Fate.BAD_HALTED;
      }
      boolean isServed =
          harm.victim.pods.stream()
              .anyMatch(pod -> rollout.roster().canaries().containsKey(pod.client()));
      keptMillis = isServed ? keptMillis : fleet.now();
      boolean isTotal = harm.effect != Effect.ERRORS || harm.errorShare == 1;
      // A single process that starts unhealthy cannot be told from one that starts slowly.
      boolean isStarting = harm.victim.size == 1 && harm.victim.style == Style.READS_ONCE;
      long allowedMillis = 90 * SECOND + (isStarting ? rollout.plan().stepMillis() : 0);
      if (isTotal && Math.min(harm.downMillis(), fleet.now() - keptMillis) >= allowedMillis) {
        return Fate.BAD_KEPT_BY_CANARY;
      }
      return isOverdue ? Fate.BAD_WAITING : null;
    }

    private @Nullable Fate fate(Bake bake) {
      if (bake.outcome() == Bake.Outcome.BAKING) {
        return isFixWithdrawn(bake.roster()) ? Fate.FIX_WITHDRAWN : null;
      }
      account = bake.why().text();
      boolean hasPassed =
          bake.outcome() == Bake.Outcome.PASSED || bake.outcome() == Bake.Outcome.ENDED;
      if (bake.outcome() == Bake.Outcome.PASSED && !users.containsAll(readers)) {
        return Fate.PASSED_UNUSED;
      } else if (bake.outcome() == Bake.Outcome.ROLLED_BACK) {
        return harm == null ? Fate.GOOD_ROLLED_BACK : Fate.BAD_ROLLED_BACK;
      } else if (harm == null) {
        boolean hasAlerted =
            events.stream().anyMatch(event -> event.startsWith("rollout.rollback_failed"));
        return hasPassed && !hasAlerted ? Fate.GOOD_PUBLISHED : Fate.GOOD_ALERTED;
      } else if (!hasPassed) {
        return Fate.BAD_ALERTED;
      }
      return harm.isEvident() ? Fate.BAD_PASSED : Fate.BAD_UNSEEN;
    }

    @Override
    public String toString() {
      return "seed %d, %s %s, %s, %d s: %s %s"
          .formatted(
              seed,
              Effect.of(content),
              item,
              harm == null ? owner : harm,
              (decidedMillis - startMillis) / SECOND,
              events.subList(Math.max(0, events.size() - 1), events.size()),
              account);
    }
  }

  @Override
  public void close() {
    fleet.close();
  }
}
