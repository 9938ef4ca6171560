package dev.muster.supervision.restarter;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.supervision.restarter.Moves.Move;
import dev.muster.supervision.restarter.World.Content;
import dev.muster.supervision.restarter.World.Phase;
import dev.muster.supervision.restarter.World.Pod;
import dev.muster.supervision.restarter.World.Trait;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the {@link RollingUpdate} for small applications, in every order of a few events. No exit
 * may do harm, ordinary events must need no person, and the restarts must end.
 */
class RollingUpdateTest {

  /** No mix of these may need a person. */
  private static final Set<String> ORDINARY =
      Set.of(
          "GOOD write",
          "BAD write",
          "CANNOT_START write",
          "rollback",
          "revocation",
          "fails late",
          "outage",
          "scale up",
          "scale down",
          "deployment",
          "crash",
          "eviction",
          "drain");

  /** Nor may one of these, beside a good write. */
  private static final Set<String> TOLERATED =
      Set.of("NOT_OPTED_IN", "SICK", "MAIL_DOWN", "earlier falls sick", "earlier crash for good");

  private final Map<World, String> traces = new HashMap<>();
  private final Map<World, List<World>> followers = new HashMap<>();

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  @Tag("extended")
  void noOrderOfThreeEventsDoesHarmToSeveralPods(int pods) {
    noOrderOfEventsDoesHarmOrGetsStuck(3, pods, Trait.NONE, 1, false);
  }

  @ParameterizedTest
  @CsvSource({
    "2, 3, SICK, 1, false",
    "2, 3, MAIL_DOWN, 1, false",
    "2, 2, MAIL_DOWN, 1, false",
    "2, 3, NOT_OPTED_IN, 1, false",
    "2, 4, NONE, 1, false",
    "2, 4, NONE, 2, false",
    "3, 1, NONE, 1, false",
    "3, 1, NONE, 1, true"
  })
  void noOrderOfEventsDoesHarmOrGetsStuck(
      int events, int pods, Trait trait, int batch, boolean isSingle) {
    assertNull(violation(events, pods, trait, new Moves(batch, isSingle, world -> world)));
    assertTrue(traces.size() > 500, "worlds: " + traces.size());
    assertFalse(hasCycle(), "restarts and continue can go on for ever");
  }

  @ParameterizedTest
  @CsvSource({
    "pending, a second exit is wasted",
    "size, too few serve",
    "scale-down, restarts are stuck"
  })
  void controlAPolicyThatOverlooksSomethingFails(String overlooked, String expected) {
    Consumer<World> distortion =
        switch (overlooked) {
          case "pending" -> world -> world.pending = 0;
          case "size" -> world -> world.size = 0;
          default -> world -> world.size = Math.max(world.size, 3);
        };
    String violation =
        violation(2, 3, Trait.NONE, new Moves(1, false, world -> world.distorted(distortion)));
    assertTrue(violation != null && violation.startsWith(expected), violation);
  }

  /** Returns the first violation with the steps that lead to it, or null. */
  private String violation(int eventsMax, int pods, Trait trait, Moves rules) {
    World first =
        new World()
            .after(world -> {
              Pod steady = Pod.NEW.in(Phase.STEADY);
              world.pods.addAll(Collections.nCopies(pods, steady));
              world.swap(steady, steady.with(trait));
              world.desired = pods;
            });
    traces.put(first, "");
    for (var queue = new ArrayDeque<>(List.of(first)); !queue.isEmpty(); ) {
      World world = queue.remove();
      List<Move> moves = rules.steps(world);
      if (moves.isEmpty()
          && world.count(world::isOutdated) == 0
          && world.count(world::works) < world.size) {
        moves.add(new Move("ten minutes", world.after(RollingUpdateTest::acceptAfterTenMinutes)));
      }
      if (world.isOutage) {
        moves.add(
            new Move(
                "outage ends",
                world.after(w -> {
                  w.isOutage = false;
                  w.wasted = 0;
                })));
      }
      if (moves.isEmpty() && hasRestartsLeft(world, rules.isSingle())) {
        World continued = world.after(World::accept);
        if (!mayNeedPerson(world, trait) || rules.steps(continued).isEmpty()) {
          return "restarts are stuck after" + traces.get(world);
        }
        moves.add(new Move("continue", continued));
      }
      followers.put(
          world, moves.stream().map(Move::after).filter(each -> !each.equals(world)).toList());
      if (world.events.size() < eventsMax) {
        // Without a write among the events, Muster has nothing to do.
        Moves.events(world).stream()
            .filter(each -> each.after().contents.size() > 1 || world.events.size() < eventsMax - 1)
            .forEach(moves::add);
      }
      for (Move move : moves) {
        String trace = traces.get(world) + " | " + move.name();
        String harm = move.name().equals("exit") ? harm(world, move.after(), rules, pods) : null;
        if (harm != null) {
          return harm + " after" + trace;
        } else if (traces.putIfAbsent(move.after(), trace) == null) {
          queue.add(move.after());
        }
      }
    }
    return null;
  }

  private static void acceptAfterTenMinutes(World world) {
    world.accept();
    world.events.replaceAll(each -> each.startsWith("earlier ") ? each : "earlier " + each);
  }

  /** Muster rightly keeps the last serving process, and stops for content that cannot work. */
  private static boolean hasRestartsLeft(World world, boolean isSingle) {
    int working = world.count(world::works);
    return world.contents.get(world.intended) == Content.GOOD
        && world.count(pod ->
            world.isOutdated(pod)
                && (isSingle || (world.count(Pod::runs) > 1 && (!world.works(pod) || working > 1))))
            > 0;
  }

  private static boolean mayNeedPerson(World world, Trait trait) {
    List<String> causes = new ArrayList<>(world.events);
    if (trait != Trait.NONE) {
      causes.add(trait.name());
    }
    boolean isTolerated =
        causes.size() == 2
            && causes.contains("GOOD write")
            && !Collections.disjoint(causes, TOLERATED);
    return !isTolerated
        && !causes.stream().allMatch(each -> ORDINARY.contains(each.replace("earlier ", "")));
  }

  /** Returns the harm that an exit does in the true world, or null. Draining pods do not serve. */
  private static String harm(World before, World after, Moves rules, int firstPods) {
    int needed = Math.max(before.floor - rules.batch(), rules.isSingle() ? 0 : 1);
    if (after.count(after::works) < before.count(before::works)
        && after.count(pod -> after.works(pod) && !pod.hasPermit()) < needed) {
      return "too few serve";
    } else if (after.wasted > 1) {
      return "a second exit is wasted";
    }
    boolean hasGrown =
        before.events.stream()
            .anyMatch(each -> each.contains("scale up") || each.contains("deployment"));
    return firstPods == 1 && !rules.isSingle() && !hasGrown
        ? "a single process exits without consent"
        : null;
  }

  /** Removes the worlds without a predecessor until none is left, or only cycles are. */
  private boolean hasCycle() {
    Map<World, Integer> predecessors = new HashMap<>();
    followers
        .values()
        .forEach(all -> all.forEach(each -> predecessors.merge(each, 1, Integer::sum)));
    var free = new ArrayDeque<>(followers.keySet());
    free.removeIf(predecessors::containsKey);
    while (!free.isEmpty()) {
      for (World next : followers.get(free.remove())) {
        if (predecessors.compute(next, (key, count) -> count == 1 ? null : count - 1) == null) {
          free.add(next);
        }
      }
    }
    return !predecessors.isEmpty();
  }
}
