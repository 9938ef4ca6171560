package dev.muster.cluster.robustness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.history.ObservedValue;
import dev.muster.cluster.history.WatchHistory;
import dev.muster.cluster.robustness.ContentionChecker.Acquisition;
import dev.muster.cluster.robustness.ContentionChecker.Crash;
import dev.muster.cluster.robustness.ContentionChecker.FaultWindow;
import dev.muster.cluster.robustness.ContentionChecker.ResourceEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the checker of {@link Contention} detects each violation and accepts a valid run. */
class ContentionCheckerTest {
  private static final String LOCK = "locks/a";
  private static final String ELECTION = "elections/e";
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final long SECOND = 1_000_000_000;

  private static ContentionChecker checker(FaultWindow... outages) {
    return checker(List.of(), outages);
  }

  private static ContentionChecker checker(List<Acquisition> acquisitions, FaultWindow... outages) {
    return new ContentionChecker(
        Map.of(LOCK, Contention.WRITE_LOCK_PERMITS, ELECTION, 1), acquisitions, List.of(outages));
  }

  /** Returns an event that arrived at the given second. */
  private static ResourceEvent event(
      String type, String session, long token, long revision, long second) {
    int permits = type.equals("elected") ? 1 : Contention.WRITE_LOCK_PERMITS;
    return new ResourceEvent(type, session, permits, token, revision, second * SECOND);
  }

  private static ResourceEvent event(String type, String session, long token, long revision) {
    return event(type, session, token, revision, revision);
  }

  private static void assertViolation(String expected, List<String> violations) {
    assertTrue(violations.stream().anyMatch(each -> each.contains(expected)), violations::toString);
  }

  @Test
  void acceptsValidRun() {
    ContentionChecker checker =
        checker(
            List.of(
                new Acquisition(LOCK, "one", 1, 0, 10), new Acquisition(LOCK, "two", 4, 5, 40)));
    List<ResourceEvent> events =
        List.of(
            event("granted", "one", 1, 1),
            event("queued", "two", -1, 2),
            event("queued", "three", -1, 3),
            event("granted", "two", 4, 4),
            event("gone", "one", 1, 4),
            event("left", "two", -1, 4),
            event("gone", "two", 4, 6),
            event("left", "three", -1, 6),
            event("granted", "three", 6, 6));

    assertEquals(List.of(), checker.checkGrants(LOCK, events));
    assertEquals(List.of(), checker.checkCrashes(List.of(new Crash("two", 4 * SECOND)), TTL));
    assertEquals(List.of(), checker.checkWrites(written(5, 4)));
  }

  @Test
  void detectsTwoHolders() {
    assertViolation(
        "exceeds the capacity",
        checker()
            .checkGrants(
                LOCK, List.of(event("granted", "one", 1, 1), event("granted", "two", 2, 2))));
  }

  @Test
  void detectsDecreasingTokens() {
    assertViolation(
        "follows token 3",
        checker()
            .checkGrants(
                LOCK,
                List.of(
                    event("granted", "one", 3, 3),
                    event("gone", "one", 3, 4),
                    event("granted", "two", 2, 5))));
  }

  @Test
  void detectsQueueJumping() {
    assertViolation(
        "overtakes two",
        checker()
            .checkGrants(
                LOCK,
                List.of(
                    event("granted", "one", 1, 1),
                    event("queued", "two", -1, 2),
                    event("queued", "three", -1, 3),
                    event("gone", "one", 1, 4),
                    event("left", "three", -1, 4),
                    event("granted", "three", 4, 4))));
  }

  @Test
  void detectsGrantsOutOfRealTimeOrder() {
    ContentionChecker checker =
        checker(
            List.of(
                new Acquisition(LOCK, "two", 3, 0, 10), new Acquisition(LOCK, "one", 1, 20, 30)));
    assertViolation(
        "was requested after",
        checker.checkGrants(
            LOCK,
            List.of(
                event("granted", "one", 1, 1),
                event("gone", "one", 1, 2),
                event("granted", "two", 3, 3))));
  }

  @Test
  void detectsWritesWithStaleToken() {
    ContentionChecker checker = checker();
    checker.checkGrants(LOCK, List.of(event("granted", "one", 1, 1), event("gone", "one", 1, 3)));

    assertEquals(List.of(), checker.checkWrites(written(2, 1)));
    assertViolation("landed at revision 3", checker.checkWrites(written(3, 1)));
    assertViolation("never granted", checker.checkWrites(written(2, 9)));
  }

  private static List<WatchHistory> written(long revision, long token) {
    ObservedValue observation =
        new ObservedValue(revision, "item", ContentionChecker.value(LOCK, token, 0));
    return List.of(new WatchHistory("writes", "", 0, revision, List.of(observation)));
  }

  @Test
  void detectsCrashedHolderThatIsNotEvicted() {
    List<ResourceEvent> events =
        List.of(event("granted", "one", 1, 1, 1), event("gone", "one", 1, 2, 40));
    List<Crash> crashes = List.of(new Crash("one", 2 * SECOND));

    ContentionChecker withoutOutage = checker();
    withoutOutage.checkGrants(LOCK, events);
    assertViolation("blocked others for PT38S", withoutOutage.checkCrashes(crashes, TTL));
    assertViolation(
        "never released", withoutOutage.checkCrashes(List.of(new Crash("two", 0)), TTL));

    ContentionChecker withOutage = checker(new FaultWindow(3 * SECOND, 30 * SECOND));
    withOutage.checkGrants(LOCK, events);
    assertEquals(List.of(), withOutage.checkCrashes(crashes, TTL));
  }

  @Test
  void detectsStalledElection() {
    assertViolation(
        "without a leader",
        checker()
            .checkGrants(
                ELECTION,
                List.of(
                    event("elected", "one", 1, 1, 1),
                    event("queued", "two", -1, 2, 2),
                    event("gone", "one", 1, 3, 3),
                    event("left", "two", -1, 4, 20),
                    event("elected", "two", 4, 4, 20))));
  }
}
