package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobRunnerTest {
  private static final Path JOBS = Path.of("/jobs");
  private static final Path WRITTEN = Path.of("/written");

  private final LocalStore log = new LocalStore(() -> 1_000, Runnable::run);
  private final SimulatedLeaderStore store = new SimulatedLeaderStore(log, "n1");

  /** The runs that have been started, and that the test has yet to execute. */
  private final Deque<Runnable> started = new ArrayDeque<>();

  private final List<String> ran = new ArrayList<>();
  private final List<AlwaysDue> created = new ArrayList<>();
  private Consumer<AlwaysDue> work = _ -> {};

  private final class AlwaysDue extends Job {
    private final String name;

    AlwaysDue(Leadership leader, String name) {
      super(leader, name);
      this.name = name;
      created.add(this);
    }

    @Override
    protected Slot slot(State state) {
      return name.startsWith("spare") ? Slot.SPARE : Slot.ANY;
    }

    @Override
    protected boolean isDue(State state) {
      return true;
    }

    @Override
    protected void run(State state) {
      ran.add(name);
      work.accept(this);
    }
  }

  @AfterEach
  void close() {
    log.close();
  }

  /** Starts a runner with two slots, and a job for each name. */
  private JobRunner lead(Executor threads, String... names) {
    List.of(names).forEach(name -> store.put("/jobs/" + name));
    var runner =
        new JobRunner(
            store,
            threads,
            2,
            leader ->
                new JobGroup<String, AlwaysDue>(
                    JOBS,
                    state -> state.tree().children(JOBS).keySet(),
                    name -> name,
                    name -> new AlwaysDue(leader, name)));
    runner.begin(claim());
    return runner;
  }

  private LeaderTerm claim() {
    Command claim = LeaderTerm.claim(log.local(), "n1", 1, List.of());
    return new LeaderTerm(((Reply.Done) log.submitFromOtherNode(claim)).revision());
  }

  private void finishRuns() {
    while (!started.isEmpty()) {
      started.remove().run();
    }
  }

  private static void write(Job job) {
    job.submit(List.of(), List.of(new Change.Ensure(WRITTEN, NodeLifetime.persistent())));
  }

  @Test
  void runsOfOneJobNeverOverlap() {
    JobRunner runner = lead(started::add, "a");
    runner.tick(0);
    runner.tick(250);
    finishRuns();
    assertEquals(List.of("a"), ran);
    runner.tick(500);
    assertEquals(1, started.size());
  }

  @Test
  void aJobIsNotAskedAboutAStateWithoutItsWrites() {
    work = JobRunnerTest::write;
    lead(started::add, "a").tick(0);
    State before = log.local();
    finishRuns();
    created.getFirst().tick(before);
    assertEquals(0, started.size());
    created.getFirst().tick(log.local());
    assertEquals(1, started.size());
  }

  @Test
  void aNewTermHasNewJobsAndFencesTheOldOnes() {
    work = JobRunnerTest::write;
    JobRunner runner = lead(started::add, "a");
    runner.tick(0);
    runner.begin(claim());
    assertTrue(created.getFirst().isCancelled());
    finishRuns();
    assertNull(log.local().tree().find(WRITTEN));

    runner.tick(0);
    finishRuns();
    assertEquals(2, created.size());
    assertNotNull(log.local().tree().find(WRITTEN));
  }

  @Test
  void aJobLivesAsLongAsItsDefinition() {
    JobRunner runner = lead(Runnable::run, "a", "b");
    runner.tick(0);
    store.commit(new Command.Transact(List.of(), List.of(new Change.Delete(JOBS.child("a")))));
    runner.tick(250);
    assertEquals(List.of("a", "b", "b"), ran);
    assertEquals(List.of(true, false), created.stream().map(Job::isCancelled).toList());
  }

  @Test
  void theLongestWaitingJobGetsTheNextSlot() {
    JobRunner runner = lead(started::add, "a", "b", "c");
    for (long millis : new long[] {0, 250}) {
      runner.tick(millis);
      finishRuns();
    }
    assertEquals(List.of("a", "b", "c", "a"), ran);
  }

  @Test
  void spareSlotsAreHalfOfAllAndStayTakenInTheNextTerm() {
    JobRunner runner = lead(started::add, "spare1", "spare2");
    runner.tick(0);
    assertEquals(1, started.size());
    store.put("/jobs/urgent");
    runner.begin(claim());
    runner.tick(0);
    finishRuns();
    assertEquals(List.of("spare1", "urgent"), ran);
  }

  @Test
  void repeatedFailuresBackOffUntilARunSucceeds() {
    work =
        _ -> {
          throw new IllegalStateException("on purpose");
        };
    JobRunner runner = lead(Runnable::run, "a");
    long millis = 0;
    runner.tick(millis);
    runner.tick(millis);
    assertEquals(2, ran.size(), "a single failure is retried at once");
    for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      ran.clear();
      millis += seconds * 1_000;
      runner.tick(millis - 1);
      assertEquals(0, ran.size());
      runner.tick(millis);
      assertEquals(1, ran.size());
    }
    work = _ -> {};
    runner.tick(millis + 60_000);
    runner.tick(millis + 60_000);
    assertEquals(3, ran.size());
  }

  @Test
  void anInterruptionCausesNoBackoff() {
    work =
        _ -> {
          throw new GuardedStore.ObsoleteSyncException();
        };
    JobRunner runner = lead(Runnable::run, "a");
    for (int i = 0; i < 5; i++) {
      runner.tick(i);
    }
    assertEquals(5, ran.size());
    assertTrue(created.getFirst().hasFailed());
  }

  @Test
  void aRunEndsOnlyAfterItsWrites() {
    work = JobRunnerTest::write;
    JobRunner runner = lead(Runnable::run, "a");
    store.delayCommands();
    runner.tick(0);
    assertTrue(created.getFirst().isRunning());
    store.deliverDelayed();
    assertFalse(created.getFirst().isRunning());
  }
}
