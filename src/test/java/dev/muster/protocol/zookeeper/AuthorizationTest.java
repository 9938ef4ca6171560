package dev.muster.protocol.zookeeper;

import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.identity.Principal;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Grant;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Administrators;
import dev.muster.access.role.Role;
import dev.muster.access.role.Roles;
import dev.muster.access.token.Tokens;
import dev.muster.audit.AuditedOperation;
import dev.muster.cluster.Await;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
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
  private static final AuditedOperation OPERATION =
      new AuditedOperation("test", "access", "jane", "", "", Map.of());
  private static final Precondition NO_PRECONDITION = new Precondition.None();
  private static final String SHOP = "/config/shop/web.yaml";
  private static final String BANK = "/config/bank/web.yaml";

  private LocalZooKeeperAdapter server;
  private Roles roles;

  @BeforeEach
  void open() throws Exception {
    server = new LocalZooKeeperAdapter(new ZooKeeperSettingsBuilder().words("dump").build(), false);
    roles = new Roles(server.writer, Administrators.EVERY_CALLER);
    publish(SHOP, "1");
    publish(BANK, "1");
  }

  @AfterEach
  void close() {
    server.close();
  }

  private void publish(String item, String content) throws Exception {
    Path path = Path.of(item);
    Reply reply =
        server
            .store
            .submit(
                new Command.Transact(
                    List.of(),
                    List.of(
                        new Change.Ensure(
                            NamespaceNodes.path(path.segment(1)), NodeLifetime.persistent()),
                        new Change.Ensure(path.parent(), NodeLifetime.persistent()),
                        new Change.Put(path, Bytes.utf8(content), Change.attributes(Map.of())))))
            .get(60, TimeUnit.SECONDS);
    assertTrue(reply instanceof Reply.Done, reply::toString);
  }

  private void putRole(String name, List<Principal> holders, Grant... grants) throws Exception {
    roles
        .put(new Role(name, "", Arrays.asList(grants), holders), NO_PRECONDITION, OPERATION)
        .get(60, TimeUnit.SECONDS);
  }

  private static Grant grant(String address, Verb... verbs) {
    return Grant.of(Arrays.asList(verbs), Address.parse(address));
  }

  /** Creates a role and a token with the same name, and returns the token's secret. */
  private String createToken(String name, Grant... grants) throws Exception {
    putRole(name, List.of(), grants);
    return server
        .tokens
        .create(new Tokens.Spec(name, List.of(name), 3_600L), OPERATION)
        .get(60, TimeUnit.SECONDS)
        .text();
  }

  private static void authenticate(ZooKeeper client, String token) {
    client.addAuthInfo("muster", token.getBytes(StandardCharsets.UTF_8));
  }

  private static String read(ZooKeeper client, String path) throws Exception {
    return new String(client.getData(path, false, null), StandardCharsets.UTF_8);
  }

  @Test
  void deniesAnonymousClient() throws Exception {
    ZooKeeper client = server.connect();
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
    assertTrue(server.hasAuditedDenial(Map.of("action", "node.put")));
    assertFalse(server.hasAuditedDenial(Map.of("action", "read")));
  }

  /** Otherwise clients without permissions could fill the Raft log. */
  @Test
  void deniedWritesDoNotEnterLog() throws Exception {
    ZooKeeper client = server.connect();
    long applied = server.store.local().applied();
    for (int i = 0; i < 10; i++) {
      assertThrows(KeeperException.NoAuthException.class, () -> client.setData("/free", null, -1));
    }
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> client.multi(List.of(Op.delete("/free", -1), Op.delete("/other", -1))));
    assertEquals(applied, server.store.local().applied());
  }

  @Test
  void instancesRequireRegisterPermission() throws Exception {
    String instance = "/services/shop/payment/p1";
    byte[] json = "{\"address\":\"10.0.0.1\",\"port\":1}".getBytes(StandardCharsets.UTF_8);
    server
        .store
        .submit(
            new Command.Transact(
                List.of(),
                List.of(
                    new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
                    new Change.Ensure(
                        Path.of("/services/shop/payment"), NodeLifetime.persistent()))))
        .get(60, TimeUnit.SECONDS);
    ZooKeeper writer = server.connect();
    authenticate(
        writer, createToken("writer", grant("/namespaces/shop/services", Verb.READ, Verb.WRITE)));
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> writer.create(instance, json, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
    ZooKeeper service = server.connect();
    authenticate(
        service, createToken("service", grant("/namespaces/shop/services", Verb.REGISTER)));
    service.create(instance, json, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    assertThrows(KeeperException.NoAuthException.class, () -> writer.delete(instance, -1));
  }

  /** Authorization checks the final name, including the sequence number. */
  @Test
  void deniesSequentialSiblingOfGrantedPath() throws Exception {
    ZooKeeper client = server.connect();
    authenticate(client, createToken("kafka", grant("/tree/kafka", Verb.WRITE)));
    client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create("/kafka/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
  }

  @Test
  void aSharedListOfChildrenIsNotServedToARestrictedToken() throws Exception {
    ZooKeeper owner = server.connect();
    authenticate(
        owner,
        createToken("owner", grant("/tree/apps", Verb.READ), grant("/tree/apps", Verb.WRITE)));
    owner.create("/apps", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    for (int i = 0; i < 50; i++) {
      owner.create("/apps/a" + i, null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
    ZooKeeper restricted = server.connect();
    authenticate(restricted, createToken("one", grant("/tree/apps/a7", Verb.READ)));
    for (int round = 0; round < 2; round++) {
      assertEquals(50, owner.getChildren("/apps", false).size());
      assertEquals(List.of("a7"), restricted.getChildren("/apps", false));
    }
  }

  @Test
  void tokenSeesOnlyReadableNodes() throws Exception {
    ZooKeeper client = server.connect();
    authenticate(client, createToken("web", grant("/namespaces/shop", Verb.READ)));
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
            .anyMatch(id -> id.getAuthScheme().equals("muster") && id.getUser().equals("web")));
    assertTrue(
        server.hasAuditedDenial(Map.of("who", "web", "kind", "token", "subject", "tree" + BANK)));
  }

  @Test
  void auditsDenialsOfRequestsThatTheRolesAllow() throws Exception {
    ZooKeeper client = server.connect();
    authenticate(client, createToken("ops", grant("/", Verb.READ, Verb.WRITE, Verb.PUBLISH)));
    var denied = KeeperException.NoAuthException.class;

    assertThrows(denied, () -> client.setData(SHOP, new byte[0], -1));
    assertTrue(
        server.hasAuditedDenial(
            Map.of("who", "ops", "action", "node.put", "subject", "tree" + SHOP)));
    assertThrows(denied, () -> client.multi(List.of(Op.check(SHOP, -1), Op.delete(BANK, -1))));
    assertTrue(server.hasAuditedDenial(Map.of("action", "node.delete", "subject", "tree" + BANK)));

    client.create("/locked", null, Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
    assertFalse(server.hasAuditedDenial(Map.of("subject", "tree/locked")));
    assertThrows(denied, () -> client.setData("/locked", null, -1));
    assertTrue(server.hasAuditedDenial(Map.of("action", "node.put", "subject", "tree/locked")));
  }

  @Test
  void enforcesBothRolesAndAcls() throws Exception {
    ZooKeeper client = server.connect();
    authenticate(client, createToken("kafka", grant("/tree/kafka", Verb.READ, Verb.WRITE)));
    client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    client.create("/kafka/own", null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    assertThrows(
        KeeperException.NoAuthException.class,
        () -> client.create("/other", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
    ZooKeeper other = server.connect();
    authenticate(other, createToken("other", grant("/tree", Verb.READ, Verb.WRITE)));
    assertNull(other.getData("/kafka", false, null));
    assertThrows(KeeperException.NoAuthException.class, () -> read(other, "/kafka/own"));
    assertThrows(
        KeeperException.NoAuthException.class, () -> other.setData("/kafka/own", null, -1));
  }

  @Test
  void roleCanGrantAccessToAllClients() throws Exception {
    ZooKeeper client = server.connect();
    assertThrows(KeeperException.NoAuthException.class, () -> client.exists("/kafka", false));
    putRole(
        "old-programs",
        List.of(Principal.parse("zookeeper:anyone")),
        grant("/tree/kafka", Verb.READ, Verb.WRITE));
    client.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    assertEquals(List.of("kafka", "zookeeper"), client.getChildren("/", false));
    putRole("old-programs", List.of());
    assertThrows(KeeperException.NoAuthException.class, () -> client.exists("/kafka", false));
  }

  /** Dubbo can only be configured with a user name and a password. */
  @Test
  void acceptsTokenAsDigestPassword() throws Exception {
    ZooKeeper client = server.connect();
    String token = createToken("web", grant("/namespaces/shop", Verb.READ));
    client.addAuthInfo("digest", ("any:" + token).getBytes(StandardCharsets.UTF_8));
    assertEquals("1", read(client, SHOP));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "muster_web", "muster_web_0123456789012345678901234567890123456789"})
  void rejectsInvalidToken(String token) throws Exception {
    BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
    ZooKeeper client = server.connect(event -> states.add(event.getState()));
    authenticate(client, token);
    await(states, KeeperState.AuthFailed);
    assertTrue(server.hasAuditedDenial(Map.of("action", "sign-in")));
  }

  private static void await(BlockingQueue<KeeperState> states, KeeperState expected) {
    Await.that("the client is " + expected).until(states::poll, equalTo(expected));
  }

  /** The client reconnects, and its token is then rejected. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void disconnectsWhenTokenExpiresOrIsRevoked(boolean expires) throws Exception {
    String token = createToken("web", grant("/namespaces/shop", Verb.READ));
    BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
    ZooKeeper client = server.connect(event -> states.add(event.getState()));
    authenticate(client, token);
    assertEquals("1", read(client, SHOP));
    if (expires) {
      server.now.addAndGet(TimeUnit.HOURS.toMillis(1));
    } else {
      server.tokens.delete("web", new Precondition.None(), OPERATION).get(60, TimeUnit.SECONDS);
    }
    await(states, KeeperState.AuthFailed);
  }

  @Test
  void watchesFireOnlyForReadableNodes() throws Exception {
    BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    ZooKeeper client = server.connect();
    authenticate(client, createToken("web", grant("/namespaces/shop", Verb.READ)));
    client.addWatch("/config", events::add, AddWatchMode.PERSISTENT_RECURSIVE);
    publish(BANK, "2");
    publish(SHOP, "2");
    assertEquals(SHOP, nextEventPath(events));
    putRole("web", List.of(), grant("/namespaces/bank", Verb.READ));
    publish(SHOP, "3");
    publish(BANK, "3");
    assertEquals(BANK, nextEventPath(events));
  }

  private static String nextEventPath(BlockingQueue<WatchedEvent> events)
      throws InterruptedException {
    WatchedEvent event = events.poll(20, TimeUnit.SECONDS);
    return event == null ? "none" : event.getPath();
  }

  @Test
  void clientHistoryNeedsATreeGrant() throws Exception {
    ZooKeeper owner = server.connect();
    authenticate(owner, createToken("jobs", grant("/tree/history", Verb.READ, Verb.WRITE)));
    owner.create("/history", new byte[] {'x'}, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    assertEquals("x", read(owner, "/history"));
    ZooKeeper other = server.connect();
    authenticate(other, createToken("configs", grant("/namespaces", Verb.READ)));
    assertThrows(KeeperException.NoAuthException.class, () -> read(other, "/history"));
  }
}
