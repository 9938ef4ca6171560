package dev.muster.config.controller;

import static dev.muster.config.controller.HostileWorld.MINUTE;
import static dev.muster.config.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.controller.HostileWorld.Deployment;
import dev.muster.config.controller.Pod.Effect;
import dev.muster.config.controller.Pod.Style;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes good and bad changes in a {@link HostileWorld}, and records what becomes of each. A tenth
 * are to the shared file, and a quarter are direct writes. An application has one change at a time.
 */
final class TrialSimulation implements AutoCloseable {
  static final RolloutPlan PLAN =
      Fleet.plan("10:2m,50:3m,100")
          .withChecks(new RolloutChecks(true, HostileWorld.metric(), 5 * MINUTE));

  /** A rollout that has not ended after this time needs a person. */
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
    /** It stayed published, but {@code rollout.rollback_failed} called a person. */
    GOOD_ALERTED,
    GOOD_ROLLED_BACK,
    BAD_COMMIT_STOPPED,
    BAD_COMMIT_PUBLISHED,
    BAD_WRITE_ROLLED_BACK,
    BAD_WRITE_ALERTED,
    BAD_WRITE_KEPT,
    /** No process ran the bad value while its dependencies worked. */
    BAD_UNTRIED
  }

  private final long seed;
  private final Random random;
  private final Fleet fleet = new Fleet(5 * SECOND);
  private final HostileWorld world;
  private final SimulatedSource source;
  private final BiConsumer<Fate, String> score;
  private final List<Attempt> attempts = new ArrayList<>();

  /**
   * Starts the fleet.
   *
   * @param score receives each change's fate, and a description with which to reproduce it
   */
  TrialSimulation(long seed, RolloutPlan plan, BiConsumer<Fate, String> score) {
    this.seed = seed;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.score = score;
    this.world = new HostileWorld(fleet, random);
    this.source = new SimulatedSource(fleet, true);
    fleet.run(10 * SECOND);
    fleet.configure(ChangeRule.Update.NONE, plan);
  }

  /** Makes 100 good changes, and then a bad one to each of ten applications. */
  void run() {
    for (int i = 0; i < 10; i++) {
      attempts.add(new Attempt(null, goodEffect(random), random.nextInt(4) == 0));
      settle();
      if (i % 3 == 1) {
        world.deployments.forEach(
            each -> attempts.add(new Attempt(each, goodEffect(random), random.nextInt(4) == 0)));
        settle();
      }
    }
    List<Deployment> victims = new ArrayList<>(world.deployments);
    Collections.shuffle(victims, random);
    victims
        .subList(0, 10)
        .forEach(
            each ->
                attempts.add(new Attempt(each, harm(random, each.style), random.nextBoolean())));
    settle();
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
      world.tick(attempts.stream().anyMatch(Attempt::isBad));
      List<String> events = fleet.takeEvents();
      attempts.removeIf(attempt -> attempt.hasEnded(events));
    }
  }

  /** One change, from its start until its fate is known. */
  private final class Attempt {
    private final @Nullable Deployment owner;
    private final String item;
    private final Effect effect;
    private final boolean isDirect;
    private final long startMillis = fleet.now();
    private final List<String> events = new ArrayList<>();
    private long restartedMillis = fleet.now() - 80 * SECOND;
    private boolean hasHarmed;

    /** Changes an application's file or, without an owner, the shared one. */
    Attempt(@Nullable Deployment owner, Effect effect, boolean isDirect) {
      this.owner = owner;
      this.item = (owner == null ? "application" : owner.name) + ".yml";
      this.effect = effect;
      this.isDirect = isDirect;
      if (isDirect) {
        fleet.publish(item, effect);
      } else {
        source.commit(item, fleet.content(effect));
        assertNotNull(Rollouts.find(fleet.store.local(), Fleet.NS, item), this::toString);
      }
    }

    boolean isBad() {
      return HARMS.contains(effect);
    }

    boolean hasEnded(List<String> newEvents) {
      newEvents.stream().filter(event -> event.contains(" " + item)).forEach(events::add);
      if (isBad()) {
        observeHarm();
      }
      Fate fate = fate();
      if (fate == null) {
        return false;
      }
      score.accept(fate, toString());
      if (fate == Fate.GOOD_STOPPED || fate == Fate.GOOD_ROLLED_BACK) {
        // The team reverts its commit, so that later ones do not wait for it.
        source.commit(item, Content.of(Configs.find(fleet.store.local(), Fleet.NS, item)));
      }
      return true;
    }

    /**
     * A value that acts only at a start meets a slow deployment, which replaces broken pods first.
     * It does not replace a healthy pod that has only just started.
     */
    private void observeHarm() {
      boolean failsAtStart =
          effect == Effect.CRASH_AT_START
              || (effect == Effect.WRONG_TYPE && owner.style.kind != Kind.OWN);
      List<Pod> harmed =
          owner.pods.stream()
              .filter(pod -> pod.effects.contains(effect) && !(failsAtStart && pod.isUp))
              .toList();
      hasHarmed |= harmed.stream().anyMatch(pod -> !pod.isUnready && (isDirect || pod.hasCanary));
      if ((failsAtStart || owner.style == Style.READS_ONCE)
          && fleet.now()
                  - Math.max(
                      restartedMillis,
                      harmed.isEmpty() && !failsAtStart ? owner.pods.get(0).affectedMillis : 0)
              >= 100 * SECOND) {
        restartedMillis = fleet.now();
        world.replace(owner, (harmed.isEmpty() ? owner.pods : harmed).get(0));
      }
    }

    private @Nullable Fate fate() {
      State state = fleet.store.local();
      Rollout rollout = Rollouts.find(state, Fleet.NS, item);
      boolean isOverdue = fleet.now() - startMillis > PATIENCE_MILLIS;
      if (rollout != null) {
        Fate stopped = isBad() ? Fate.BAD_COMMIT_STOPPED : Fate.GOOD_STOPPED;
        return rollout.isHalted() || isOverdue ? stopped : null;
      }
      if (isBad() && !isDirect) {
        return hasHarmed ? Fate.BAD_COMMIT_PUBLISHED : Fate.BAD_UNTRIED;
      }
      Release latest = Releases.latest(state, Fleet.NS, item);
      if (latest.isRollback()) {
        return isBad() ? Fate.BAD_WRITE_ROLLED_BACK : Fate.GOOD_ROLLED_BACK;
      }
      if (fleet.bake(item).outcome() == Bake.Outcome.BAKING) {
        return null;
      }
      boolean hasAlerted =
          events.stream().anyMatch(event -> event.startsWith("rollout.rollback_failed"));
      if (!isBad()) {
        return hasAlerted ? Fate.GOOD_ALERTED : Fate.GOOD_PUBLISHED;
      }
      if (!hasHarmed) {
        return Fate.BAD_UNTRIED;
      }
      return hasAlerted ? Fate.BAD_WRITE_ALERTED : Fate.BAD_WRITE_KEPT;
    }

    @Override
    public String toString() {
      String readers = owner == null ? "all" : owner.size + " " + owner.style;
      return "seed %d: %s in %s for %s %s"
          .formatted(
              seed,
              effect,
              item,
              readers,
              events.subList(Math.max(0, events.size() - 2), events.size()));
    }
  }

  @Override
  public void close() {
    fleet.close();
  }
}
