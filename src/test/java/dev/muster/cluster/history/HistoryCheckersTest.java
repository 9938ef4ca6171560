package dev.muster.cluster.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.history.OperationResult.Done;
import dev.muster.cluster.history.OperationResult.Unknown;
import dev.muster.cluster.history.Request.CompareAndSet;
import dev.muster.cluster.history.Request.Delete;
import dev.muster.cluster.history.Request.Write;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests that the watch, read, revision and counter checkers accept valid runs and detect each
 * anomaly.
 */
class HistoryCheckersTest {
  private static final List<Operation> WRITES =
      List.of(
          write(1, 2, "a/1", "one", new Done(1)),
          write(3, 4, "b/1", "two", new Done(2)),
          write(5, 0, "a/2", "three", new Unknown()),
          write(6, 7, "a/1", "four", new Done(4)),
          new Operation("c", "a/1", new Delete(), new Done(5), 8, 9),
          write(10, 11, "a/3", "five", new Done(6)));

  private static final ObservedValue ONE = new ObservedValue(1, "a/1", "one");
  private static final ObservedValue THREE = new ObservedValue(3, "a/2", "three");
  private static final ObservedValue FOUR = new ObservedValue(4, "a/1", "four");
  private static final ObservedValue GONE = new ObservedValue(5, "a/1", null);
  private static final ObservedValue FIVE = new ObservedValue(6, "a/3", "five");

  @Test
  void acceptsAWatcherThatSawAll() {
    assertEquals(List.of(), watched(ONE, THREE, FOUR, GONE, FIVE));
  }

  @Test
  void catchesAWatcherThatMissedOne() {
    assertEquals(List.of("w never received 4 a/1 = 'four'"), watched(ONE, THREE, GONE, FIVE));
  }

  @Test
  void catchesAnUnacknowledgedWriteThatOnlyOneWatcherSaw() {
    WatchHistory all = new WatchHistory("all", "a/", 0, 6, List.of(ONE, THREE, FOUR, GONE, FIVE));
    WatchHistory some = new WatchHistory("some", "a/", 0, 6, List.of(ONE, FOUR, GONE, FIVE));
    assertEquals(
        List.of("some never received 3 a/2 = 'three'"),
        new Timeline(WRITES, List.of(all, some)).violations());
  }

  @Test
  void catchesAWatcherThatSawOneTwiceOrLate() {
    assertEquals(1, watched(ONE, ONE, THREE, FOUR, GONE, FIVE).size());
    assertEquals(1, watched(ONE, FOUR, THREE, GONE, FIVE).size());
  }

  @Test
  void catchesAPhantomAndADoubleApply() {
    ObservedValue phantom = new ObservedValue(7, "a/9", "nobody's");
    assertEquals(1, watched(ONE, THREE, FOUR, GONE, FIVE, phantom).size());
    ObservedValue again = new ObservedValue(7, "a/2", "three");
    assertEquals(1, watched(ONE, THREE, FOUR, GONE, FIVE, again).size());
    ObservedValue acknowledgedAgain = new ObservedValue(7, "a/3", "five");
    assertEquals(1, watched(ONE, THREE, FOUR, GONE, FIVE, acknowledgedAgain).size());
  }

  @Test
  void catchesAForeignPrefix() {
    assertEquals(
        1, watched(ONE, new ObservedValue(2, "b/1", "two"), THREE, FOUR, GONE, FIVE).size());
  }

  @Test
  void pollerMaySkipChangesButMustSeeTheLastInOrder() {
    Timeline timeline = new Timeline(WRITES, List.of());
    assertEquals(List.of(), timeline.violationsOfPoller("p", "a/3", List.of(FIVE)));
    assertEquals(1, timeline.violationsOfPoller("p", "a/3", List.of()).size());
    assertEquals(List.of(), timeline.violationsOfPoller("p", "a/1", List.of(FOUR, GONE)));
    assertEquals(1, timeline.violationsOfPoller("p", "a/1", List.of(FOUR)).size());
    assertEquals(1, timeline.violationsOfPoller("p", "a/1", List.of(FOUR, ONE, GONE)).size());
    ObservedValue phantom = new ObservedValue(4, "a/1", "nobody's");
    assertEquals(1, timeline.violationsOfPoller("p", "a/1", List.of(phantom, GONE)).size());
  }

  @Test
  void finalStateMustContainAcknowledgedWrites() {
    Timeline timeline = new Timeline(WRITES, List.of());
    ObservedValue two = new ObservedValue(2, "b/1", "two");
    assertEquals(List.of(), timeline.violationsOfFinalState("n1", Map.of("b/1", two, "a/3", FIVE)));
    assertEquals(1, timeline.violationsOfFinalState("n1", Map.of("b/1", two)).size());
    assertEquals(
        1,
        timeline.violationsOfFinalState("n1", Map.of("b/1", two, "a/3", FIVE, "a/1", FOUR)).size());
    assertEquals(
        1,
        timeline.violationsOfFinalState("n1", Map.of("b/1", two, "a/3", FIVE, "x", FIVE)).size());
  }

  @Test
  void catchesTwoChangesOfOneRevision() {
    List<Operation> writes =
        List.of(write(1, 2, "a", "x", new Done(1)), write(3, 4, "b", "y", new Done(1)));
    assertEquals(1, new Timeline(writes, List.of()).violations().size());
    assertEquals(1, RevisionOrder.violations(writes).size());
  }

  @Test
  void revisionsMustFollowRealTimeAcrossKeys() {
    assertEquals(List.of(), RevisionOrder.violations(WRITES));
    assertEquals(
        List.of(),
        RevisionOrder.violations(
            List.of(write(1, 4, "a", "x", new Done(2)), write(3, 5, "b", "y", new Done(1)))));
    assertEquals(
        1,
        RevisionOrder.violations(
                List.of(write(1, 2, "a", "x", new Done(2)), write(3, 5, "b", "y", new Done(1))))
            .size());
  }

  @Test
  void readsMustBeMonotonic() {
    RecordedRead first = new RecordedRead("r", "n1", 5, "a/1", FOUR);
    assertEquals(List.of(), MonotonicReadChecker.violations(List.of(first, first)));
    assertEquals(
        1,
        MonotonicReadChecker.violations(List.of(first, new RecordedRead("r", "n2", 4, "b", null)))
            .size());
    assertEquals(
        1,
        MonotonicReadChecker.violations(List.of(first, new RecordedRead("r", "n2", 6, "a/1", ONE)))
            .size());
    assertEquals(
        1,
        MonotonicReadChecker.violations(List.of(new RecordedRead("r", "n1", 3, "a/1", FOUR)))
            .size());
    ObservedValue other = new ObservedValue(4, "a/1", "another");
    assertEquals(
        1,
        MonotonicReadChecker.violations(
                List.of(first, new RecordedRead("s", "n2", 5, "a/1", other)))
            .size());
  }

  @Test
  void counterMustIncludeAcknowledgedIncrements() {
    List<Operation> counting =
        List.of(
            increment(1, "1", new Done(1)),
            increment(2, "2", new Done(2)),
            increment(3, "3", new Unknown()));
    assertEquals(List.of(), CounterChecker.violations(counting, "n", 2));
    assertEquals(List.of(), CounterChecker.violations(counting, "n", 3));
    assertEquals(1, CounterChecker.violations(counting, "n", 1).size());
    assertEquals(1, CounterChecker.violations(counting, "n", 4).size());
    assertEquals(
        2,
        CounterChecker.violations(
                List.of(increment(1, "1", new Done(1)), increment(2, "1", new Done(2))), "n", 2)
            .size());
  }

  private static List<String> watched(ObservedValue... seen) {
    long upTo = seen[seen.length - 1].revision();
    return new Timeline(WRITES, List.of(new WatchHistory("w", "a/", 0, upTo, Arrays.asList(seen))))
        .violations();
  }

  private static Operation write(
      long at, long end, String key, String value, OperationResult outcome) {
    long returned = outcome instanceof Unknown ? Long.MAX_VALUE : end;
    return new Operation("c", key, new Write(value), outcome, at, returned);
  }

  private static Operation increment(long expected, String value, OperationResult outcome) {
    return new Operation(
        "c", "n", new CompareAndSet(expected, value), outcome, expected, expected + 1);
  }
}
