package dev.muster.store.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.store.raft.membership.Configuration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembersFileTest {
  @TempDir Path directory;

  private RaftConfig settings(boolean join) {
    return new RaftConfig(
        RaftConfig.CLUSTER,
        "a",
        List.of("b", "a"),
        "::1",
        1,
        List.of("h:2", "::1:1"),
        directory,
        1,
        null,
        join);
  }

  @Test
  void aFounderKeepsTheFormatThatOlderVersionsRead() throws Exception {
    assertEquals(
        "version=0 VOTER:a@[::1]:1 VOTER:b@h:2", MembersFile.load(settings(false)).encode());
    assertEquals("a,b\n", Files.readString(directory.resolve("members")));
  }

  @Test
  void aJoiningNodeNeverFoundsAClusterEvenIfItsSettingsChange() throws Exception {
    assertEquals(Configuration.NONE, MembersFile.load(settings(true)));
    assertEquals(Configuration.NONE, MembersFile.load(settings(false)));
    assertThrows(
        IllegalStateException.class, () -> MembersFile.load(RaftConfig.single("a", directory)));
  }

  @Test
  void aSingleNodeStaysTheOnlyVoterWhenItListsFutureMembers() throws Exception {
    MembersFile.load(RaftConfig.single("a", directory));
    assertEquals("version=0 VOTER:a@[::1]:1", MembersFile.load(settings(true)).encode());
  }

  @Test
  void aRestoredNodeTakesItsMembersFromTheSettingsOnlyWithoutJoin() throws Exception {
    Files.createDirectory(directory.resolve(RaftChannel.LOG_DIRECTORY));
    assertThrows(IllegalStateException.class, () -> MembersFile.load(settings(true)));
    assertEquals(List.of("a", "b"), MembersFile.load(settings(false)).voters());
    assertEquals(List.of("a", "b"), MembersFile.load(settings(true)).voters());
  }

  @Test
  void theStoredConfigurationOverridesTheSettings() throws Exception {
    Configuration changed = Configuration.decode("version=4 REPLICA:a@h:1 VOTER:x@h:9");
    MembersFile.store(directory, changed);
    assertEquals(changed, MembersFile.load(settings(false)));
  }
}
