package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.ContentionJudge.Acquisition;
import dev.muster.cluster.ContentionJudge.Death;
import dev.muster.cluster.ContentionJudge.Happening;
import dev.muster.cluster.ContentionJudge.Trouble;
import dev.muster.cluster.history.Sighting;
import dev.muster.cluster.history.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests that the checker of {@link ContentionIT} detects each violation and accepts a valid run.
 */
class ContentionJudgeTest {
  private static final String LOCK = "locks/a";
  private static final String ELECTION = "elections/e";
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final long SECOND = 1_000_000_000;

  private static ContentionJudge judge(Trouble... troubles) {
    return judge(List.of(), troubles);
  }

  private static ContentionJudge judge(List<Acquisition> acquisitions, Trouble... troubles) {
    return new ContentionJudge(
        Map.of(LOCK, Contention.WRITER, ELECTION, 1), acquisitions, List.of(troubles));
  }

  /** Returns an event that arrived at the given second. */
  private static Happening event(
      String type, String session, long token, long revision, long second) {
    int permits = type.equals("elected") ? 1 : Contention.WRITER;
    return new Happening(type, session, permits, token, revision, second * SECOND);
  }

  private static Happening event(String type, String session, long token, long revision) {
    return event(type, session, token, revision, revision);
  }

  private static void finds(String what, List<String> violations) {
    assertTrue(violations.stream().anyMatch(each -> each.contains(what)), violations::toString);
  }

  @Test
  void whatIsAsPromisedIsInnocent() {
    ContentionJudge judge =
        judge(
            List.of(
                new Acquisition(LOCK, "one", 1, 0, 10), new Acquisition(LOCK, "two", 4, 5, 40)));
    List<Happening> events =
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

    assertEquals(List.of(), judge.grants(LOCK, events));
    assertEquals(List.of(), judge.deaths(List.of(new Death("two", 4 * SECOND)), TTL));
    assertEquals(List.of(), judge.writes(written(5, 4)));
  }

  @Test
  void twoHoldersAreFound() {
    finds(
        "exceeds the capacity",
        judge()
            .grants(LOCK, List.of(event("granted", "one", 1, 1), event("granted", "two", 2, 2))));
  }

  @Test
  void tokensThatDoNotGrowAreFound() {
    finds(
        "follows token 3",
        judge()
            .grants(
                LOCK,
                List.of(
                    event("granted", "one", 3, 3),
                    event("gone", "one", 3, 4),
                    event("granted", "two", 2, 5))));
  }

  @Test
  void whoOvertakesIsFound() {
    finds(
        "overtakes two",
        judge()
            .grants(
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
  void aGrantThatIsOlderThanOneThatWasToldBeforeIsFound() {
    ContentionJudge judge =
        judge(
            List.of(
                new Acquisition(LOCK, "two", 3, 0, 10), new Acquisition(LOCK, "one", 1, 20, 30)));
    finds(
        "was requested after",
        judge.grants(
            LOCK,
            List.of(
                event("granted", "one", 1, 1),
                event("gone", "one", 1, 2),
                event("granted", "two", 3, 3))));
  }

  @Test
  void writesPastTheEndOfATokenAreFound() {
    ContentionJudge judge = judge();
    judge.grants(LOCK, List.of(event("granted", "one", 1, 1), event("gone", "one", 1, 3)));

    assertEquals(List.of(), judge.writes(written(2, 1)));
    finds("landed at revision 3", judge.writes(written(3, 1)));
    finds("never granted", judge.writes(written(2, 9)));
  }

  private static List<Watcher> written(long revision, long token) {
    Sighting sighting = new Sighting(revision, "item", ContentionJudge.value(LOCK, token, 0));
    return List.of(new Watcher("writes", "", 0, revision, List.of(sighting)));
  }

  @Test
  void aDeadOneThatStaysInTheWayIsFound() {
    List<Happening> events =
        List.of(event("granted", "one", 1, 1, 1), event("gone", "one", 1, 2, 40));
    List<Death> deaths = List.of(new Death("one", 2 * SECOND));

    ContentionJudge calm = judge();
    calm.grants(LOCK, events);
    finds("blocked others for PT38S", calm.deaths(deaths, TTL));
    finds("never released", calm.deaths(List.of(new Death("two", 0)), TTL));

    ContentionJudge troubled = judge(new Trouble(3 * SECOND, 30 * SECOND));
    troubled.grants(LOCK, events);
    assertEquals(List.of(), troubled.deaths(deaths, TTL));
  }

  @Test
  void anElectionThatNobodyWinsThoughSomebodyStandsIsFound() {
    finds(
        "without a leader",
        judge()
            .grants(
                ELECTION,
                List.of(
                    event("elected", "one", 1, 1, 1),
                    event("queued", "two", -1, 2, 2),
                    event("gone", "one", 1, 3, 3),
                    event("left", "two", -1, 4, 20),
                    event("elected", "two", 4, 4, 20))));
  }
}
