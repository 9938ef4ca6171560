package dev.muster.backup;

import static dev.muster.backup.BackupFixtures.BACKUP;
import static dev.muster.backup.BackupFixtures.CREATED_AT;
import static dev.muster.backup.BackupFixtures.ITEM;
import static dev.muster.backup.BackupFixtures.LOCK;
import static dev.muster.backup.BackupFixtures.STATE;
import static dev.muster.backup.BackupFixtures.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.store.core.State;
import dev.muster.store.raft.DataDirectory;
import dev.muster.store.raft.LoopbackMembers;
import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.RaftStore;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.replicated.StoreListener;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.watch.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jgroups.protocols.raft.Abstention;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores members that run in this process, with real logs and sockets. */
@Timeout(120)
@Tag("extended")
class ClusterRestoreTest {
  @TempDir Path directory;
  private final Map<String, RaftStore> nodes = new ConcurrentHashMap<>();
  private final List<String> halts = new CopyOnWriteArrayList<>();
  private Map<String, RaftConfig> configs;

  @BeforeEach
  void configure() {
    configs = LoopbackMembers.three(directory);
  }

  @AfterEach
  void stopAll() {
    nodes.values().forEach(RaftStore::close);
    nodes.clear();
    assertEquals(List.of(), halts);
  }

  @Test
  void theLastRestoreReplacesEmptyMembersAndEarlierRestores() throws Exception {
    restore("n2", 1);
    long revision = restore("n3", 2);
    start("n1", "n2", "n3");
    for (RaftStore node : nodes.values()) {
      State state = node.linearizable().get();
      assertEquals(revision, state.restoredRevision());
      assertEquals(STATE.tree().find(ITEM), state.tree().find(ITEM));
      assertNull(state.tree().find(LOCK));
      assertEquals(Map.of(), state.sessions());
    }
  }

  @Test
  void aClusterThatGrewFromOneNodeIsRestoredAsOneCluster() throws Exception {
    RaftConfig withAllMembers = configs.get("n1");
    configs.replaceAll((name, config) -> withMembersUpToSelf(config, true));
    long revision = restore("n1", 1);
    var error = assertThrows(IllegalStateException.class, () -> open(configs.get("n1")).close());
    assertTrue(error.getMessage().contains("muster.cluster.join=false"), error.getMessage());

    configs.put("n1", withAllMembers);
    start("n1", "n2", "n3");
    assertEquals(revision + 1, write("n3", "restored"));
    awaitVoters();

    // The first node loses its disk, and restarts with its old member list and join=false.
    stopAndMoveData("n1");
    configs.put("n1", withMembersUpToSelf(withAllMembers, false));
    start("n1");
    assertEquals(revision + 2, write("n1", "rejoined"));
    for (RaftStore node : nodes.values()) {
      assertEquals(List.of("n1", "n2", "n3"), node.status().voters());
    }
  }

  @Test
  void oldAndRestoredMembersDoNotMix() throws Exception {
    start("n1", "n2", "n3");
    write("n1", "old");
    awaitVoters();

    // A restored member does not disturb the old cluster.
    stopAndMoveData("n1");
    long revision = restore("n1", 1);
    start("n1");
    awaitIgnored("n2", "n1");
    assertEquals(2, write("n2", "still old"));
    assertEquals("saved", value("n1"));

    stopAndMoveData("n2");
    Path old = stopAndMoveData("n3");
    start("n2", "n3");
    assertEquals(revision + 1, write("n2", "new"));
    awaitVoters();

    // An old member does not join the restored cluster, and keeps its data.
    stopAndMoveData("n3");
    Files.move(old, directory.resolve("n3"));
    start("n3");
    awaitIgnored("n2", "n3");
    assertEquals(revision + 2, write("n2", "newer"));
    assertNull(nodes.get("n3").status().leader());
    assertEquals(0, nodes.get("n3").local().restoredRevision());
  }

  @Test
  void copyingAllDirectoriesKeepsTheDataAndLaterRestartsNeedOnlyAMajority() throws Exception {
    start("n1", "n2", "n3");
    write("n1", "before the move");
    awaitVoters();
    for (String name : configs.keySet()) {
      assertEquals(
          0,
          new ProcessBuilder("cp", "-a", stopAndMoveData(name).toString(), directory.toString())
              .start()
              .waitFor());
    }
    start("n1", "n2", "n3");
    assertEquals(2, write("n2", "after the move"));
    awaitVoters();
    stopAll();
    start("n2", "n3");
    assertEquals(3, write("n3", "after the restart"));
  }

  @Test
  @Tag("gate")
  void revisionsIssuedAfterTheBackupAreStaleAfterRestore() {
    State restored = STATE.restoredAt(10, 1_000);
    for (Scope scope : Scope.values()) {
      assertFalse(scope.isCurrent(restored, ITEM, 999));
      assertFalse(scope.isCurrent(restored, ITEM.parent().child("created-later"), 999));
      assertTrue(scope.isCurrent(restored, ITEM, 1_000));
      assertTrue(
          scope.isCurrent(restored, ITEM, STATE.tree().find(ITEM).stat().modifiedRevision()));
    }
  }

  @Test
  void rejectsAWrongClockAnExtractAndExistingData() throws Exception {
    Path data = directory.resolve("data");
    assertThrows(
        IOException.class, () -> ClusterRestore.restore(BACKUP, data, CREATED_AT.minusSeconds(61)));
    assertThrows(
        IOException.class,
        () -> ClusterRestore.restore(BACKUP, data, Instant.parse("2256-01-01T00:00:00Z")));
    Backup part = BACKUP.extract("shop", "");
    assertThrows(
        InvalidBackupException.class, () -> ClusterRestore.restore(part, data, CREATED_AT));
    assertFalse(Files.exists(data));

    long revision = ClusterRestore.restore(BACKUP, data, CREATED_AT);
    assertThrows(IOException.class, () -> ClusterRestore.restore(BACKUP, data, CREATED_AT));
    assertArrayEquals(new String[] {"raft"}, data.toFile().list());
    Backup ahead = Backup.of(STATE.restoredAt(10, revision), CREATED_AT);
    assertThrows(IOException.class, () -> ClusterRestore.restore(ahead, directory, CREATED_AT));
  }

  private long restore(String name, int second) throws IOException {
    long revision = ClusterRestore.restore(BACKUP, directory, CREATED_AT.plusSeconds(second));
    Files.move(DataDirectory.raft(directory), directory.resolve(name));
    return revision;
  }

  private Path stopAndMoveData(String name) throws IOException {
    nodes.remove(name).close();
    return Files.move(
        directory.resolve(name), Files.createTempDirectory(directory, "aside").resolve(name));
  }

  private void start(String... names) {
    LoopbackMembers.start(
        Stream.of(names).map(configs::get).toList(),
        config -> nodes.put(config.raftId(), assertDoesNotThrow(() -> open(config))));
  }

  private RaftStore open(RaftConfig config) throws Exception {
    return RaftStore.start(
        config,
        LogOptions.defaults(),
        Duration.ofSeconds(30),
        StoreListener.NONE,
        (reason, message, cause) -> halts.add(message));
  }

  /** Returns a config that lists only the members up to this one, as after growing node by node. */
  private static RaftConfig withMembersUpToSelf(RaftConfig config, boolean join) {
    int count = config.members().indexOf(config.raftId()) + 1;
    return new RaftConfig(
        config.cluster(),
        config.raftId(),
        config.members().subList(0, count),
        config.bindAddress(),
        config.port(),
        config.initialHosts().subList(0, count),
        config.directory(),
        config.snapshotLogBytes(),
        null,
        join);
  }

  private void awaitVoters() throws Exception {
    for (String name : nodes.keySet()) {
      Await.until(
          name + " votes", () -> !Files.exists(directory.resolve(name).resolve(Abstention.MARKER)));
    }
  }

  /** A member that joins the JGroups view counts as reachable until it has been silent for 2 s. */
  private void awaitIgnored(String observer, String name) throws Exception {
    Await.until(
        name + " connects", () -> nodes.get(observer).raftStatus().reachable().containsKey(name));
    Await.until(
        name + " is ignored",
        () -> !nodes.get(observer).raftStatus().reachable().containsKey(name));
  }

  private long write(String name, String value) throws Exception {
    return nodes.get(name).propose(put(ITEM, value), WhenFull.REJECT).get().state().revision();
  }

  private String value(String name) {
    return nodes.get(name).local().tree().find(ITEM).data().utf8();
  }
}
