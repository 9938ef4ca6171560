package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import dev.muster.config.change.source.Overtaking;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.service.problem.ProblemScans;
import dev.muster.supervision.controller.Pod.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each scenario twice, once with scrambled explanations, and compares all decisions. */
@Tag("extended")
class ExplanationsTest {

  private static final class Applications extends SupervisedFleet {}

  enum Scenario {
    /** The rollout asks Muster for a start without the change. */
    RETEST_OF_A_SINGLE_PROCESS(world -> {
      world.template = pod -> pod.isSingle = true;
      world.deploy(1, "cart");
      world.isUnready = world.commit("cart.yml");
      world.run(8 * MINUTE);
    }),
    /** The restarts tell the rollout that their doubt is inconclusive. */
    LOST_TRAFFIC(world -> {
      world.deploy(2, "cart");
      world.getsNoTraffic = world.commit("cart.yml");
      world.run(10 * MINUTE);
    }),
    /** Only the failing application has a problem. */
    FAILURE_ELSEWHERE(world -> {
      world.deploy(2, "cart", "d", "e", "f", "stock");
      world.isUnready = world.write("application.yml").and(pod -> pod.slot < 2);
      world.run(6 * MINUTE);
    }),
    /** Commits queue for a process, and one cannot overtake the other. */
    OVERTAKING(world -> {
      world.template = pod -> pod.optsIn = false;
      world.deploy(1, "cart", "stock");
      world.fleet.author.configure(ChangeRule.Update.NONE, Fleet.plan("50:2m,100"));
      var source = new SimulatedSource(world.fleet, true);
      source.commit("application.yml", world.fleet.author.content(Effect.GOOD));
      source.commit("stock.yml", world.fleet.author.content(Effect.GOOD));
      source.commit("cart.yml", world.fleet.author.content(Effect.RESTART));
      for (int i = 0; i < 120; i++) {
        world.run(5 * SECOND);
        source.syncIfNeeded();
      }
    });

    @SuppressWarnings("ImmutableEnumChecker") // The steps capture nothing.
    final Consumer<SupervisedFleet> steps;

    Scenario(Consumer<SupervisedFleet> steps) {
      this.steps = steps;
    }
  }

  @ParameterizedTest
  @EnumSource(Scenario.class)
  void scramblingTheExplanationsChangesNoDecision(Scenario scenario) {
    assertIterableEquals(decisions(scenario, false), decisions(scenario, true));
  }

  private static List<String> decisions(Scenario scenario, boolean scrambles) {
    var world = new Applications();
    var scrambler = new Scrambler(world.fleet);
    List<String> trace = new ArrayList<>();
    world.fleet.afterTick =
        () -> {
          if (scrambles) {
            scrambler.scramble();
          }
          trace.add(describe(world));
        };
    scenario.steps.accept(world);
    world.close();
    assertEquals(scrambles, scrambler.writes > 0);
    return trace;
  }

  private static String describe(SupervisedFleet world) {
    Fleet fleet = world.fleet;
    return List.of(
            world.restarted(),
            new ProblemScans(fleet.store).withRestarts(),
            fleet.optIns.restarts().records().stream()
                .map(each -> each.progress().stage())
                .toList(),
            ChangeRollout.list(fleet.store.local(), Fleet.NS).stream()
                .map(each ->
                    List.of(
                        each.itemNames(),
                        each.plan().status(),
                        each.plan().audience().percent(),
                        each.first().roster().canaries().keySet(),
                        Overtaking.awaitsItsTurn(each.plan())))
                .toList())
        .toString();
  }
}
