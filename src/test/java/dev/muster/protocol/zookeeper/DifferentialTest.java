package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.muster.compat.zookeeper.model.KeeperCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.server.EphemeralType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that Muster responds to random requests exactly as ZooKeeper does.
 *
 * <p>A few seeds run by default. {@code ./mvnw test -Dtest=DifferentialTest
 * -Dmuster.differential.seeds=10000} runs more, {@code -Dmuster.differential.from=4711} sets the
 * first seed, and {@code -Dmuster.differential.address=host:port} tests a server that is already
 * running.
 */
@Tag("extended")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DifferentialTest {
  private static final int STEPS = 60;

  private static final Set<StepGenerator.FeatureGroup> GROUPS =
      EnumSet.allOf(StepGenerator.FeatureGroup.class);

  private static ProtocolServer zookeeper;
  private static ProtocolServer underTest;

  /** Starts or locates the server to compare with ZooKeeper. */
  private static ProtocolServer underTest() throws Exception {
    String running = System.getProperty("muster.differential.address");
    return running == null ? new LocalZooKeeperAdapter() : ProtocolServer.external(running);
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    zookeeper = RealZooKeeper.start(folder);
    underTest = underTest();
  }

  @AfterAll
  static void stop() {
    if (underTest != null) underTest.close();
    if (zookeeper != null) zookeeper.close();
  }

  static LongStream seeds() {
    long from = Long.getLong("muster.differential.from", 1);
    long count = Long.getLong("muster.differential.seeds", 15);
    return LongStream.concat(
        LongStream.range(from, from + count), LongStream.of(System.nanoTime()));
  }

  @Test
  @Tag("gate")
  void respondsLikeZooKeeperForTheFirstSeed() {
    respondsLikeZooKeeper(1);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void respondsLikeZooKeeper(long seed) {
    new DifferentialCheck(zookeeper, underTest)
        .findDifference(new StepGenerator(seed, GROUPS).steps(STEPS))
        .ifPresent(difference -> fail("seed " + seed + "\n" + difference));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/config", "/services", "/history"})
  void matchesUnderPathsThatMusterAlsoUses(String parent) throws IOException {
    for (ProtocolServer server : List.of(zookeeper, underTest)) {
      try (ClientSession session = new ClientSession(server.address(), parent)) {
        session.connect();
        for (String path : List.of("/", RawRequest.QUOTA + "/")) {
          RawRequest create = RawRequest.create(path, null, TestAcls.OPEN, 0, false);
          int error = session.exchange(List.of(create)).get(0).header().getErr();
          assertTrue(error == KeeperCode.OK || error == KeeperCode.NODE_EXISTS, "error " + error);
        }
        session.exchange(List.of(RawRequest.closeSession()));
      }
    }
    DifferentialCheck comparison = new DifferentialCheck(zookeeper, underTest, parent);
    for (long seed = 1; seed <= Long.getLong("muster.differential.seeds", 8); seed++) {
      assertEquals(
          Optional.empty(),
          comparison.findDifference(new StepGenerator(seed, GROUPS).steps(STEPS)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/config", "/services", "/history"})
  @Order(1) // Other tests leave nodes there.
  @Tag("gate")
  void enforcesTheAclOfPathsThatMusterAlsoUses(String root) throws Exception {
    for (ProtocolServer server : List.of(zookeeper, underTest)) {
      ZooKeeper owner = connect(server);
      ZooKeeper anonymous = connect(server);
      try {
        owner.addAuthInfo("digest", "ann:secret".getBytes(StandardCharsets.UTF_8));
        owner.create(root, null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
        for (String path : List.of("/a", "/a/b", "/a/b/c", "/leaf")) {
          owner.create(root + path, null, TestAcls.OPEN, CreateMode.PERSISTENT);
        }
        for (Op denied :
            List.of(
                Op.delete(root + "/leaf", -1),
                Op.setData(root, null, -1),
                create(root + "/new", TestAcls.OPEN))) {
          assertThrows(
              KeeperException.NoAuthException.class, () -> anonymous.multi(List.of(denied)));
        }
        for (String path : List.of(root, root + "/a/b/c")) {
          assertEquals(1, owner.setData(path, new byte[1], 0).getVersion());
          assertEquals(1, owner.setACL(path, TestAcls.OPEN, 0).getAversion());
        }
        ZKUtil.deleteRecursive(anonymous, root);
        assertNull(owner.exists(root, false));
      } finally {
        owner.close();
        anonymous.close();
      }
    }
  }

  @Test
  void mntrUsesZooKeepersKeysAndNumberFormats() throws IOException {
    Set<String> lines = mntrFormats(underTest);
    assertTrue(
        lines.containsAll(Set.of("zk_p99_readlatency\tN", "zk_avg_fsynctime\tN.N")),
        lines::toString);
    lines.removeAll(mntrFormats(zookeeper));
    assertEquals(Set.of(), lines);
  }

  private static Set<String> mntrFormats(ProtocolServer server) throws IOException {
    return WireClient.fourLetterCommand(server.address(), "mntr")
        .lines()
        .filter(line -> !line.startsWith("zk_version"))
        .map(line -> line.replaceAll("\\b\\d+(E-\\d+)?", "N"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  @Tag("gate")
  void handshakesLikeZooKeeper() throws IOException {
    assertEquals(HandshakeCases.run(zookeeper), HandshakeCases.run(underTest));
  }

  private interface Scenario {
    Object run(ZooKeeper client) throws Exception;
  }

  /** Runs the scenario with ZooKeeper's own client against each server. */
  private static void assertOnBothServers(Object expected, Scenario scenario) throws Exception {
    for (ProtocolServer server : List.of(zookeeper, underTest)) {
      ZooKeeper client = connect(server);
      try {
        assertEquals(expected, scenario.run(client), server.getClass().getSimpleName());
      } finally {
        client.close();
      }
    }
  }

  private static ZooKeeper connect(ProtocolServer server) throws IOException {
    String address =
        server.address().getAddress().getHostAddress() + ":" + server.address().getPort();
    return new ZooKeeper(address, 30_000, event -> {});
  }

  private static String createParent(ZooKeeper client) throws Exception {
    return client.create("/", null, TestAcls.OPEN, CreateMode.PERSISTENT_SEQUENTIAL);
  }

  private static Op create(String path, List<ACL> acl) {
    return Op.create(path, null, acl, CreateMode.PERSISTENT);
  }

  @Test
  void acceptsAnAuthAclWithANullId() throws Exception {
    assertOnBothServers(
        "digest",
        client -> {
          client.addAuthInfo("digest", "ann:secret".getBytes(StandardCharsets.UTF_8));
          String path = createParent(client);
          client.setACL(path, new ArrayList<>(TestAcls.NULL_ID_CREATOR), -1);
          return client.getACL(path, null).get(0).getId().getScheme();
        });
  }

  @Test
  void acceptsTheLongestTtl() throws Exception {
    assertOnBothServers(
        List.of("ttl"),
        client -> {
          String parent = createParent(client);
          client.create(
              parent + "/ttl",
              null,
              TestAcls.OPEN,
              CreateMode.PERSISTENT_WITH_TTL,
              null,
              EphemeralType.TTL.maxValue());
          return client.getChildren(parent, false);
        });
  }

  @Test
  void acceptsAMultiThatFillsTheRequest() throws Exception {
    assertOnBothServers(
        17_000,
        client -> {
          client.create("/m", null, TestAcls.OPEN, CreateMode.PERSISTENT);
          List<String> paths = IntStream.range(0, 17_000).mapToObj(i -> "/m/" + i).toList();
          client.multi(paths.stream().map(path -> create(path, TestAcls.OPEN)).toList());
          int created = client.getAllChildrenNumber("/m");
          client.multi(paths.stream().map(path -> Op.delete(path, -1)).toList());
          client.delete("/m", -1);
          return created;
        });
  }

  @Test
  @Tag("gate")
  void multiChecksTheAclOfARecreatedNode() throws Exception {
    assertOnBothServers(
        Code.NOAUTH,
        client -> {
          String path = createParent(client);
          Op write = Op.setData(path, null, -1);
          List<Op> multi =
              List.of(write, Op.delete(path, -1), create(path, Ids.READ_ACL_UNSAFE), write);
          return assertThrows(KeeperException.class, () -> client.multi(multi)).code();
        });
  }

  @Test
  void standaloneConfigIsEmptyAndReadOnly() throws Exception {
    assertOnBothServers(
        List.of(0, Ids.READ_ACL_UNSAFE),
        client ->
            List.of(
                client.getConfig(false, null).length, client.getACL("/zookeeper/config", null)));
  }

  @Test
  void disconnectsAfterAnUnknownOpcode() throws IOException {
    for (ProtocolServer server : List.of(zookeeper, underTest)) {
      try (WireClient client = new WireClient(server.address())) {
        client.send(WireClient.frame(new ConnectRequest(0, 0, 40_000, 0, new byte[16], false)));
        assertNotNull(client.receive());
        client.send(WireClient.frame(new RequestHeader(1, 77)));
        assertEquals(
            KeeperCode.UNIMPLEMENTED, new ClientSession.Frame(client.receive()).header().getErr());
        // Sooner than the session timeout, which would also close the connection.
        assertNull(assertTimeoutPreemptively(Duration.ofSeconds(20), client::receive));
      }
    }
  }

  @Test
  void statListsClientsWithoutSessions() throws IOException {
    for (ProtocolServer server : List.of(zookeeper, underTest)) {
      try (ClientSession session = new ClientSession(server.address(), "/")) {
        session.connect();
        Set<String> formats =
            WireClient.fourLetterCommand(server.address(), "stat")
                .lines()
                .filter(line -> line.startsWith(" /"))
                .map(line -> line.replaceAll("\\d+", "N"))
                .collect(Collectors.toSet());
        assertEquals(Set.of(" /N.N.N.N:N[N](queued=N,recved=N,sent=N)"), formats);
      }
    }
  }

  /** A control for the checker: it must detect a ZooKeeper that rejects TTL nodes. */
  @Test
  void detectsDifferentServer(@TempDir Path folder) throws IOException {
    try (ProtocolServer other = RealZooKeeper.start(folder, "extendedTypesEnabled=false")) {
      DifferentialCheck comparison = new DifferentialCheck(zookeeper, other);
      DifferentialCheck.Difference difference =
          LongStream.range(1, 10)
              .mapToObj(
                  seed -> comparison.findDifference(new StepGenerator(seed, GROUPS).steps(STEPS)))
              .flatMap(Optional::stream)
              .findFirst()
              .orElseThrow();
      assertEquals(1, difference.steps().size(), difference::toString);
      assertTrue(difference.actual().contains("UNIMPLEMENTED"), difference::toString);
    }
  }

  /**
   * Checks that the generated steps cause every error code and event type. Otherwise those would go
   * untested.
   */
  @Test
  void seedsCoverAllErrorsAndEvents() {
    Set<String> uncovered =
        Stream.of(
                Code.NONODE,
                Code.NODEEXISTS,
                Code.NOTEMPTY,
                Code.BADVERSION,
                Code.NOCHILDRENFOREPHEMERALS,
                Code.BADARGUMENTS,
                Code.NOAUTH,
                Code.INVALIDACL,
                Code.AUTHFAILED,
                Code.QUOTAEXCEEDED,
                Code.NOWATCHER,
                Code.MARSHALLINGERROR,
                Code.RUNTIMEINCONSISTENCY,
                Code.UNIMPLEMENTED,
                EventType.NodeCreated,
                EventType.NodeDeleted,
                EventType.NodeDataChanged,
                EventType.NodeChildrenChanged)
            .map(Object::toString)
            .collect(Collectors.toCollection(TreeSet::new));
    for (long seed = 1; seed < 100 && !uncovered.isEmpty(); seed++) {
      List<ClientStep> steps = new StepGenerator(seed, GROUPS).steps(STEPS);
      String transcript =
          String.join("\n", ScriptRun.execute(steps, zookeeper, "/met-" + seed + "/top"));
      uncovered.removeIf(transcript::contains);
    }
    assertEquals(Set.of(), uncovered);
  }
}
