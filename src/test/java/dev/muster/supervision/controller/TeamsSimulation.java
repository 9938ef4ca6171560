package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.source.PendingChange;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Bytes;
import dev.muster.supervision.controller.HostileWorld.Deployment;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Thirty teams that share one repository, in a {@link HostileWorld}. A working day has eight hours
 * and 100 commits, of which a tenth change the shared file. One in twenty is bad, and is corrected
 * one to four hours later. A team restarts an instance when its own rollout asks for that, unless
 * one is down already. The shared file's author passes on such requests every 15 minutes.
 */
final class TeamsSimulation implements AutoCloseable {
  private static final long HOUR = 60 * MINUTE;
  private static final String SHARED = "application.yml";
  private static final Pattern RESTART_REQUEST =
      Pattern.compile("[Rr]estart (?:[a-z ]+ of|[^:]+ until then\\.) (app\\d+)");

  /**
   * How long each good commit has taken, as a multiple of the plan's duration. A team's commit does
   * not age while a bad shared value is published, because its application may be unable to start.
   */
  final List<Double> teamDurations = new ArrayList<>();

  final List<Double> sharedDurations = new ArrayList<>();

  /** The good commits that could be tried, but were held up by another team's bad one. */
  final Set<String> heldUp = new TreeSet<>();

  /** The published combinations of files that neither existed in Git nor were tried. */
  final List<String> untriedMixes = new ArrayList<>();

  private final Random random;
  private final long planMillis;

  private final Fleet fleet = new Fleet(5 * SECOND);
  private final HostileWorld world;
  private final SimulatedSource source;
  private final Map<String, File> files = new TreeMap<>();
  private final Set<List<Bytes>> inGit = new HashSet<>();
  private final Set<Bytes> badContents = new HashSet<>();
  private long checkedRevision;

  /** For how long bad values of the shared file have been published. */
  long sharedBadMillis;

  /** A file in Git, with its commits that are not published yet. */
  private final class File {
    final String name;
    final @Nullable Deployment owner;

    /** When each good content was committed, oldest first. */
    final List<Map.Entry<Bytes, Long>> pending = new ArrayList<>();

    Bytes head;
    Effect effect = Effect.GOOD;
    long actedMillis;
    long unheldMillis;

    File(String name, @Nullable Deployment owner) {
      this.name = name;
      this.owner = owner;
      this.head = published(name);
    }

    /** Returns the clock by which this file's commits age. */
    long clockMillis() {
      return fleet.now() - (owner == null ? 0 : sharedBadMillis);
    }

    boolean isBad() {
      return TrialSimulation.HARMS.contains(effect);
    }
  }

  TeamsSimulation(long seed, RolloutPlan plan, boolean allowsOvertaking) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.planMillis = plan.steps().steps().stream().mapToLong(RolloutSteps.Step::waitMillis).sum();
    this.world = new HostileWorld(fleet, seed);
    this.source = new SimulatedSource(fleet, allowsOvertaking);
    files.put(SHARED, new File(SHARED, null));
    world.deployments.forEach(
        team -> files.put(team.name + ".yml", new File(team.name + ".yml", team)));
    fleet.run(10 * SECOND);
    fleet.author.configure(ChangeRule.Update.NONE, plan);
    checkedRevision = fleet.store.local().revision();
  }

  /** Runs a working day, and then as much of the night as it takes to publish everything. */
  void runDay() {
    long start = fleet.now();
    for (int i = 0; i < 100; i++) {
      String item = random.nextInt(10) == 0 ? SHARED : "app" + random.nextInt(30) + ".yml";
      world.after(random.nextLong(8 * HOUR), () -> edit(files.get(item)));
    }
    while (fleet.now() < start + 8 * HOUR
        || files.values().stream().anyMatch(file -> file.isBad() || !file.pending.isEmpty())) {
      assertTrue(
          fleet.now() < start + 24 * HOUR,
          () -> "Still pending: " + source.pending() + fleet.outcome());
      long before = fleet.now();
      world.tick(false);
      if (badContents.contains(published(SHARED))) {
        sharedBadMillis += fleet.now() - before;
      }
      fleet.takeEvents();
      source.syncIfNeeded();
      checkPublications();
      List<PendingChange> changes = source.pending();
      for (PendingChange change : changes) {
        change.items().forEach(item -> attend(files.get(item), change, changes));
      }
    }
  }

  /** A commit to a file that is bad leaves it bad. */
  private void edit(File file) {
    if (file.isBad()) {
      commit(file, file.effect);
    } else if (random.nextInt(20) == 0) {
      commit(file, TrialSimulation.harm(random, file.owner == null ? Style.OWN : file.owner.style));
      world.after(HOUR + random.nextLong(3 * HOUR), () -> commit(file, Effect.GOOD));
    } else {
      commit(file, TrialSimulation.goodEffect(random));
    }
  }

  private void commit(File file, Effect effect) {
    Content content = fleet.author.content(effect);
    file.head = content.data();
    file.effect = effect;
    file.actedMillis = fleet.now();
    file.unheldMillis = fleet.now();
    if (file.isBad()) {
      badContents.add(file.head);
    } else {
      file.pending.add(Map.entry(file.head, file.clockMillis()));
    }
    files.values().forEach(own -> inGit.add(List.of(files.get(SHARED).head, own.head)));
    source.commit(file.name, content);
  }

  private void checkPublications() {
    Set<String> news = new HashSet<>();
    for (File file : files.values()) {
      Release latest = Releases.latest(fleet.store.local(), Fleet.NS, file.name);
      if (latest.revision() > checkedRevision && !latest.isRollback()) {
        news.add(file.name);
        int count =
            file.head.equals(latest.content())
                ? file.pending.size()
                : file.pending.stream().map(Map.Entry::getKey).toList().indexOf(latest.content())
                    + 1;
        var arrived = file.pending.subList(0, count);
        arrived.forEach(commit ->
            (file.owner == null ? sharedDurations : teamDurations)
                .add((double) (file.clockMillis() - commit.getValue()) / planMillis));
        arrived.clear();
      }
    }
    checkedRevision = fleet.store.local().revision();
    for (File file : files.values()) {
      List<Bytes> combination = List.of(published(SHARED), published(file.name));
      boolean isNew = file.owner != null && (news.contains(SHARED) || news.contains(file.name));
      if (isNew && !inGit.contains(combination) && !fleet.tried.contains(combination)) {
        untriedMixes.add(file.name + " after " + news + " at " + fleet.now());
      }
    }
  }

  /** Does what the owner of a pending file would, and notes whether it waits for another team. */
  private void attend(File file, PendingChange change, List<PendingChange> all) {
    String reason = reason(change);
    long idleMillis = fleet.now() - file.actedMillis;

    if (change.stage().isStopped()
        && change.items().stream().noneMatch(item -> files.get(item).isBad())) {
      if (idleMillis >= HOUR) {
        commit(file, file.effect); // Somebody finds that it was stopped in error, and pushes again.
      }
    } else if (idleMillis >= (file.owner == null ? 15 : 2) * MINUTE) {
      RESTART_REQUEST
          .matcher(reason)
          .results()
          .map(request -> files.get(request.group(1) + ".yml").owner)
          .filter(team ->
              (file.owner == null || file.owner == team) && fleet.pods.containsAll(team.pods))
          .distinct()
          .forEach(team -> {
            file.actedMillis = fleet.now();
            Comparator<Pod> isAskedFor =
                Comparator.comparing(
                    pod -> reason.contains("until then") ? pod.uses(file.head) : !pod.hasCanary);
            world.after(MINUTE, () -> world.replace(team, Collections.max(team.pods, isAskedFor)));
          });
    }
    File culprit = culprit(file, change, all);
    if (culprit == null
        || file.effect != Effect.GOOD
        || !canTry(file.owner == null ? culprit.owner : file.owner)) {
      file.unheldMillis = fleet.now();
    } else if (fleet.now() - file.unheldMillis
        > 2 * MINUTE) { // It takes a few rounds to get a canary.
      heldUp.add(file.name + " by " + culprit.name + ": " + change.items() + " " + reason);
    }
  }

  /**
   * Returns another team's bad file that a change contains, or waits for even through the shared
   * file.
   */
  private @Nullable File culprit(File file, PendingChange change, List<PendingChange> all) {
    String own = change.items() + reason(change);
    boolean waitsForShared = own.contains(SHARED) || own.contains("another change");
    String named =
        all.stream()
            .filter(other -> waitsForShared && other.items().contains(SHARED))
            .map(other -> other.items() + reason(other))
            .collect(Collectors.joining("", own, ""));
    return files.values().stream()
        .filter(other ->
            other != file && other.owner != null && other.isBad() && named.contains(other.name))
        .findFirst()
        .orElse(null);
  }

  private boolean canTry(Deployment team) {
    return team.style != Style.READS_ONCE
        && team.pods.stream()
            .anyMatch(pod ->
                fleet.pods.contains(pod)
                    && !pod.isUnready
                    && Collections.disjoint(pod.effects, TrialSimulation.HARMS));
  }

  private String reason(PendingChange change) {
    Rollout rollout = Rollouts.find(fleet.store.local(), Fleet.NS, change.items().first());
    return rollout == null || change.obstacle() != null
        ? String.valueOf(change.reason())
        : rollout.plan().reason();
  }

  private Bytes published(String item) {
    return Configs.find(fleet.store.local(), Fleet.NS, item).data();
  }

  @Override
  public void close() {
    fleet.close();
  }
}
