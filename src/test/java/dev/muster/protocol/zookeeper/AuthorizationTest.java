package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.Address;
import dev.muster.access.Grant;
import dev.muster.access.Holder;
import dev.muster.access.Role;
import dev.muster.access.Roles;
import dev.muster.access.Tokens;
import dev.muster.access.Verb;
import dev.muster.audit.Act;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.Precondition;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests roles, tokens and ACLs on a server that requires authentication. */
class AuthorizationTest {
  private static final Act ACT = new Act("test", "access", "jane", "", "", Map.of());
  private static final Precondition ANY = new Precondition.None();
  private static final String SHOP = "/config/shop/web.yaml";
  private static final String BANK = "/config/bank/web.yaml";

  private LocalServer door;
  private Roles roles;

  @BeforeEach
  void open() throws Exception {
    door = new LocalServer(new TestSettings().words("dump").build(), false);
    roles = new Roles(door.steps);
    publish(SHOP, "1");
    publish(BANK, "1");
  }

  @AfterEach
  void close() {
    door.close();
  }

  private void publish(String item, String content) throws Exception {
    Path path = Path.of(item);
    Reply reply =
        door.store
            .submit(
                new Command.Transact(
                    List.of(),
                    List.of(
                        new Change.Ensure(NamespaceNodes.path(path.segment(1)), Life.persistent()),
                        new Change.Ensure(path.parent(), Life.persistent()),
                        new Change.Put(path, Bytes.utf8(content), Change.attributes(Map.of())))))
            .get(60, TimeUnit.SECONDS);
    assertTrue(reply instanceof Reply.Done, reply::toString);
  }

  private void role(String name, List<Holder> holders, Grant... grants) throws Exception {
    roles
        .put(new Role(name, "", Arrays.asList(grants), holders), ANY, ACT)
        .get(60, TimeUnit.SECONDS);
  }

  private static Grant grant(String address, Verb... verbs) {
    return Grant.of(Arrays.asList(verbs), Address.parse(address));
  }

  /** Creates a role and a token with the same name, and returns the token's secret. */
  private String token(String name, Grant... grants) throws Exception {
    role(name, List.of(), grants);
    return door.tokens
        .create(new Tokens.Wish(name, List.of(name), 3_600L), ACT)
        .get(60, TimeUnit.SECONDS)
        .text();
  }

  private static void show(ZooKeeper client, String token) {
    client.addAuthInfo("muster", token.getBytes(StandardCharsets.UTF_8));
  }

  private static String read(ZooKeeper client, String path) throws Exception {
    return new String(client.getData(path, false, null), StandardCharsets.UTF_8);
  }

  @Test
  void whoShowsNothingMayDoNothing() throws Exception {
    ZooKeeper client = door.connect();
    for (String path : List.of("/", "/config", SHOP, "/config/none", "/muster", "/free")) {
      assertThrows(KeeperException.NoAuthException.class, () -> client.exists(path, true), path);
      assertThrows(KeeperException.NoAuthException.class, () -> client.getChildren(path, false));
      assertThrows(KeeperException.NoAuthException.class, () -> client.getData(path, false, null));
    }
    for (String path : List.of("/free", "/", "/config", "/config/x", "/config/", "/services/x")) {
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> client.create(path, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL),
          path);
    }
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> client.create("/config", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
    assertThrows(KeeperException.NoAuthException.class, () -> client.delete("/zookeeper/x", -1));
    assertThrows(
        KeeperException.NoAuthException.class, () -> client.multi(List.of(Op.check(SHOP, -1))));
    assertNotNull(client.getConfig(false, null), "clients read the ensemble config on connect");
    assertTrue(door.auditedDenial(Map.of("action", "node.put")));
    assertFalse(door.auditedDenial(Map.of("action", "read")));
  }

  /** Otherwise clients without permissions could fill the Raft log. */
  @Test
  void whatNoRoleGivesTakesNoEntryOfTheLog() throws Exception {
    ZooKeeper client = door.connect();
    long applied = door.store.local().applied();
    for (int i = 0; i < 10; i++) {
      assertThrows(KeeperException.NoAuthException.class, () -> client.setData("/free", null, -1));
    }
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> client.multi(List.of(Op.delete("/free", -1), Op.delete("/other", -1))));
    assertEquals(applied, door.store.local().applied());
  }

  @Test
  void instancesAreRegisteredNotWritten() throws Exception {
    String instance = "/services/shop/payment/p1";
    byte[] json = "{\"address\":\"10.0.0.1\",\"port\":1}".getBytes(StandardCharsets.UTF_8);
    door.store
        .submit(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.Ensure(NamespaceNodes.path("shop"), Life.persistent()),
                    new Change.Ensure(Path.of("/services/shop/payment"), Life.persistent()))))
        .get(60, TimeUnit.SECONDS);
    ZooKeeper writer = door.connect();
    show(writer, token("writer", grant("/namespaces/shop/services", Verb.READ, Verb.WRITE)));
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> writer.create(instance, json, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
    ZooKeeper service = door.connect();
    show(service, token("service", grant("/namespaces/shop/services", Verb.REGISTER)));
    service.create(instance, json, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    assertThrows(KeeperException.NoAuthException.class, () -> writer.delete(instance, -1));
  }

  /** Authorization checks the final name, including the sequence number. */
  @Test
  void aNumberedNodeIsNotBesideWhatIsGiven() throws Exception {
    ZooKeeper client = door.connect();
    show(client, token("kafka", grant("/tree/kafka", Verb.WRITE)));
    client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create("/kafka/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
  }

  @Test
  void aTokenShowsWhatItsRolesLetItRead() throws Exception {
    ZooKeeper client = door.connect();
    show(client, token("web", grant("/namespaces/shop", Verb.READ)));
    assertEquals("1", read(client, SHOP));
    assertThrows(KeeperException.NoAuthException.class, () -> read(client, BANK));
    // The client can list the ancestors of its namespace, but sees no other namespaces.
    assertEquals(List.of("config", "zookeeper"), client.getChildren("/", false));
    assertEquals(List.of("shop"), client.getChildren("/config", false));
    assertThrows(KeeperException.NoAuthException.class, () -> read(client, "/config"));
    assertThrows(
        KeeperException.NoAuthException.class, () -> client.setData(SHOP, new byte[0], -1));
    assertTrue(
        client.whoAmI().stream()
            .anyMatch(who -> who.getAuthScheme().equals("muster") && who.getUser().equals("web")));
    assertTrue(door.auditedDenial(Map.of("who", "web", "kind", "token", "subject", "tree" + BANK)));
  }

  @Test
  void auditsDenialsOfRequestsThatTheRolesAllow() throws Exception {
    ZooKeeper client = door.connect();
    show(client, token("ops", grant("/", Verb.READ, Verb.WRITE, Verb.PUBLISH)));
    var denied = KeeperException.NoAuthException.class;

    assertThrows(denied, () -> client.setData(SHOP, new byte[0], -1));
    assertTrue(
        door.auditedDenial(Map.of("who", "ops", "action", "node.put", "subject", "tree" + SHOP)));
    assertThrows(denied, () -> client.multi(List.of(Op.check(SHOP, -1), Op.delete(BANK, -1))));
    assertTrue(door.auditedDenial(Map.of("action", "node.delete", "subject", "tree" + BANK)));

    client.create("/locked", null, Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
    assertFalse(door.auditedDenial(Map.of("subject", "tree/locked")));
    assertThrows(denied, () -> client.setData("/locked", null, -1));
    assertTrue(door.auditedDenial(Map.of("action", "node.put", "subject", "tree/locked")));
  }

  @Test
  void rolesAreForTheWholeTreeAndListsHoldBesides() throws Exception {
    ZooKeeper client = door.connect();
    show(client, token("kafka", grant("/tree/kafka", Verb.READ, Verb.WRITE)));
    client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create("/kafka/own", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> client.create("/other", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
    ZooKeeper other = door.connect();
    show(other, token("other", grant("/tree", Verb.READ, Verb.WRITE)));
    assertNull(other.getData("/kafka", false, null));
    assertThrows(KeeperException.NoAuthException.class, () -> read(other, "/kafka/own"));
    assertThrows(
        KeeperException.NoAuthException.class, () -> other.setData("/kafka/own", null, -1));
  }

  @Test
  void aRoleCanLetAnybodyIn() throws Exception {
    ZooKeeper client = door.connect();
    assertThrows(KeeperException.NoAuthException.class, () -> client.exists("/kafka", false));
    role(
        "old-programs",
        List.of(Holder.parse("zookeeper:anyone")),
        grant("/tree/kafka", Verb.READ, Verb.WRITE));
    client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    assertEquals(List.of("kafka", "zookeeper"), client.getChildren("/", false));
    role("old-programs", List.of());
    assertThrows(KeeperException.NoAuthException.class, () -> client.exists("/kafka", false));
  }

  /** Dubbo can only be configured with a user name and a password. */
  @Test
  void aTokenCanBeAPassword() throws Exception {
    ZooKeeper client = door.connect();
    String token = token("web", grant("/namespaces/shop", Verb.READ));
    client.addAuthInfo("digest", ("any:" + token).getBytes(StandardCharsets.UTF_8));
    assertEquals("1", read(client, SHOP));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "muster_web", "muster_web_0123456789012345678901234567890123456789"})
  void aWrongTokenIsRefused(String token) throws Exception {
    BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
    ZooKeeper client = door.connect(event -> states.add(event.getState()));
    show(client, token);
    await(states, KeeperState.AuthFailed);
    assertTrue(door.auditedDenial(Map.of("action", "sign-in")));
  }

  private static void await(BlockingQueue<KeeperState> states, KeeperState wanted)
      throws InterruptedException {
    KeeperState state = states.poll(20, TimeUnit.SECONDS);
    while (state != null && state != wanted) {
      state = states.poll(20, TimeUnit.SECONDS);
    }
    assertEquals(wanted, state);
  }

  /** The client reconnects, and its token is then rejected. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTokenThatIsOverEndsItsConnections(boolean expires) throws Exception {
    String token = token("web", grant("/namespaces/shop", Verb.READ));
    BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
    ZooKeeper client = door.connect(event -> states.add(event.getState()));
    show(client, token);
    assertEquals("1", read(client, SHOP));
    if (expires) {
      door.now.addAndGet(TimeUnit.HOURS.toMillis(1));
    } else {
      door.tokens.delete("web", ACT).get(60, TimeUnit.SECONDS);
    }
    await(states, KeeperState.AuthFailed);
  }

  @Test
  void watchesTellOnlyOfWhatMayBeRead() throws Exception {
    BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    ZooKeeper client = door.connect();
    show(client, token("web", grant("/namespaces/shop", Verb.READ)));
    client.addWatch("/config", events::add, AddWatchMode.PERSISTENT_RECURSIVE);
    publish(BANK, "2");
    publish(SHOP, "2");
    assertEquals(SHOP, path(events));
    role("web", List.of(), grant("/namespaces/bank", Verb.READ));
    publish(SHOP, "3");
    publish(BANK, "3");
    assertEquals(BANK, path(events));
  }

  private static String path(BlockingQueue<WatchedEvent> events) throws InterruptedException {
    WatchedEvent event = events.poll(20, TimeUnit.SECONDS);
    return event == null ? "none" : event.getPath();
  }

  @Test
  void clientHistoryNeedsATreeGrant() throws Exception {
    ZooKeeper owner = door.connect();
    show(owner, token("jobs", grant("/tree/history", Verb.READ, Verb.WRITE)));
    owner.create("/history", new byte[] {'x'}, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    assertEquals("x", read(owner, "/history"));
    ZooKeeper other = door.connect();
    show(other, token("configs", grant("/namespaces", Verb.READ)));
    assertThrows(KeeperException.NoAuthException.class, () -> read(other, "/history"));
  }
}
