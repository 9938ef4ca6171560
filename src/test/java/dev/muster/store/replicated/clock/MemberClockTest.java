package dev.muster.store.replicated.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ClusterStatus.Member;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members that share one log. The test sets their wall clocks and lets time pass. */
class MemberClockTest {
  private static final long HOUR = 3_600_000;
  private static final long DAYS_40 = 40 * 24 * HOUR;
  private static final long START = 1_700_000_000_000L;

  private final long[] errorsMillis = new long[3];
  private final List<MemberClock> clocks = new ArrayList<>();
  private long trueMillis = START;
  private int leader;

  private State state = State.EMPTY;

  @ParameterizedTest
  @CsvSource({"0, 1", "0, -1", "1, 1", "1, -1"})
  void oneWrongClockChangesNothing(int member, int direction) {
    found();
    errorsMillis[member] = direction * DAYS_40;
    run(300);
    leader = 1 - leader;
    run(300);
    assertTime(trueMillis, 600);
    assertEquals(direction * DAYS_40, clocks.get(2).skewMillis("n" + member));

    restart(HOUR);
    assertTime(trueMillis, 600);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void followsTheMajorityOnceItPersistsWithoutChangingAges(int direction) {
    found();
    run(10);
    errorsMillis[1] = errorsMillis[2] = direction * DAYS_40;
    run(59);
    assertTime(trueMillis, 69);
    run(2);
    assertTime(trueMillis + direction * DAYS_40, 71);

    errorsMillis[1] = 0;
    run(61);
    assertTime(trueMillis, 132);
  }

  @Test
  void restartLosesLessThanAMinuteOfIdleTime() {
    found();
    run(170);
    restart(0);
    assertTime(trueMillis, 120);
  }

  @Test
  void isNotSetUntilItHasCaughtUpWithDowntime() {
    found();
    trueMillis += HOUR;
    startProcesses();
    report();
    clocks.get(leader).start();
    assertFalse(clocks.get(leader).isSet(members()));
    exchange();
    assertTrue(clocks.get(leader).isSet(members()));
  }

  @Test
  void recoversAStateWhoseTimeIsAhead() {
    apply(START, List.of(new Command.EnableFeature(Feature.BASELINE)));
    apply(START + DAYS_40, List.of());
    restart(10_000);
    append(new Command.EnableFeature(Feature.CLUSTER_CLOCK));
    assertEquals(trueMillis, state.timeMillis());
    run(5);
    assertTime(trueMillis, 15);
    assertEquals(5_000, clocks.get(0).ageMillis(START + DAYS_40));
  }

  @Test
  void wrongClockIsLimitedByTheState() {
    found();
    assertEquals(START + 5, state.plausibleMillis(START + 5));
    assertEquals(START, state.plausibleMillis(START - HOUR));
    assertEquals(START + 61_000, state.plausibleMillis(START + HOUR));
  }

  /** Checks every member's time, and its age of an event at the start. */
  private void assertTime(long millis, long ageSeconds) {
    for (MemberClock clock : clocks) {
      assertEquals(millis, clock.millis());
      assertEquals(ageSeconds * 1_000, clock.ageMillis(START));
    }
  }

  private void found() {
    restart(0);
    append(new Command.EnableFeature(Feature.CLUSTER_CLOCK));
  }

  private void restart(long downtimeMillis) {
    trueMillis += downtimeMillis;
    startProcesses();
    exchange();
    exchange();
  }

  private void startProcesses() {
    clocks.clear();
    for (int i = 0; i < 3; i++) {
      int member = i;
      long bootMillis = trueMillis + member * HOUR;
      clocks.add(
          new MemberClock(
              "n" + i,
              storeOf("n" + i),
              () -> trueMillis + errorsMillis[member],
              () -> trueMillis - bootMillis));
    }
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      trueMillis += 1_000;
      exchange();
    }
  }

  private void exchange() {
    report();
    clocks.forEach(MemberClock::tick);
  }

  private void report() {
    for (int from = 0; from < 3; from++) {
      for (int to = 0; to < 3; to++) {
        if (from != to) {
          clocks.get(to).onReport("n" + from, from == leader, clocks.get(from).report());
        }
      }
    }
  }

  private void append(Command... commands) {
    apply(clocks.get(leader).stampMillis(), List.of(commands));
  }

  private void apply(long stampMillis, List<Command> commands) {
    long next = state.applied() + 1;
    state = state.apply(next, new Entry(stampMillis, "n", 1, next, commands)).state();
  }

  private List<Member> members() {
    return Stream.of("n0", "n1", "n2").map(name -> new Member(name, true, null)).toList();
  }

  private ReplicatedStore storeOf(String name) {
    return new ForwardingStore(new LocalStore()) {
      @Override
      public State local() {
        return state;
      }

      @Override
      public ClusterStatus status() {
        return new ClusterStatus(name, "n" + leader, 1, 0, 0, 0, 0, true, members());
      }

      @Override
      public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
        append(command);
        return CompletableFuture.completedFuture(
            new Applied(new Reply.Done(state.revision(), List.of()), state));
      }

      @Override
      public CompletableFuture<State> barrier() {
        append();
        return CompletableFuture.completedFuture(state);
      }
    };
  }
}
