package dev.muster.supervision.controller.evidence;

import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.Retest;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Roster;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A change that processes are trying: a canary, or a published change during its bake time.
 *
 * @param revisions the revision that delivers each item
 * @param sinceMillis when those revisions were written
 * @param additions the items that processes do not have until they get the change
 * @param judgesRequests false if the plan or the author has declined that signal
 * @param rollout null if the change is published
 */
public record Trial(
    String namespace,
    RolloutPlan plan,
    NavigableMap<String, Long> revisions,
    long sinceMillis,
    Set<String> additions,
    Set<String> deletions,
    Roster roster,
    boolean judgesRequests,
    @Nullable ChangeRollout rollout,
    TrialRestarts restarts) {

  /** The name of the baseline that stores {@link #needsStart}. */
  public static final String NEEDS_START = "startup";

  public static Trial of(State state, ChangeRollout rollout) {
    NavigableMap<String, Long> revisions = new TreeMap<>();
    Set<String> additions = new HashSet<>();
    Set<String> deletions = new HashSet<>();
    for (Rollout part : rollout.items()) {
      revisions.put(part.item(), part.revision());
      if (part.isDeletion()) {
        deletions.add(part.item());
      } else if (Configs.find(state, rollout.namespace(), part.item()) == null) {
        additions.add(part.item());
      }
    }
    long sinceMillis = rollout.first().content().stat().modifiedMillis();
    return new Trial(
        rollout.namespace(),
        rollout.plan(),
        revisions,
        sinceMillis,
        additions,
        deletions,
        rollout.first().roster(),
        !declinesRequests(state, rollout),
        rollout,
        new TrialRestarts(new Restarts(state, rollout.namespace()), revisions.values()));
  }

  /**
   * An author who writes {@code bake=0s} says that the change must stay, as a kill switch must. The
   * same option in a default says nothing about any one change.
   */
  private static boolean declinesRequests(State state, ChangeRollout rollout) {
    RolloutChecks checks = rollout.plan().checks();
    if (checks.ignoresRequests() || rollout.first().publication().skipsBake()) {
      return true;
    } else if (!checks.skipsBake() || new Overtaking(state, rollout).isFromSource()) {
      return false;
    }
    RolloutPlan fallback = DefaultRollout.of(state, rollout.namespace());
    return fallback == null || !fallback.checks().skipsBake();
  }

  /** Returns the trial of the releases that one revision has created, by item. */
  public static Trial of(State state, Bake bake, Map<String, Release> releases) {
    // Everyone has the change. A start or a first metric must fit into the bake time.
    RolloutPlan own = bake.plan();
    var step = new RolloutSteps.Step(RolloutSteps.PROMOTION_PERCENT, own.checks().bakeMillis() / 2);
    RolloutPlan plan =
        RolloutPlan.of(new RolloutSteps(List.of(step)), Selector.all(), own.failuresMax())
            .withHealthGate(own.service())
            .withChecks(own.checks());
    NavigableMap<String, Long> revisions = new TreeMap<>();
    Set<String> deletions = new HashSet<>();
    releases.forEach((item, release) -> {
      revisions.put(item, release.revision());
      if (release.action() == Releases.Action.DELETED) {
        deletions.add(item);
      }
    });
    return new Trial(
        bake.namespace(),
        plan,
        revisions,
        bake.publishedMillis(),
        Set.of(),
        deletions,
        bake.roster(),
        !own.checks().ignoresRequests(),
        null,
        new TrialRestarts(new Restarts(state, bake.namespace()), revisions.values()));
  }

  public SortedSet<String> items() {
    return new TreeSet<>(revisions.keySet());
  }

  /** Returns the revisions that deliver some of the items. */
  public Map<String, Long> revisionsOf(Set<String> items) {
    return items.containsAll(revisions.keySet())
        ? revisions
        : items.stream()
            .filter(revisions::containsKey)
            .collect(Collectors.toMap(item -> item, revisions::get));
  }

  public long revision() {
    return revisions.values().iterator().next();
  }

  /** Returns the revision at which the trial began. Resuming a rollout does not change it. */
  long firstRevision() {
    return rollout == null ? revision() : rollout.first().node().stat().createdRevision();
  }

  /** Returns whether a leader has seen that a cohort uses the change only after a start. */
  boolean needsStart(Cohort cohort) {
    return needsStart(roster, cohort);
  }

  public static boolean needsStart(Roster roster, Cohort cohort) {
    return roster.baselines().containsKey(new Roster.BaselineKey(cohort, NEEDS_START));
  }

  /** Returns the planned time of all steps, or the bake time. */
  public long durationMillis() {
    return rollout == null
        ? plan.checks().bakeMillis()
        : plan.steps().steps().stream().mapToLong(RolloutSteps.Step::waitMillis).sum();
  }

  public @Nullable Retest retest(Cohort cohort) {
    return roster.retests().get(cohort);
  }

  /** Returns whether a client is served the change. */
  boolean targets(Recipient recipient) {
    return rollout == null
        ? !roster.canaries().containsKey(recipient.client())
        : rollout.first().evaluate(recipient).isTargeted();
  }

  /** Returns the applications that read each item. May parse items. */
  public Map<String, Set<String>> readers(State state) {
    Map<String, Set<String>> stored = rollout == null ? Map.of() : rollout.applications().readers();
    if (!stored.isEmpty()) {
      return stored;
    }
    ApplicationIndex index = ApplicationIndex.of(state, namespace);
    return revisions.keySet().stream().collect(Collectors.toMap(item -> item, index::readers));
  }
}
