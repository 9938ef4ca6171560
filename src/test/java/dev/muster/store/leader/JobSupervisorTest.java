package dev.muster.store.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobSupervisorTest {
  private final LocalStore store = new LocalStore(() -> 1_000, Runnable::run);

  @AfterEach
  void close() {
    store.close();
  }

  private JobSupervisor nextLeader(long revision) {
    var claimed =
        (Reply.Done) store.submit(LeaderTerm.claim(store.local(), "n", 1, List.of())).join();
    return new JobSupervisor(store, new LeaderTerm(claimed.revision()), "the job", revision);
  }

  private static void assertPause(JobSupervisor supervisor, long millis) {
    assertTrue(supervisor.isPaused(0));
    assertTrue(supervisor.isPaused(millis - 1));
    assertFalse(supervisor.isPaused(millis));
  }

  @Test
  void eachLeaderThatDoesNotSurviveAJobDoublesItsPause() {
    // To a successor, a run that is still in progress looks like one that ended the process.
    nextLeader(7)
        .run(() -> {
          JobSupervisor second = nextLeader(7);
          assertPause(second, 15_000);
          second.run(() -> {
            assertPause(nextLeader(7), 30_000);
            assertFalse(nextLeader(8).isPaused(0), "new settings run at once");
          });
        });
    assertFalse(nextLeader(7).isPaused(0));
  }

  @Test
  void aLaterRunOnNewInputPausesTheFirstSuccessor() {
    JobSupervisor supervisor = nextLeader(7);
    supervisor.run(() -> supervisor.announce("a"));
    supervisor.run(() -> {
      supervisor.announce("b");
      assertPause(nextLeader(7), 15_000);
    });
    assertFalse(nextLeader(7).isPaused(0));
  }

  @Test
  void aLaterRunWithoutNewInputDoesNotWrite() {
    JobSupervisor supervisor = nextLeader(7);
    supervisor.run(() -> supervisor.announce("a"));
    long revision = store.local().revision();
    supervisor.run(() -> {});
    supervisor.run(() -> supervisor.announce("a"));
    assertEquals(revision, store.local().revision());
  }

  @Test
  void repeatedFailuresBackOffUntilARunSucceeds() {
    JobSupervisor supervisor = nextLeader(7);
    Runnable fail =
        () ->
            assertThrows(
                IllegalStateException.class,
                () ->
                    supervisor.run(() -> {
                      throw new IllegalStateException("on purpose");
                    }));
    fail.run();
    assertFalse(supervisor.isPaused(0));
    for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      fail.run();
      assertPause(supervisor, seconds * 1_000);
    }
    supervisor.run(() -> {});
    assertFalse(supervisor.isPaused(0));
  }
}
