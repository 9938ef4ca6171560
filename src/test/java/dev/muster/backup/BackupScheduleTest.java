package dev.muster.backup;

import static dev.muster.backup.BackupFixtures.CREATED_AT;
import static dev.muster.backup.BackupFixtures.STATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.State;
import dev.muster.store.replicated.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupScheduleTest {
  @TempDir Path directory;
  private Instant now = CREATED_AT;
  private boolean hasQuorum = true;
  private State state = STATE;

  @Test
  void aClusterThatStartsEmptyNamesItsPredecessorUntilThatIsMovedAway() throws IOException {
    state = withIdentity(STATE, "aaaaaaaa-1");
    runAt(0, open(2));
    Path earlier = directory.resolve("n1-20250101T000000Z-aaaaaaaa.backup");

    BackupSchedule schedule = open(2);
    assertNull(schedule.predecessor(state));
    state = withIdentity(State.EMPTY, "bbbbbbbb-2");
    assertEquals(earlier, schedule.predecessor(state), "before a backup is due");
    runAt(60, schedule);
    assertEquals(earlier, open(2).predecessor(state), "after a restart");

    Files.delete(earlier);
    assertNull(schedule.predecessor(state));
    runAt(120, schedule);
    assertEquals(
        Set.of("n1-20250101T010000Z-bbbbbbbb.unconfirmed", "n1-20250101T020000Z-bbbbbbbb.backup"),
        files());
  }

  @Test
  void neitherARestoreNorAClustersFirstIdentityMakesAPredecessor() throws IOException {
    BackupSchedule schedule = open(9);
    runAt(0, schedule);
    state = withIdentity(STATE, "aaaaaaaa-1");
    runAt(60, schedule);
    state = withIdentity(state.restoredAt(1_000, 1_000_000), "bbbbbbbb-2");
    assertNull(schedule.predecessor(state));
    runAt(120, schedule);

    assertEquals(3, files().stream().filter(name -> name.endsWith(".backup")).count());
  }

  @Test
  void keepsItsNewestBackupsAcrossRestarts() throws IOException {
    Files.createFile(directory.resolve("n2-20200101T000000Z.backup"));
    Files.createFile(directory.resolve("n1-20200101T000000Z.backup.123.partial"));
    for (int minute = 0; minute < 240; minute += 20) {
      runAt(minute, open(2));
    }
    assertEquals(
        Set.of(
            "n1-20250101T020000Z-00000000.backup",
            "n1-20250101T030000Z-00000000.backup",
            "n2-20200101T000000Z.backup"),
        files());
    assertEquals(
        STATE, BackupFiles.read(directory.resolve("n1-20250101T030000Z-00000000.backup")).state());
    assertEquals(CREATED_AT.plus(Duration.ofHours(3)), open(2).lastSuccess());
  }

  @Test
  void aClusterThatStartsEmptyKeepsTheLastBackupOfEachPredecessor() throws IOException {
    Files.createFile(directory.resolve("n1-20200101T000000Z.backup"));
    Files.createFile(directory.resolve("n1-20200101T010000Z.backup"));
    State lost = withIdentity(STATE, "aaaaaaaa-1");
    for (int hour = 0; hour < 6; hour++) {
      state = hour < 2 ? lost : withIdentity(State.EMPTY, "bbbbbbbb-2");
      runAt(60 * hour, open(2));
    }
    String last = "n1-20250101T010000Z-aaaaaaaa.backup";
    assertEquals(
        Set.of(
            "n1-20200101T010000Z.backup",
            last,
            "n1-20250101T040000Z-bbbbbbbb.unconfirmed",
            "n1-20250101T050000Z-bbbbbbbb.unconfirmed"),
        files());
    assertEquals(lost, BackupFiles.read(directory.resolve(last)).state());
  }

  private static State withIdentity(State before, String identity) {
    Command put = BackupFixtures.put(dev.muster.store.core.Path.of("/muster/identity"), identity);
    Entry entry = new Entry(CREATED_AT.toEpochMilli(), "n2", 1, 1, List.of(put));
    return before.apply(before.applied() + 1, entry).state();
  }

  @Test
  void aFailureDeletesNothingAndIsRetriedAfterAMinute() throws IOException {
    BackupSchedule schedule = open(1);
    runAt(0, schedule);
    hasQuorum = false;
    runAt(60, schedule);
    runAt(60, schedule);
    assertEquals(1, schedule.failures());
    assertEquals(CREATED_AT, schedule.lastSuccess());
    assertEquals(Set.of("n1-20250101T000000Z-00000000.backup"), files());
    hasQuorum = true;
    runAt(61, schedule);
    assertEquals(Set.of("n1-20250101T010100Z-00000000.backup"), files());
  }

  @Test
  void isOutOfDateAfterTwoIntervalsAndARetry() throws IOException {
    BackupSchedule schedule = open(1);
    assertFalse(schedule.isUpToDate());
    runAt(0, schedule);
    hasQuorum = false;
    runAt(121, schedule);
    assertTrue(schedule.isUpToDate());
    runAt(122, schedule);
    assertFalse(schedule.isUpToDate());
  }

  @Test
  void aFileFromTheFutureNeitherDelaysNorDisplacesBackups() throws IOException {
    Files.createFile(directory.resolve("n1-20990101T000000Z.backup"));
    runAt(0, open(1));
    assertEquals(
        Set.of("n1-20250101T000000Z-00000000.backup", "n1-20990101T000000Z.backup"), files());
  }

  @Test
  void rejectsKeepOfZero() {
    assertThrows(IllegalArgumentException.class, () -> open(0));
  }

  private BackupSchedule open(int keep) throws IOException {
    return new BackupSchedule(
        new BackupSchedule.Options(directory, "n1", Duration.ofHours(1), keep),
        () -> {
          if (!hasQuorum) {
            throw new UnavailableException(UnavailableException.Outcome.NOT_DONE, "No quorum.");
          }
          return state;
        },
        () -> now);
  }

  private void runAt(int minute, BackupSchedule schedule) {
    now = CREATED_AT.plus(Duration.ofMinutes(minute));
    schedule.runIfDue();
  }

  private Set<String> files() {
    return Set.of(directory.toFile().list());
  }
}
