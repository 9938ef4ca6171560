package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.ChangeRecord;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.service.problem.ProblemScans;
import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import dev.muster.supervision.traffic.Traffic;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the settings of Kafka consumers that stay healthy, log nothing and serve no requests. */
@Tag("extended")
class LostTopicTest extends SupervisedFleet {
  private int partitions = 6;
  private Predicate<Pod> stopsConsuming = pod -> false;
  private Predicate<Pod> usesOtherTopic = pod -> false;
  private Predicate<Pod> cannotLook = pod -> false;

  @BeforeEach
  void consume() {
    getsNoTraffic = pod -> true;
    template =
        pod ->
            pod.sources =
                (counter, tick) -> {
                  counter.log("app", 0);
                  counter.topics = cannotLook.test(pod) ? List.of() : assignment(pod);
                };
  }

  /** Deals the partitions from the oldest member on, so that a canary is the first to get none. */
  private List<String> assignment(Pod pod) {
    List<Pod> group =
        fleet.pods.stream()
            .filter(each -> each.isUp && !stopsConsuming.test(each))
            .filter(each -> usesOtherTopic.test(each) == usesOtherTopic.test(pod))
            .sorted(Comparator.comparingLong(each -> each.readyMillis))
            .toList();
    String topic = usesOtherTopic.test(pod) ? "ordres" : "orders";
    return IntStream.range(0, group.isEmpty() ? 0 : partitions)
        .filter(partition -> group.get(partition % group.size()) == pod)
        .boxed()
        .max(Integer::compare)
        .map(highest -> List.of("topic:*=0", "topic:" + topic + "=" + highest))
        .orElse(List.of("topic:*=0"));
  }

  /** Checks that a bad change is stopped, and never runs in more than one process. */
  private void awaitStop(boolean hasCanary, Predicate<Pod> bad) {
    await(
        12,
        () -> {
          assertTrue(slots.stream().filter(bad).count() <= 1, this::describe);
          return hasCanary
              ? fleet.outcome().startsWith("halted")
              : fleet.optIns.restarts().records().get(0).progress().stage() == Stage.STOPPED;
        });
    if (hasCanary) {
      assertTrue(fleet.rollout().plan().why().has(ReasonKind.LOST_TOPICS), this::describe);
    } else {
      assertProgress("cart", Stage.STOPPED, ReasonKind.LOST_TOPICS);
    }
  }

  private void accept(boolean hasCanary) {
    if (hasCanary) {
      fleet.author.update(plan ->
          plan.withChecks(plan.checks().ignoringRequests()).withStatus(RolloutStatus.RUNNING, ""));
    } else {
      runNamedCommand();
    }
  }

  @ParameterizedTest
  @CsvSource({"true,OWN,false", "true,JOB,true", "false,OWN,true", "false,JOB,false"})
  void aStoppedConsumerCostsOneProcessAndIsUndone(boolean hasCanary, Style style, boolean names) {
    keepsNames = names;
    partitions = 2;
    deploy(style, 2, "cart");
    stopsConsuming = change(hasCanary);
    awaitStop(hasCanary, stopsConsuming);
    if (!hasCanary) {
      run(20 * MINUTE);
      fleet.author.rollBack("cart.yml");
    }
    awaitAll(4, stopsConsuming.negate());
    assertRestarts(2);
  }

  @ParameterizedTest
  @CsvSource({"true,rollout resume --requests ignore cart.yml", "false,restarts continue cart"})
  void oneCommandAcceptsANewTopicButNotTheNextMistake(boolean hasCanary, String command) {
    deploy(4, "cart");
    usesOtherTopic = change(hasCanary);
    awaitStop(hasCanary, usesOtherTopic);
    String why = hasCanary ? fleet.outcome() : problems().toString();
    assertTrue(
        why.matches(".*`orders`.*`ordres`.*'muster -n " + Fleet.NS + " " + command + ".*"), why);

    accept(hasCanary);
    awaitAll(20, usesOtherTopic);

    stopsConsuming = change(hasCanary);
    awaitStop(hasCanary, stopsConsuming);
  }

  @Test
  void continuingForAnotherReasonAcceptsNoLostTopic() {
    deploy(2, "cart");
    slots.forEach(pod -> pod.losesKeys = true);
    stopsConsuming = write("cart.yml");
    run(MINUTE);
    assertProgress("cart", Stage.STOPPED, ReasonKind.LOSES_KEYS);
    runNamedCommand();
    awaitStop(false, stopsConsuming);
  }

  @Test
  void aPartitionThatIsHeldForMomentsDoesNotCount() {
    deploy(3, "cart");
    Predicate<Pod> bad = write("cart.yml");
    stopsConsuming = bad.and(pod -> fleet.now() % (20 * SECOND) >= 10 * SECOND);
    awaitStop(false, bad);
    accept(false);
    awaitAll(6, bad);
  }

  @Test
  void aLiveChangeIsJudgedToo() {
    deploy(2, "cart");
    fleet.author.commit(PLAN, Effect.GOOD, "cart.yml");
    stopsConsuming = pod -> pod.hasCanary;
    awaitStop(true, stopsConsuming);
    assertRestarts(0);
  }

  @Test
  void aCanaryThatAPersonRestartsMuchLaterIsJudgedToo() {
    template = template.andThen(pod -> pod.optsIn = false);
    deploy(2, "cart");
    stopsConsuming = commit("cart.yml");
    run(20 * MINUTE);
    fleet.stop(fleet.canaries().get(0));
    awaitStop(true, stopsConsuming);

    fleet.author.update(plan -> plan.withStatus(RolloutStatus.RUNNING, ""));
    awaitStop(true, stopsConsuming);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theEarlierTopicsSurviveALeaderWithoutHistory(boolean hasCanary) {
    deploy(2, "cart");
    stopsConsuming = change(hasCanary);
    run(4 * MINUTE);
    fleet.traffic = new Traffic(fleet::now);
    fleet.electLeader();
    awaitStop(hasCanary, stopsConsuming);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewLeaderKnowsThatAProcessWasIdle(boolean hasCanary) {
    partitions = 2;
    deploy(3, "cart");
    Predicate<Pod> good = change(hasCanary);
    await(5, () -> slots.stream().anyMatch(good));
    fleet.traffic = new Traffic(fleet::now);
    fleet.electLeader();
    awaitAll(15, good);
  }

  @Test
  void rebalancesBeforeAndAfterTheChangeLetNothingPass() {
    deploy(2, "cart");
    stopsConsuming = pod -> true;
    run(20 * SECOND);
    Predicate<Pod> bad = write("cart.yml");
    run(10 * SECOND);
    stopsConsuming = bad.or(pod -> fleet.now() % MINUTE < 20 * SECOND);
    awaitStop(false, bad);
  }

  @ParameterizedTest
  @CsvSource({
    "true,true,0",
    "true,true,60",
    "true,true,90",
    "true,false,0",
    "false,false,0",
    "false,true,0"
  })
  void theVictimOfAMistakeIsNoStandbyForTheNext(boolean first, boolean second, int pauseSeconds) {
    deploy(2, "cart");
    stopsConsuming = change(first);
    awaitStop(first, stopsConsuming);
    if (first) {
      fleet.author.abort();
    }
    run(pauseSeconds * SECOND);
    stopsConsuming = stopsConsuming.or(change(second));
    run(MINUTE);
    awaitStop(second, stopsConsuming);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rollback", "write", "rollout"})
  void anUndoIsNeverHeld(String way) {
    deploy(2, "cart");
    awaitAll(5, write("cart.yml"));
    Content before = Content.of(Configs.find(fleet.store.local(), Fleet.NS, "cart.yml"));
    usesOtherTopic = write("cart.yml");
    awaitStop(false, usesOtherTopic);
    accept(false);
    awaitAll(5, usesOtherTopic);
    run(2 * MINUTE);

    switch (way) {
      case "rollback" -> fleet.author.rollBack("cart.yml");
      case "write" -> fleet.author.publish("cart.yml", before);
      default -> fleet.author.propose(PLAN, () -> before, "cart.yml");
    }
    awaitAll(10, usesOtherTopic.negate());
  }

  @ParameterizedTest
  @CsvSource({"1,2", "2,3", "2,2", "6,3"})
  void goodChangesArriveOneAfterAnother(int count, int processes) {
    partitions = count;
    deploy(processes, "cart");
    awaitAll(12, commit("cart.yml"));
    awaitAll(8, write("cart.yml"));
    awaitAll(12, commit("cart.yml"));
    assertRestarts(3 * processes);
    assertFalse(fleet.events().toString().contains("`orders`"), fleet.events()::toString);
  }

  @Test
  void aProcessThatCannotLookIsNotDoubted() {
    deploy(2, "cart");
    cannotLook = commit("cart.yml");
    awaitAll(10, cannotLook);
  }

  @Test
  void aTopicThatThePeersHaveLostTooIsNoDoubt() {
    deploy(2, "cart");
    Predicate<Pod> good = commit("cart.yml");
    awaitDrain();
    stopsConsuming = pod -> true;
    awaitAll(10, good);
  }

  @ParameterizedTest
  @CsvSource({"6,true", "1,false"})
  void aPassNamesThePartitionsOnlyIfTheyWereCompared(int count, boolean isNamed) {
    partitions = count;
    deploy(2, "cart");
    setBakeTime(2 * MINUTE);
    fleet.author.publish("cart.yml", Effect.GOOD);
    run(4 * MINUTE);
    assertEquals(Bake.Outcome.PASSED, fleet.bake("cart.yml").outcome());
    assertEquals(isNamed, fleet.bake("cart.yml").why().text().contains("Kafka"), this::describe);
  }

  /** The canary has joined last, so the only partition stays with its peer. */
  @ParameterizedTest
  @CsvSource({"1,true", "6,false"})
  void aPassSaysThatASmallTopicCouldNotBeJudged(int count, boolean isNamed) {
    partitions = count;
    deploy(2, "cart");
    commit("cart.yml");
    await(10, () -> fleet.rollout() == null);
    long revision =
        Configs.find(fleet.store.local(), Fleet.NS, "cart.yml").stat().modifiedRevision();
    Reason why =
        ChangeRecord.at(fleet.store.local(), Fleet.NS, revision)
            .findFirst()
            .orElseThrow()
            .canary()
            .why();
    assertEquals(isNamed, why.has(ReasonKind.TOPICS_NOT_JUDGED, "cart"), why::text);
    assertEquals(isNamed, why.text().contains("`orders`"), why::text);
  }

  /** Scans after each round, as a node does, and returns the latest problems. */
  private Supplier<String> watchCounts() {
    Supplier<List<String>> scan = new ProblemScans(fleet.store).ofCounts(fleet.traffic);
    fleet.afterTick =
        () -> {
          var unused = scan.get();
        };
    return () -> String.join("\n", scan.get());
  }

  @ParameterizedTest
  @CsvSource({"1,false", "6,false", "1,true"})
  void aTopicThatAllProcessesLoseIsAProblemUntilTheRollback(int count, boolean needsRestart) {
    partitions = count;
    deploy(3, "cart");
    Supplier<String> problems = watchCounts();
    Content bad = fleet.author.content(needsRestart ? Effect.RESTART : Effect.GOOD);
    fleet.author.publish("cart.yml", bad);
    usesOtherTopic = pod -> pod.uses(bad.data());
    awaitAll(10, usesOtherTopic);
    await(2, () -> problems.get().contains("holds a partition of `orders`"));
    run(30 * MINUTE);
    assertTrue(problems.get().contains("`orders`"), problems);

    fleet.author.rollBack("cart.yml");
    awaitAll(10, usesOtherTopic.negate());
    run(3 * MINUTE);
    assertEquals("", problems.get());
  }

  @ParameterizedTest
  @CsvSource({"0,45", "180,600"})
  void neitherARebalanceNorALaterOutageIsBlamedOnAChange(int afterSeconds, int seconds) {
    deploy(2, "cart");
    Supplier<String> problems = watchCounts();
    fleet.afterTick = () -> assertEquals("", problems.get());
    fleet.author.publish("cart.yml", Effect.GOOD);
    run(afterSeconds * SECOND);
    stopsConsuming = pod -> true;
    run(seconds * SECOND);
    stopsConsuming = pod -> false;
    run(2 * MINUTE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAcceptedMoveIsNoProblem(boolean hasCanary) {
    deploy(2, "cart");
    Supplier<String> problems = watchCounts();
    fleet.afterTick = () -> assertEquals("", problems.get());
    usesOtherTopic = change(hasCanary);
    awaitStop(hasCanary, usesOtherTopic);
    accept(hasCanary);
    awaitAll(20, usesOtherTopic);
    run(3 * MINUTE);
  }
}
