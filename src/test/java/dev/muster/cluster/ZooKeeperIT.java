package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.URIParameter;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.security.auth.login.Configuration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the official ZooKeeper client and Curator against three server processes, with the faults
 * that need a certain moment or node. {@code RobustnessIT} has the others.
 */
@Tag("extended")
class ZooKeeperIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int WRITES = 10_000;
  private static final byte[] EMPTY = {};
  private static final String JAAS =
      """
      Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_ann=secret; };
      Ann { org.apache.zookeeper.server.auth.DigestLoginModule required username=ann password=secret; };
      """;

  @TempDir static Path data;
  private static MusterCluster cluster;

  @BeforeAll
  static void create() throws IOException {
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", "ZooKeeperIT"));
    cluster.nodes().forEach(node -> node.set("muster.zookeeper.read-only-mode", "true"));
    Path jaas = Files.writeString(data.resolve("jaas.conf"), JAAS);
    cluster.nodes().forEach(node -> node.set("muster.zookeeper.sasl.jaas-file", jaas.toString()));
  }

  /** Restarts the nodes that the previous test killed. */
  @BeforeEach
  void start() {
    cluster.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sessionSurvivesKillOfItsNode(boolean isLeader) throws Exception {
    MusterProcess leader = cluster.leader();
    MusterProcess other = otherThan(leader);
    MusterProcess killed = isLeader ? leader : other;
    String top = isLeader ? "/leader-killed" : "/follower-killed";
    ZooKeeperRoute route = new ZooKeeperRoute(cluster, killed);
    try (ZooKeeperClient survivor = new ZooKeeperClient(route, TIMEOUT_MILLIS);
        CuratorFramework others = curator(isLeader ? other : leader)) {
      ZooKeeper client = survivor.client();
      long session = client.getSessionId();
      for (String name : List.of("", "/changed", "/deleted", "/kept", "/log")) {
        client.create(top + name, EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      }
      client.create(top + "/alive", EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      client.getData(top + "/changed", true, null);
      client.exists(top + "/deleted", true);
      client.exists(top + "/created", true);
      client.getChildren(top, true);
      client.addWatch(top + "/kept", AddWatchMode.PERSISTENT);

      Set<String> acknowledged = writeMany(client, top + "/log");
      Await.until(TIMEOUT, () -> "some writes", () -> acknowledged.size() > WRITES / 20);
      route.hold();
      killed.kill();
      survivor.awaitDisconnected();
      others.setData().forPath(top + "/changed", text("by others"));
      others.delete().idempotent().forPath(top + "/deleted");
      others.create().idempotent().forPath(top + "/created");
      route.release();
      survivor.awaitConnected();

      assertEquals(session, client.getSessionId());
      survivor.awaitEvent(EventType.NodeDataChanged, top + "/changed");
      survivor.awaitEvent(EventType.NodeDeleted, top + "/deleted");
      survivor.awaitEvent(EventType.NodeCreated, top + "/created");
      survivor.awaitEvent(EventType.NodeChildrenChanged, top);
      assertEquals(session, client.exists(top + "/alive", false).getEphemeralOwner());
      Set<String> written = Set.copyOf(client.getChildren(top + "/log", false));
      assertTrue(written.containsAll(acknowledged), "an acknowledged write is lost");
      assertEquals(
          names(written.size()), written, "a write was applied but an earlier one was not");
      others.setData().forPath(top + "/kept", text("later"));
      survivor.awaitEvent(EventType.NodeDataChanged, top + "/kept");
    }
  }

  /** Sends all writes asynchronously. The returned set grows as they are acknowledged. */
  private static Set<String> writeMany(ZooKeeper client, String parent) {
    Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    for (String name : names(WRITES).stream().sorted().toList()) {
      client.create(
          parent + "/" + name,
          EMPTY,
          Ids.OPEN_ACL_UNSAFE,
          CreateMode.PERSISTENT,
          (code, path, context, created) -> {
            if (code == KeeperException.Code.OK.intValue()) {
              acknowledged.add(name);
            }
          },
          null);
    }
    return acknowledged;
  }

  private static Set<String> names(int count) {
    return IntStream.range(0, count).mapToObj("%05d"::formatted).collect(Collectors.toSet());
  }

  @Test
  void curatorAuthenticatesAndTracksTheEnsembleOnEveryNode() throws Exception {
    Configuration.setConfiguration(
        Configuration.getInstance(
            "JavaLoginConfig", new URIParameter(data.resolve("jaas.conf").toUri())));
    try {
      for (MusterProcess node : cluster.nodes()) {
        String address = "127.0.0.1:" + node.zooKeeperPort();
        try (CuratorFramework client = saslCurator(address)) {
          client.start();
          String path =
              client
                  .create()
                  .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
                  .withACL(Ids.CREATOR_ALL_ACL)
                  .forPath("/sasl-");
          assertEquals(new Id("sasl", "ann"), client.getACL().forPath(path).get(0).getId());
          Await.until(
              TIMEOUT, () -> "the member list", () -> client.getConfig().forEnsemble().length > 0);
          var config = new Properties();
          config.load(new ByteArrayInputStream(client.getConfig().forEnsemble()));
          assertEquals(Set.of(1L, 2L, 3L), new QuorumMaj(config).getVotingMembers().keySet());
          assertEquals(address, client.getZookeeperClient().getCurrentConnectionString());
        }
      }
    } finally {
      Configuration.setConfiguration(null);
    }
  }

  private static CuratorFramework saslCurator(String address) {
    var config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "Ann");
    config.setProperty("zookeeper.fips-mode", "false");
    return CuratorFrameworkFactory.builder()
        .connectString(address)
        .zkClientConfig(config)
        .retryPolicy(new RetryForever(100))
        .build();
  }

  @Test
  void deletesEphemeralNodesOnlyAfterSessionTimeout() throws Exception {
    String path = "/abandoned";
    int timeoutMillis = 10_000;
    List<MusterProcess> nodes = cluster.nodes();
    try (ZooKeeperClient other =
        new ZooKeeperClient(new ZooKeeperRoute(cluster, nodes.get(1)), TIMEOUT_MILLIS)) {
      other.client().addWatch(path, AddWatchMode.PERSISTENT);
      long lastRequestNanos;
      try (ZooKeeperConnection dying =
          new ZooKeeperConnection(nodes.get(0).zooKeeperPort(), timeoutMillis)) {
        dying.createEphemeral(path);
        lastRequestNanos = System.nanoTime();
        dying.createEphemeral(path + "-too");
      } // Drops the connection without closing the session.
      other.awaitEvent(EventType.NodeCreated, path);
      other.awaitEvent(EventType.NodeDeleted, path);
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastRequestNanos);
      assertTrue(millis >= timeoutMillis, "the session expired after " + millis + " ms");
      assertNull(other.client().exists(path + "-too", false));
    }
  }

  @Test
  void closesOldConnectionAfterSessionMoves() throws Exception {
    List<MusterProcess> nodes = cluster.nodes();
    try (ZooKeeperConnection first =
        new ZooKeeperConnection(nodes.get(0).zooKeeperPort(), TIMEOUT_MILLIS)) {
      first.createEphemeral("/moved");
      try (ZooKeeperClient second =
          new ZooKeeperClient(
              new ZooKeeperRoute(cluster, nodes.get(1)),
              TIMEOUT_MILLIS,
              first.session(),
              first.password())) {
        ZooKeeper client = second.client();
        assertEquals(first.session(), client.exists("/moved", false).getEphemeralOwner());
        assertThrows(EOFException.class, () -> first.createEphemeral("/too-late"));
        client.sync("/");
        assertNull(client.exists("/too-late", false));
        client.create("/in-time", EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        assertEquals(first.session(), client.exists("/in-time", false).getEphemeralOwner());
      }
    }
  }

  @Test
  void readOnlyClientReadsWithoutQuorum() throws Exception {
    MusterProcess last = cluster.nodes().get(0);
    try (ZooKeeperClient writer =
        new ZooKeeperClient(new ZooKeeperRoute(cluster, last), TIMEOUT_MILLIS)) {
      long session = writer.client().getSessionId();
      writer.client().create("/read", text("1"), Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
      cluster.nodes().stream().filter(node -> node != last).forEach(MusterProcess::kill);
      try (ZooKeeperClient reader =
          ZooKeeperClient.reader(new ZooKeeperRoute(cluster, last), TIMEOUT_MILLIS)) {
        ZooKeeper client = reader.client();
        assertArrayEquals(text("1"), client.getData("/read", true, null));
        assertThrows(
            KeeperException.NotReadOnlyException.class,
            () -> client.setData("/read", text("2"), -1));
        writer.awaitDisconnected();
        cluster.start();
        writer.awaitConnected();
        assertEquals(session, writer.client().exists("/read", false).getEphemeralOwner());
        reader.awaitConnected();
        client.setData("/read", text("2"), 0);
        reader.awaitEvent(EventType.NodeDataChanged, "/read");
      }
    }
  }

  @Test
  void transactionsAreAtomic() throws Exception {
    try (CuratorFramework client = curator(cluster.nodes().get(2))) {
      CuratorOp create = client.transactionOp().create().forPath("/whole", text("1"));
      CuratorOp change = client.transactionOp().setData().withVersion(0).forPath("/whole");
      client.transaction().forOperations(create, change);
      assertEquals(1, client.checkExists().forPath("/whole").getVersion());
      CuratorOp more = client.transactionOp().create().forPath("/whole/more");
      assertThrows(
          KeeperException.BadVersionException.class,
          () -> client.transaction().forOperations(more, change));
      assertNotNull(client.checkExists().forPath("/whole"));
      assertNull(client.checkExists().forPath("/whole/more"));
    }
  }

  /** Starts a client that tries this node first and retries forever. */
  private static CuratorFramework curator(MusterProcess node) {
    ZooKeeperRoute route = new ZooKeeperRoute(cluster, node);
    CuratorFramework client =
        CuratorFrameworkFactory.builder()
            .connectString("by.route")
            .ensembleTracker(false)
            .zookeeperFactory((connect, timeoutMillis, watcher, readOnly) ->
                new ZooKeeper(connect, timeoutMillis, watcher, readOnly, route))
            .sessionTimeoutMs(TIMEOUT_MILLIS)
            .retryPolicy(new RetryForever(100))
            .build();
    client.start();
    return client;
  }

  private static MusterProcess otherThan(MusterProcess node) {
    return cluster.nodes().stream().filter(each -> each != node).findFirst().orElseThrow();
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
