package dev.muster.protocol.zookeeper;

import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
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
import dev.muster.audit.AuditedOperation;
import dev.muster.cluster.Await;
import dev.muster.protocol.zookeeper.sasl.SaslAuthenticator;
import dev.muster.protocol.zookeeper.sasl.SaslConfigs;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs ZooKeeper's client against Muster and ZooKeeper, which share one JAAS file and keytab. The
 * Kerberos servers require SASL; the DIGEST-MD5 servers do not.
 */
@Tag("extended")
class SaslTest {
  private static final String RULES = "RULE:[2:$1@$0](broker@EXAMPLE.TEST)s/.*/kafka/ DEFAULT";
  private static final Map<String, ProtocolServer> SERVERS = new LinkedHashMap<>();
  private static SaslRealm realm;

  private final List<ZooKeeper> clients = new ArrayList<>();
  private final BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();

  @BeforeAll
  static void start(@TempDir Path kdc, @TempDir Path digest, @TempDir Path kerberos)
      throws Exception {
    realm = new SaslRealm(kdc);
    SERVERS.put(
        "digest ZooKeeper", RealZooKeeper.start(digest, realm.jvmOptions(), "superUser=admin"));
    SERVERS.put("digest Muster", startMuster(true, "super-users=admin"));
    SERVERS.put(
        "kerberos ZooKeeper",
        RealZooKeeper.start(
            kerberos,
            realm.jvmOptions(),
            "superUser=admin",
            "sasl.serverconfig=KerberosServer",
            "sessionRequireClientSASLAuth=true",
            "security.auth_to_local=" + RULES,
            "kerberos.removeHostFromPrincipal=true",
            "kerberos.removeRealmFromPrincipal=true"));
    SERVERS.put(
        "kerberos Muster",
        startMuster(
            true,
            "super-users=admin",
            "login-context=KerberosServer",
            "required=true",
            "auth-to-local=" + RULES,
            "remove-host=true",
            "remove-realm=true"));
  }

  private static LocalZooKeeperAdapter startMuster(boolean authenticationOff, String... settings)
      throws Exception {
    String[] all =
        Stream.concat(Stream.of("jaas-file=" + realm.jaasFile), Stream.of(settings))
            .toArray(String[]::new);
    return new LocalZooKeeperAdapter(
        new ZooKeeperSettingsBuilder().build(),
        authenticationOff,
        SaslAuthenticator.load(SaslConfigs.of(all)));
  }

  @AfterEach
  void closeClients() throws InterruptedException {
    for (ZooKeeper client : clients) {
      client.close();
    }
  }

  @AfterAll
  static void stop() throws Exception {
    SERVERS.values().forEach(ProtocolServer::close);
    realm.close();
  }

  static Set<String> servers() {
    return SERVERS.keySet();
  }

  private ZooKeeper login(String server, String user) throws IOException {
    return connect(SERVERS.get(server), server.split(" ", 2)[0] + "-" + user, SaslRealm.SERVICE);
  }

  private ZooKeeper connect(ProtocolServer server, String section, String service)
      throws IOException {
    var config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, section);
    config.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, service);
    config.setProperty("zookeeper.fips-mode", "false");
    var client =
        new ZooKeeper(
            "127.0.0.1:" + server.address().getPort(),
            30_000,
            event -> states.add(event.getState()),
            config);
    clients.add(client);
    return client;
  }

  private void await(KeeperState expected) {
    Await.that("the client is " + expected).until(states::poll, equalTo(expected));
  }

  private static Set<String> whoAmI(ZooKeeper client) throws InterruptedException {
    return client.whoAmI().stream()
        .map(id -> id.getAuthScheme() + ":" + id.getUser())
        .collect(Collectors.toSet());
  }

  private static String createPrivate(ZooKeeper client, String path) throws Exception {
    return client.create(path, null, Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
  }

  @ParameterizedTest
  @MethodSource("servers")
  @Tag("gate")
  void creatorAclAdmitsOnlyTheOwnerAndSuperUsers(String server) throws Exception {
    ZooKeeper kafka = login(server, "kafka");
    String path = createPrivate(kafka, "/config");
    assertEquals(Set.of("ip:127.0.0.1", "sasl:kafka"), whoAmI(kafka));
    assertEquals("[sasl:kafka:11111]", TestAcls.format(kafka.getACL(path, null)));

    ZooKeeper ann = login(server, "ann");
    assertThrows(NoAuthException.class, () -> ann.getData(path, false, null));
    assertThrows(NoAuthException.class, () -> ann.setData(path, null, -1));

    ZooKeeper admin = login(server, "admin");
    assertEquals(Set.of("ip:127.0.0.1", "sasl:admin", "super:"), whoAmI(admin));
    admin.setACL(path, Ids.CREATOR_ALL_ACL, 0);
    assertEquals("[sasl:admin:11111]", TestAcls.format(admin.getACL(path, null)));
    assertThrows(NoAuthException.class, () -> kafka.getData(path, false, null));
  }

  @ParameterizedTest
  @MethodSource("servers")
  void reconnectingRestoresTheIdAndWatches(String server) throws Exception {
    ZooKeeper client = login(server, "kafka");
    String path = createPrivate(client, "/watched");
    var changed = new CountDownLatch(1);
    client.exists(
        path,
        event -> {
          if (path.equals(event.getPath())) {
            changed.countDown();
          }
        });
    // Resuming the session elsewhere makes the server drop the client's connection.
    try (var other = new WireClient(SERVERS.get(server).address())) {
      other.send(
          WireClient.frame(
              new ConnectRequest(
                  0, 0, 30_000, client.getSessionId(), client.getSessionPasswd(), false)));
      await(KeeperState.Disconnected);
    }
    await(KeeperState.SaslAuthenticated);
    client.setData(path, null, 0);
    assertTrue(changed.await(60, TimeUnit.SECONDS));
  }

  @ParameterizedTest
  @MethodSource("servers")
  void addAuthRejectsTheSaslScheme(String server) throws Exception {
    ZooKeeper client = login(server, "ann");
    await(KeeperState.SaslAuthenticated);
    client.addAuthInfo("sasl", "admin".getBytes(StandardCharsets.UTF_8));
    await(KeeperState.AuthFailed);
  }

  @ParameterizedTest
  @CsvSource({
    "digest, wrong-password",
    "digest, unknown-user",
    "kerberos, digest-ann",
    "kerberos, kerberos-ann"
  })
  void rejectsWrongPasswordsAndTicketsForOtherServices(String mechanism, String section)
      throws Exception {
    for (String product : List.of(" ZooKeeper", " Muster")) {
      ZooKeeper client = connect(SERVERS.get(mechanism + product), section, "broker/localhost");
      assertThrows(KeeperException.class, () -> client.exists("/", false), product);
    }
  }

  @ParameterizedTest
  @MethodSource("servers")
  void errorsDependOnWhetherSaslIsRequired(String server) throws IOException {
    boolean required = server.startsWith("kerberos");
    assertResponse(
        required ? Code.SESSIONCLOSEDREQUIRESASLAUTH : Code.OK,
        server,
        OpCode.EXISTS,
        new ExistsRequest("/", false));
    assertResponse(
        required ? Code.SESSIONCLOSEDREQUIRESASLAUTH : Code.AUTHFAILED,
        server,
        OpCode.SASL,
        new GetSASLRequest(new byte[] {1, 2, 3}));
  }

  private static void assertResponse(Code expected, String server, int type, Record request)
      throws IOException {
    try (var client = new WireClient(SERVERS.get(server).address())) {
      client.send(WireClient.frame(new ConnectRequest(0, 0, 40_000, 0, new byte[16], false)));
      assertNotNull(client.receive());
      if (type == OpCode.SASL && server.startsWith("digest")) { // The first token is ignored.
        client.send(WireClient.frame(new RequestHeader(1, type), request));
        assertNotNull(client.receive());
      }
      client.send(WireClient.frame(new RequestHeader(1, type), request));
      assertEquals(expected, Code.get(new ClientSession.Frame(client.receive()).header().getErr()));
      if (expected != Code.OK) {
        client.send(WireClient.frame(new RequestHeader(-2, OpCode.PING)));
        assertNull(client.receive(), "The connection is still open");
      }
    }
  }

  @Test
  void rolesApplyEvenToSuperUsersAndDenialsAreAudited() throws Exception {
    String id = "broker/localhost@EXAMPLE.TEST";
    try (LocalZooKeeperAdapter server =
        startMuster(false, "login-context=KerberosServer", "super-users=" + id)) {
      ZooKeeper kafka = connect(server, "kerberos-kafka", SaslRealm.SERVICE);
      assertThrows(NoAuthException.class, () -> createPrivate(kafka, "/kafka"));
      assertTrue(server.hasAuditedDenial(Map.of("kind", "sasl", "who", "sasl:" + id)));

      var grant = new Grant(EnumSet.of(Verb.READ, Verb.WRITE), Address.of("tree", "kafka"));
      var role = new Role("kafka", "", List.of(grant), List.of(Principal.parse("sasl:" + id)));
      new Roles(server.writer, Administrators.EVERY_CALLER)
          .put(
              role,
              new Precondition.None(),
              new AuditedOperation("test", "access", "", "", "", Map.of()))
          .join();
      kafka.create("/kafka", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      assertThrows(NoAuthException.class, () -> createPrivate(kafka, "/other"));
      ZooKeeper ann = connect(server, "kerberos-ann", SaslRealm.SERVICE);
      assertThrows(NoAuthException.class, () -> ann.getData("/kafka", false, null));
      assertEquals(Set.of("ip:127.0.0.1", "sasl:ann@EXAMPLE.TEST"), whoAmI(ann));

      connect(server, "digest-ann", SaslRealm.SERVICE);
      await(KeeperState.AuthFailed);
      assertTrue(server.hasAuditedDenial(Map.of("action", "sign-in")));
      closeClients();
    }
  }
}
