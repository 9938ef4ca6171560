package dev.muster.service.supervision;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.delivery.UnusedKeys;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Progress;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Stage;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Update;
import dev.muster.supervision.run.ProcessStatuses.ItemStatus;
import dev.muster.supervision.run.ProcessStatuses.ProcessStatus;
import dev.muster.supervision.run.Status;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdoptionCheckTest {
  /** The only running process is current in the change of revision 5. */
  @ParameterizedTest
  @CsvSource({
    "IDLE, 5, applied",
    "RUNNING, 5, pending",
    "WAITING, 5, pending",
    "PAUSED, 5, stopped",
    "STOPPED, 5, stopped",
    "STOPPED, 6, stopped",
    "STOPPED, 4, applied"
  })
  void restartsForTheChangeOrALaterOneMustFinish(Stage stage, long revision, String expected) {
    var progress = Progress.of(stage, new TreeSet<>(Set.of(revision)), 0);
    List<RestartRecord> unfinished =
        Stream.of(new RestartRecord("cart", "", progress, null, null, 0, 0, 0))
            .filter(each -> AdoptionCheck.isUnfinished(each, 5))
            .toList();
    var process = new ProcessStatus(null, null, List.of(), List.of(), Status.CURRENT);
    assertEquals(expected, AdoptionCheck.verdict(List.of(process), unfinished, 5));
  }

  /** The process has one item with keys that its build has fixed, and another one. */
  @ParameterizedTest
  @CsvSource({
    "CURRENT, needs-build",
    "UNKNOWN, pending",
    "NEEDS_RESTART, pending",
    "BEHIND, pending"
  })
  void aNeededBuildEndsTheWaitOnceNothingElseIsOutstanding(Status other, String expected) {
    List<ItemStatus> items =
        Stream.of(Status.NEEDS_BUILD, other)
            .map(status -> new ItemStatus(status.text(), 5, 4, 5, null, UnusedKeys.NONE, status))
            .toList();
    var process = new ProcessStatus(null, null, List.of(), items, Status.NEEDS_BUILD.worse(other));
    assertEquals(expected, AdoptionCheck.verdict(List.of(process), List.of(), 5));
  }

  @Test
  void aFailingSuccessorStopsItsOwnChangeButNotTheFix() {
    var target = new Target(Target.Purpose.PUBLICATION, 4, new TreeSet<>(Set.of(4L)), 0);
    var permit = new Permit("cart-1", "1", "cart-1", 4, 0, true, true);
    Update update =
        Update.ofSize(2)
            .withPermits(new Update.Goal(target, new TreeMap<>(), true), List.of(permit));
    var progress = Progress.of(Stage.STOPPED, new TreeSet<>(Set.of(4L, 5L)), 0);
    var records = List.of(RestartRecord.first("cart", "").with(progress, update, null));
    assertEquals("stopped", AdoptionCheck.verdict(List.of(), records, 4));
    assertEquals("pending", AdoptionCheck.verdict(List.of(), records, 5));
  }
}
