package dev.muster.protocol.zookeeper;

import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Tests the adapter's Muster-specific behavior. {@link DifferentialTest} covers compatibility with
 * ZooKeeper.
 */
class ZooKeeperServerTest {
  private static final Path ITEM = Path.of("/config/shop/checkout.yaml");
  private static final Path SECRET = Path.of("/muster/access/tokens/t1");

  private static void publish(LocalZooKeeperAdapter server, Path path, String content)
      throws Exception {
    Reply reply =
        server
            .store
            .submit(
                new Command.Transact(
                    List.of(),
                    List.of(
                        new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
                        new Change.Ensure(path.parent(), NodeLifetime.persistent()),
                        new Change.Put(path, Bytes.utf8(content), Change.attributes(Map.of())))))
            .get(60, TimeUnit.SECONDS);
    assertTrue(reply instanceof Reply.Done, reply::toString);
  }

  @Test
  void configurationIsReadOnlyAndWatchable() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      publish(server, ITEM, "retries: 3");
      ZooKeeper client = server.connect();
      BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
      byte[] read = client.getData(ITEM.toString(), events::add, null);
      assertEquals("retries: 3", new String(read, StandardCharsets.UTF_8));
      publish(server, ITEM, "retries: 5");
      WatchedEvent event = events.poll(60, TimeUnit.SECONDS);
      assertEquals(EventType.NodeDataChanged, event == null ? null : event.getType());
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> client.setData(ITEM.toString(), new byte[0], -1));
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> client.create(ITEM + "/x", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
      assertThrows(KeeperException.NotEmptyException.class, () -> client.delete("/config", -1));
    }
  }

  /** Kafka, for example, stores its topic settings under {@code /config}. */
  @Test
  void allowsWritesOutsideNamespaces() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      client.create("/config", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.create("/config/topics", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.create("/config/topics/t", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.setData("/config/topics/t", new byte[1], -1);
    }
  }

  @Test
  void sharedRootsEnforceTheirAcl() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper owner = server.connect();
      owner.addAuthInfo("digest", "owner:secret".getBytes(StandardCharsets.UTF_8));
      ZooKeeper anonymous = server.connect();
      for (String root : List.of("/config", "/services")) {
        owner.create(root, null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        owner.create(root + "/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        for (Executable denied :
            List.<Executable>of(
                () -> anonymous.delete(root + "/a", -1),
                () ->
                    anonymous.create(root + "/b", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                () -> anonymous.getChildren(root, false),
                () -> anonymous.setData(root, null, -1),
                () -> anonymous.setACL(root, Ids.OPEN_ACL_UNSAFE, -1))) {
          assertThrows(KeeperException.NoAuthException.class, denied, root);
        }
        owner.setData(root, new byte[] {7}, 0);
        owner.setACL(root, Ids.OPEN_ACL_UNSAFE, 0);
        assertArrayEquals(new byte[] {7}, anonymous.getData(root, false, null));
        anonymous.delete(root + "/a", -1);
        owner.delete(root, 1);
        assertNull(owner.exists(root, false));
      }
    }
  }

  @Test
  void clientHistoryIsSeparateFromConfigHistory() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
      client.addWatch("/history", events::add, AddWatchMode.PERSISTENT_RECURSIVE);
      publish(server, Path.of("/history/shop/a.yaml/1"), "release");
      Node releases = server.store.local().tree().find(Path.of("/history"));
      assertNull(client.exists("/history", false));

      for (String path : List.of("/history", "/history/job", "/history/shop")) {
        assertEquals(path, client.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        assertEquals(path, events.poll(20, TimeUnit.SECONDS).getPath());
      }
      client.create("/.zk-history", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertEquals(
          Set.of("history", ".zk-history", "zookeeper"),
          Set.copyOf(client.getChildren("/", false)));
      assertEquals(List.of(), client.getChildren("/history/shop", false));
      String sequential =
          client.create("/history", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
      assertTrue(sequential.matches("/history\\d{10}"), sequential);
      client.delete("/history/shop", -1);
      assertSame(releases, server.store.local().tree().find(Path.of("/history")));
    }
  }

  @Test
  void hidesInternalNodes() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      publish(server, SECRET, "hash");
      ZooKeeper client = server.connect();
      assertNull(client.exists(SECRET.toString(), false));
      assertEquals(List.of("zookeeper"), client.getChildren("/", false));
      // The error codes do not reveal whether a hidden node exists.
      for (String path : List.of(SECRET.toString(), SECRET + "x")) {
        assertThrows(KeeperException.NoNodeException.class, () -> client.setData(path, null, -1));
        assertThrows(KeeperException.NoNodeException.class, () -> client.delete(path, -1));
      }
    }
  }

  @Test
  void quotaStatsDoNotRevealHiddenNodes() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      publish(server, SECRET, "hash");
      ZooKeeper client = server.connect();
      String quota = "/zookeeper/quota";
      for (String name : List.of("muster", "zookeeper_stats")) {
        quota += "/" + name;
        client.create(quota, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      }
      assertEquals(
          "count=0,bytes=0",
          new String(client.getData(quota, false, null), StandardCharsets.UTF_8));
    }
  }

  /** As in ZooKeeper, hard quotas are only logged unless enforcement is enabled. */
  @Test
  void allowsExceedingHardQuotaWhenNotEnforced() throws Exception {
    ZooKeeperSettings settings = new ZooKeeperSettingsBuilder().enforcesQuotas(false).build();
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter(settings, true)) {
      ZooKeeper client = server.connect();
      client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.create("/zookeeper/quota/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.create(
          "/zookeeper/quota/a/zookeeper_limits",
          "count=-1,bytes=-1=;countHardLimit=1".getBytes(StandardCharsets.UTF_8),
          Ids.OPEN_ACL_UNSAFE,
          CreateMode.PERSISTENT);
      client.create("/a/b", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
  }

  @Test
  void subscribesToStoreOnlyWhileWatched() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      assertEquals(0, server.store.waitingWatches());
      client.exists("/a", true);
      assertEquals(1, server.store.waitingWatches());
      client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      Await.that("no watch waits").until(server.store::waitingWatches, equalTo(0));
    }
  }

  @Test
  void distinguishesNullFromEmptyData() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      client.create("/none", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      client.create("/empty", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertNull(client.getData("/none", false, null));
      assertArrayEquals(new byte[0], client.getData("/empty", false, null));
    }
  }

  @Test
  void createsSequentialNodeWithEmptyPrefix() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      CreateMode sequential = CreateMode.EPHEMERAL_SEQUENTIAL;
      assertEquals("/a/0000000000", client.create("/a/", null, Ids.OPEN_ACL_UNSAFE, sequential));
      String created = client.create("/", null, Ids.OPEN_ACL_UNSAFE, sequential);
      assertTrue(created.matches("/\\d{10}"), created);
      assertEquals(client.getSessionId(), client.exists(created, false).getEphemeralOwner());
    }
  }

  /**
   * A leader that holds an ephemeral node must learn that its session has expired, even if it sends
   * no requests.
   */
  @Test
  void notifiesIdleClientOfSessionExpiry() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
      ZooKeeper client = server.connect(event -> states.add(event.getState()));
      assertEquals(KeeperState.SyncConnected, states.poll(60, TimeUnit.SECONDS));
      Command closeSession = new Command.CloseSessions(List.of(), List.of(client.getSessionId()));
      assertTrue(server.store.submit(closeSession).get(60, TimeUnit.SECONDS) instanceof Reply.Done);
      KeeperState state = states.poll(60, TimeUnit.SECONDS);
      while (state == KeeperState.Disconnected) {
        state = states.poll(60, TimeUnit.SECONDS);
      }
      assertEquals(KeeperState.Expired, state);
    }
  }

  /**
   * Each ACL guard repeats the client's identities, so a small request could otherwise become a log
   * entry of megabytes.
   */
  @Test
  void identitiesCountTowardTransactionSize() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      for (int i = 0; i < 30; i++) {
        client.addAuthInfo(
            "digest", (i + "x".repeat(490) + ":secret").getBytes(StandardCharsets.UTF_8));
      }
      List<Op> checks = IntStream.range(0, 250).mapToObj(i -> Op.check("/" + i, -1)).toList();
      assertThrows(KeeperException.BadArgumentsException.class, () -> client.multi(checks));
      List<ACL> largeAcl = new ArrayList<>();
      for (int i = 0; i < 20_000; i++) {
        largeAcl.add(new ACL(i, Ids.AUTH_IDS));
      }
      assertThrows(
          KeeperException.InvalidACLException.class,
          () -> client.create("/a", null, largeAcl, CreateMode.PERSISTENT));
      client.create("/a", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
  }

  /** HBase batches as many deletions as fit into one request. */
  @Test
  void acceptsLargestMulti() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      ZooKeeper client = server.connect();
      List<Op> deletions = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        List<Op> creations = new ArrayList<>();
        for (int j = 0; j < 3_000; j++) {
          String path = "/" + "n".repeat(50) + (i * 3_000 + j);
          creations.add(Op.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
          deletions.add(Op.delete(path, -1));
        }
        client.multi(creations);
      }
      assertEquals(
          12_000 + 3, client.getAllChildrenNumber("/"), "includes the three /zookeeper nodes");
      client.multi(deletions);
      assertEquals(3, client.getAllChildrenNumber("/"));
    }
  }

  @Test
  void superUserBypassesAcls() throws Exception {
    String digest = DigestAuthenticationProvider.generateDigest("super:secret");
    ZooKeeperSettings settings =
        ZooKeeperSettings.of(
            "127.0.0.1",
            0,
            Duration.ofSeconds(2),
            Optional.empty(),
            Optional.of(Duration.ofSeconds(90)),
            1 << 20,
            0,
            Optional.of(digest),
            false,
            false,
            Set.of());
    assertEquals(90_000, settings.negotiateTimeout(Integer.MAX_VALUE));
    assertEquals(4_000, settings.negotiateTimeout(0));
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter(settings, true)) {
      ZooKeeper owner = server.connect();
      owner.addAuthInfo("digest", "owner:secret".getBytes(StandardCharsets.UTF_8));
      owner.create("/a", new byte[1], Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
      ZooKeeper other = server.connect();
      assertThrows(KeeperException.NoAuthException.class, () -> other.getData("/a", false, null));
      other.addAuthInfo("digest", "super:secret".getBytes(StandardCharsets.UTF_8));
      assertEquals(1, other.getData("/a", false, null).length);
    }
  }

  @Test
  void limitsConnectionsPerAddress() throws Exception {
    ZooKeeperSettings settings = new ZooKeeperSettingsBuilder().connectionsPerAddressMax(1).build();
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter(settings, true)) {
      ZooKeeper first = server.connect();
      try (WireClient second = new WireClient(server.address())) {
        assertNull(second.receive(), "the second connection is closed");
      }
      assertEquals(List.of("zookeeper"), first.getChildren("/", false));
    }
  }

  @Test
  void secretsAreListedButNotRead() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      publish(server, ITEM, "ciphertext");
      Change mark = new Change.SetAttributes(ITEM, Change.attributes(Map.of("secret", "true")));
      server.store.submit(new Command.Transact(List.of(), List.of(mark))).get(20, TimeUnit.SECONDS);
      ZooKeeper client = server.connect();
      String path = ITEM.toString();
      assertThrows(KeeperException.NoAuthException.class, () -> client.getData(path, false, null));
      assertEquals(
          List.of(new OpResult.ErrorResult(KeeperCode.NO_AUTH)),
          client.multi(List.of(Op.getData(path))));
      assertEquals(List.of(ITEM.name()), client.getChildren("/config/shop", false));
      assertEquals(0, client.exists(path, false).getVersion());
    }
  }
}
