package dev.muster.migration.zookeeper;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.backup.ClusterRestore;
import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.State;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.SnapStream.StreamMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports directories that the real server wrote, and compares the result with its memory. */
@Tag("extended")
class ZooKeeperImportTest {
  private final List<String> warnings = new ArrayList<>();
  private EmbeddedZooKeeper source;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    source = new EmbeddedZooKeeper(directory);
  }

  @AfterEach
  void stop() throws IOException {
    source.close();
  }

  @ParameterizedTest
  @EnumSource
  void recoversFromSnapshotsTakenDuringWrites(StreamMode compression) throws Exception {
    var random = new Random(compression.name().hashCode());
    byte[] severalBlocks =
        random.ints(40_000, 0, 999).boxed().toList().toString().getBytes(StandardCharsets.UTF_8);
    source.client.setData("/", severalBlocks, -1);
    for (int round = 0; round < 4; round++) {
      write(random, 40);
      source.snapshot(compression, () -> write(random, 8));
      source.rollLog();
      write(random, 5);
      assertMatchesSource();
    }
    assertEquals(List.of(), warnings);
  }

  /** Uses few paths, so that they are often deleted and created again. */
  private void write(Random random, int count) throws Exception {
    ZooKeeper client = source.client;
    for (int i = 0; i < count; i++) {
      String path =
          random
              .ints(1 + random.nextInt(3), 0, 2)
              .mapToObj(n -> n == 0 ? "/a" : "/a-b")
              .collect(Collectors.joining());
      byte[] data = random.nextInt(4) == 0 ? null : new byte[random.nextInt(4)];
      List<ACL> acl =
          Arrays.asList(
              new ACL(Acl.ALL, new Id("ip", "127.0.0.0/8")),
              new ACL(random.nextInt(32), new Id("digest", "u:" + random.nextInt())));
      CreateMode mode = CreateMode.fromFlag(random.nextBoolean() ? 0 : random.nextInt(7));
      try {
        switch (random.nextInt(12)) {
          case 0 -> deleteSubtree(path);
          case 1, 2 -> client.setData(path, data, -1);
          case 3 -> client.setACL(path, acl, -1);
          case 4 -> client.multi(List.of(Op.setData(path, data, -1), Op.check(path, 1)));
          case 5 ->
              client.multi(
                  List.of(Op.delete(path, -1), Op.create(path, data, acl, CreateMode.CONTAINER)));
          default ->
              client.create(
                  path, data, acl, mode, null, mode.isTTL() ? 1 + random.nextInt(1 << 30) : -1);
        }
      } catch (KeeperException.NoNodeException
          | KeeperException.NodeExistsException
          | KeeperException.NotEmptyException
          | KeeperException.BadVersionException
          | KeeperException.NoChildrenForEphemeralsException expected) {
        // Failed requests are logged too.
      }
    }
  }

  private void deleteSubtree(String path) throws Exception {
    for (String child : source.client.getChildren(path, false)) {
      deleteSubtree(path + "/" + child);
    }
    source.client.delete(path, -1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reportsTheEphemeralsOfOpenSessionsOnly(boolean closeListsPaths) throws Exception {
    ZooKeeper other = source.connect();
    other.create("/closed", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    other.create("/reused", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    source.snapshot(StreamMode.CHECKED, () -> {});
    other.delete("/reused", -1);
    source.create("/reused");
    source.client.create("/open", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    ZooKeeperServer.setCloseSessionTxnEnabled(closeListsPaths);
    try {
      other.close();
    } finally {
      ZooKeeperServer.setCloseSessionTxnEnabled(true);
    }
    assertMatchesSource();
    assertEquals(List.of("/open", "/zookeeper/config"), paths(read().omitted()));
  }

  @Test
  void reportsEveryUnsupportedZnode() throws Exception {
    source.create("/muster", "/muster/child", "/kept", "/x\ufdd0");
    for (int depth = 1; depth <= 33; depth++) {
      source.create("/d".repeat(depth));
    }
    // These would need a custom authentication provider and a higher jute.maxbuffer.
    source
        .tree()
        .createNode("/custom", null, List.of(new ACL(1, new Id("ldap", "ops"))), 0, -1, 1, 1);
    source.tree().createNode("/large", new byte[3 << 20], OPEN_ACL_UNSAFE, 0, -1, 1, 1);
    source.snapshot(StreamMode.CHECKED, () -> {});
    ZooKeeperImport result = read();
    assertEquals(
        List.of("/custom", "/d".repeat(33), "/large", "/muster", "/muster/child", "/x\ufdd0"),
        paths(result.unsupported()));
    assertEquals(
        Set.of("d", "kept", "zookeeper"),
        result.backup().state().tree().root().children().keySet());
  }

  @ParameterizedTest
  @EnumSource
  void fallsBackFromADamagedSnapshot(StreamMode compression) throws Exception {
    source.create("/a");
    Path snapshot = source.snapshot(compression, () -> {});
    source.create("/b");
    byte[] intact = Files.readAllBytes(snapshot);
    for (int offset = 0; offset < intact.length; offset++) {
      Files.write(snapshot, flip(intact, offset, 0x80));
      assertMatchesSource();
    }
    Files.write(snapshot, Arrays.copyOf(intact, intact.length / 2));
    assertMatchesSource();
    assertEquals(List.of("Skipped the damaged snapshot " + snapshot + ": truncated."), warnings);
  }

  @Test
  void skipsARecordThatIsTornAtAnyByte() throws Exception {
    Path log = source.rollLog();
    source.create("/kept");
    int start = usedBytes(log);
    source.create("/torn");
    int end = usedBytes(log);
    byte[] intact = Files.readAllBytes(log);
    for (int cut = start + Long.BYTES; cut < end; cut++) {
      for (int fileSize : List.of(cut, intact.length)) {
        Files.write(log, Arrays.copyOf(Arrays.copyOf(intact, cut), fileSize));
        assertEquals(
            Set.of("kept", "zookeeper"), read().backup().state().tree().root().children().keySet());
        assertEquals(
            List.of("Skipped the incomplete last record of " + log + " at byte " + start + "."),
            warnings);
      }
    }
  }

  @Test
  void rejectsALogWithAnyDamagedByte() throws Exception {
    Path log = source.rollLog();
    source.create("/a", "/b");
    int end = usedBytes(log);
    byte[] intact = Files.readAllBytes(log);
    for (int offset = 16; offset < end; offset++) {
      Files.write(log, flip(intact, offset, 4));
      assertRejected(log + " is corrupt at byte");
    }
    Files.write(log, flip(intact, 0, 4));
    assertRejected("corrupt at byte 0");
  }

  @Test
  void rejectsMissingFiles() throws Exception {
    Path middle = source.rollLog();
    source.create("/a");
    source.rollLog();
    source.create("/b");
    Files.delete(middle);
    assertRejected("between 0x1 and 0x3 are missing");

    Path last = source.rollLog();
    Path snapshot =
        source.snapshot(StreamMode.CHECKED, () -> source.client.setData("/b", null, -1));
    assertMatchesSource();
    Files.delete(last);
    assertRejected("The logs end at 0x3");

    Files.delete(snapshot);
    Files.delete(snapshot.resolveSibling("snapshot.0"));
    Files.delete(last.resolveSibling("log.1"));
    assertRejected("no intact snapshot");
    var noLogs =
        assertThrows(
            IOException.class,
            () -> ZooKeeperImport.read(source.data, null, Instant.now(), warnings::add));
    assertTrue(noLogs.getMessage().contains("--log-dir"));
  }

  @Test
  void theDigestRevealsALostLogAtTheEndOfAnEpoch() throws Exception {
    Path lost = source.rollLog();
    source.create("/a");
    source.rollLog();
    source.server.setZxid(7L << 32);
    source.create("/b");
    assertMatchesSource();
    assertEquals(List.of(), warnings);
    Files.delete(lost);
    assertRejected("digest");

    source.snapshot(StreamMode.CHECKED, () -> {});
    source.create("/c");
    assertMatchesSource();
  }

  @Test
  void revisionsNeverFallBelowTheLastZxid(@TempDir Path target) throws Exception {
    source.server.setZxid(400_000L << 32);
    source.create("/a");
    assertTrue(ClusterRestore.restore(read().backup(), target) > source.server.getZxid());
    source.server.setZxid(4_000_000L << 32);
    source.create("/b");
    assertRejected("is too high");
  }

  private ZooKeeperImport read() throws IOException {
    warnings.clear();
    return ZooKeeperImport.read(source.data, source.logs, Instant.now(), warnings::add);
  }

  private void assertRejected(String expected) {
    String message = assertThrows(IOException.class, this::read).getMessage();
    assertTrue(message.contains(expected), message);
  }

  private void assertMatchesSource() throws IOException {
    ZooKeeperImport result = read();
    State state = result.backup().state();
    assertEquals(List.of(), result.unsupported());
    assertEquals(source.server.getZxid(), state.revision());
    Set<String> omitted = new TreeSet<>(Set.of("/zookeeper/config"));
    source.tree().getEphemerals().values().forEach(omitted::addAll);
    assertEquals(List.copyOf(omitted), paths(result.omitted()));
    assertSubtree("", state.tree().root(), omitted);
  }

  private void assertSubtree(String path, Node actual, Set<String> omitted) {
    DataNode expected = source.tree().getNode(path);
    var stat = actual.stat();
    long owner =
        stat.lifetime() instanceof NodeLifetime.Ttl ttl
            ? EphemeralType.TTL.toEphemeralOwner(ttl.ttlMillis())
            : stat.lifetime() instanceof NodeLifetime.Container
                ? EphemeralType.CONTAINER_EPHEMERAL_OWNER
                : 0;
    assertEquals(
        expected.stat,
        new StatPersisted(
            stat.createdRevision(),
            stat.modifiedRevision(),
            stat.createdMillis(),
            stat.modifiedMillis(),
            stat.version(),
            stat.childrenCreated(),
            stat.attributesVersion(),
            owner,
            stat.childrenRevision()),
        path);
    assertArrayEquals(
        expected.getData(), actual.data() == Bytes.NONE ? null : actual.data().array(), path);
    assertEquals(
        source.tree().getACL(expected),
        Acl.of(actual).rules().stream()
            .map(rule ->
                new ACL(
                    rule.permissions(), new Id(rule.principal().scheme(), rule.principal().id())))
            .toList(),
        path);
    Set<String> children = new TreeSet<>(expected.getChildren());
    children.removeIf(name -> omitted.contains(path + "/" + name));
    assertEquals(children, actual.children().keySet(), path);
    actual.children().forEach((name, child) -> assertSubtree(path + "/" + name, child, omitted));
  }

  private static List<String> paths(List<ZnodeFinding> findings) {
    return findings.stream().map(ZnodeFinding::path).toList();
  }

  private static int usedBytes(Path log) throws IOException {
    return Files.readString(log, StandardCharsets.ISO_8859_1).lastIndexOf('B') + 1;
  }

  private static byte[] flip(byte[] bytes, int offset, int bit) {
    byte[] damaged = bytes.clone();
    damaged[offset] ^= (byte) bit;
    return damaged;
  }
}
