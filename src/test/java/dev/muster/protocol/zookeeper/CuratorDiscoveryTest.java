package dev.muster.protocol.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.Discovery;
import dev.muster.discovery.Health;
import dev.muster.discovery.Hosts;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Presence;
import dev.muster.discovery.Registration;
import dev.muster.discovery.ServiceSettings;
import dev.muster.discovery.Services;
import dev.muster.discovery.StoredInstance;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.raft.Await;
import dev.muster.store.session.Sessions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.listen.StandardListenerManager;
import org.apache.curator.framework.listen.UnaryListenerManager;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceProvider;
import org.apache.curator.x.discovery.ServiceType;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that Curator's service discovery shares one catalog with Muster's. */
class CuratorDiscoveryTest {
  private static final InstanceKey KEY = new InstanceKey("shop", "payment", "p1");

  private static final byte[] JSON =
      "{\"address\":\"10.0.0.1\",\"port\":8080}".getBytes(StandardCharsets.UTF_8);

  /** An application's custom instance data. */
  record Payload(String owner, int cores) {}

  private LocalServer door;
  private CuratorFramework client;
  private ServiceDiscovery<Payload> curators;

  @BeforeEach
  void start() throws Exception {
    door = new LocalServer();
    submit(
        new Change.Ensure(NamespaceNodes.path("shop"), Life.persistent()),
        new Change.Ensure(NamespaceNodes.services("shop"), Life.persistent()));
    client = client();
    curators = discovery(client, "/services/shop");
  }

  @AfterEach
  void stop() throws Exception {
    curators.close();
    client.close();
    door.close();
  }

  /**
   * Returns a client that has connected and notified all its listeners. On that notification
   * Curator's discovery deletes and recreates its registrations, so an earlier registration would
   * briefly disappear.
   */
  private CuratorFramework client() throws InterruptedException {
    CountDownLatch told = new CountDownLatch(1);
    CuratorFramework started =
        CuratorFrameworkFactory.builder()
            .connectString("127.0.0.1:" + door.port())
            .retryPolicy(new RetryOneTime(100))
            .connectionStateListenerManagerFactory(client -> new CountedListeners(told))
            .build();
    started.start();
    assertTrue(told.await(20, TimeUnit.SECONDS), "connected");
    return started;
  }

  /** Counts down once all listeners have been called. */
  private record CountedListeners(
      StandardListenerManager<ConnectionStateListener> listeners, CountDownLatch called)
      implements UnaryListenerManager<ConnectionStateListener> {
    CountedListeners(CountDownLatch called) {
      this(StandardListenerManager.standard(), called);
    }

    @Override
    public void forEach(Consumer<ConnectionStateListener> call) {
      listeners.forEach(call);
      called.countDown();
    }

    @Override
    public void addListener(ConnectionStateListener listener) {
      listeners.addListener(listener);
    }

    @Override
    public void addListener(ConnectionStateListener listener, Executor executor) {
      listeners.addListener(listener, executor);
    }

    @Override
    public void removeListener(ConnectionStateListener listener) {
      listeners.removeListener(listener);
    }

    @Override
    public void clear() {
      listeners.clear();
    }

    @Override
    public int size() {
      return listeners.size();
    }
  }

  private static ServiceDiscovery<Payload> discovery(CuratorFramework client, String basePath)
      throws Exception {
    ServiceDiscovery<Payload> discovery =
        ServiceDiscoveryBuilder.builder(Payload.class).client(client).basePath(basePath).build();
    discovery.start();
    return discovery;
  }

  private void submit(Change... changes) throws Exception {
    Reply reply =
        door.store
            .submit(new Command.Transact(List.of(), List.of(changes)))
            .get(60, TimeUnit.SECONDS);
    assertTrue(reply instanceof Reply.Done, reply::toString);
  }

  private Node found() {
    return door.store.local().tree().find(KEY.path());
  }

  private Instance catalogued() {
    Node node = found();
    assertNotNull(node);
    return StoredInstance.decode(node.data());
  }

  private static ServiceInstance<Payload> instance(int port) throws Exception {
    return ServiceInstance.<Payload>builder()
        .name("payment")
        .id("p1")
        .address("10.0.0.1")
        .port(port)
        .sslPort(8443)
        .payload(new Payload("pay \"team\"", 4))
        .build();
  }

  @Test
  void whatCuratorRegistersIsInTheCatalogUntilItsSessionEnds() throws Exception {
    ServiceInstance<Payload> instance = instance(8080);
    curators.registerService(instance);
    assertEquals("10.0.0.1", catalogued().address());
    assertEquals(8080, catalogued().port());
    assertEquals(8443, catalogued().port("https"));
    assertEquals(Map.of("owner", "pay \"team\"", "cores", "4"), catalogued().metadata());
    assertTrue(StoredInstance.asListed(found().data()).utf8().endsWith("\"}}"));
    assertEquals(instance, curators.queryForInstance("payment", "p1"));
    assertEquals(instance.getPayload(), curators.queryForInstance("payment", "p1").getPayload());

    curators.updateService(instance(8081));
    assertEquals(8081, catalogued().port());
    curators.unregisterService(instance);
    assertNull(found());

    try (CuratorFramework other = client()) {
      other.create().withMode(CreateMode.EPHEMERAL).forPath(KEY.path().toString(), JSON);
      assertNotNull(found());
    }
    Await.until("the instance is removed with its session", () -> found() == null);
  }

  @Test
  void whatOthersRegisterIsSeenByCurator() throws Exception {
    MemoryHeartbeats heartbeats = new MemoryHeartbeats();
    Discovery discovery =
        new Discovery(
            door.store,
            new Sessions(door.store, heartbeats),
            heartbeats,
            AddressPolicy.NONE,
            System::currentTimeMillis);
    try (ServiceCache<Payload> cache = curators.serviceCacheBuilder().name("payment").build();
        ServiceProvider<Payload> provider =
            curators.serviceProviderBuilder().serviceName("payment").build()) {
      cache.start();
      provider.start();
      Registration registration = Registration.of("10.0.0.2", 9090).with(new Presence.Persistent());
      discovery.register(KEY, registration).get(60, TimeUnit.SECONDS);
      Await.until("the provider returns the instance", () -> provider.getInstance() != null);
      ServiceInstance<Payload> seen = provider.getInstance();
      assertEquals(
          "payment p1 10.0.0.2 9090",
          "%s %s %s %d".formatted(seen.getName(), seen.getId(), seen.getAddress(), seen.getPort()));
      assertEquals(ServiceType.PERMANENT, seen.getServiceType());

      // A draining instance gets no new traffic.
      submit(
          new Change.SetAttributes(
              KEY.path(), InstanceStatus.none().withDraining(1L).in(found().attributes())));
      Await.until("the provider omits the instance", () -> provider.getInstance() == null);
      Await.until(
          "the instance is disabled",
          () -> cache.getInstances().stream().noneMatch(ServiceInstance::isEnabled));

      discovery.deregister(KEY, null).get(60, TimeUnit.SECONDS);
      Await.until("the instance is removed", () -> cache.getInstances().isEmpty());
    }
  }

  /** Host maintenance applies to the instances on that host, whichever protocol registered them. */
  @Test
  void anInstanceThatMovesLeavesAMaintenanceBehind() throws Exception {
    submit(
        new Change.Ensure(Hosts.ALL, Life.persistent()),
        Change.Create.persistent(Hosts.ALL.child("10.0.0.1"), Bytes.utf8("new disk")));
    ZooKeeper raw = client.getZookeeperClient().getZooKeeper();
    raw.create("/services/shop/payment", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
    String path = KEY.path().toString();
    raw.create(path, JSON, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    assertFalse(InstanceStatus.isServed(found(), Health.WARNING));
    byte[] elsewhere = new String(JSON, UTF_8).replace("10.0.0.1", "10.0.0.2").getBytes(UTF_8);
    Stat moved = raw.setData(path, elsewhere, 0);
    assertTrue(InstanceStatus.isServed(found(), Health.WARNING));
    // The version reported to the client is valid for exactly one conditional write.
    assertEquals(moved.getVersion(), raw.exists(path, false).getVersion());
    raw.setData(path, elsewhere, moved.getVersion());
    assertThrows(
        KeeperException.BadVersionException.class,
        () -> raw.setData(path, elsewhere, moved.getVersion()));
  }

  /** Dubbo, for example, registers its applications directly under {@code /services}. */
  @Test
  void whatIsNoNamespaceIsFree() throws Exception {
    ServiceInstance<Payload> instance = instance(8080);
    try (ServiceDiscovery<Payload> free = discovery(client, "/services")) {
      free.registerService(instance);
      assertEquals(Set.of("payment", "shop"), Set.copyOf(free.queryForNames()));
      // Curator deletes and recreates its registrations when it is notified of the connection.
      Await.until(
          "the instance is registered",
          () -> instance.equals(free.queryForInstance("payment", "p1")));
      free.unregisterService(instance);
      assertNull(free.queryForInstance("payment", "p1"));
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> client.create().forPath("/services/shop/10.0.0.1:80", JSON));
    }
  }

  @Test
  void theFirstMayBeAClientOfZooKeeper() throws Exception {
    try (LocalServer empty = new LocalServer()) {
      ZooKeeper raw = empty.connect();
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> raw.create("/services", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
      raw.create("/services", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
      raw.create("/services/web", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
    }
  }

  @Test
  void registrationsOutsideNamespacesStayOutOfTheCatalog() throws Exception {
    try (ServiceDiscovery<Payload> own = discovery(client, "/services/own")) {
      ServiceInstance<Payload> instance = instance(8080);
      own.registerService(instance);
      assertEquals(List.of(instance), List.copyOf(own.queryForInstances("payment")));
      client.create().forPath("/services/own/payment/.service", new byte[1]);
      Node service = door.store.local().tree().find(InstanceKey.servicePath("own", "payment"));
      assertEquals(0, InstanceKey.count(service));
      assertEquals(ServiceSettings.DEFAULT, ServiceSettings.of(service));
    }
  }

  @Test
  void namespacesStayUsableUnderAProtectedRoot() throws Exception {
    ZooKeeper owner = door.connect();
    owner.addAuthInfo("digest", "owner:secret".getBytes(UTF_8));
    owner.setACL("/services", Ids.CREATOR_ALL_ACL, -1);
    assertNotNull(client.checkExists().forPath("/services"));
    assertThrows(
        KeeperException.NoAuthException.class, () -> client.getData().forPath("/services"));
    assertThrows(KeeperException.NoAuthException.class, () -> owner.delete("/services/shop", -1));
    assertThrows(KeeperException.NotEmptyException.class, () -> owner.delete("/services", -1));
    curators.registerService(instance(8080));
    assertEquals(8080, catalogued().port());
    assertEquals(1, curators.queryForInstances("payment").size());
  }

  @Test
  void aNamespaceTakesNoMoreInstancesThanItMay() throws Exception {
    submit(
        new Change.SetAttributes(
            NamespaceNodes.path("shop"), Change.attributes(Map.of("instances-max", "0"))));
    assertThrows(
        KeeperException.QuotaExceededException.class,
        () -> curators.registerService(instance(8080)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "[]",
        "{\"address\":\"10.0.0.1\"}",
        "{\"address\":\"no host\",\"port\":1}",
        "{\"address\":\"10.0.0.1\",\"port\":70000}"
      })
  void whatIsNoInstanceIsRefused(String data) throws Exception {
    ZooKeeper raw = door.connect();
    raw.create("/services/shop/payment", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
    assertThrows(
        KeeperException.BadArgumentsException.class,
        () ->
            raw.create(
                KEY.path().toString(),
                data.getBytes(StandardCharsets.UTF_8),
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.EPHEMERAL));
  }

  @Test
  void nothingElseIsWrittenAmongTheServices() throws Exception {
    curators.registerService(instance(8080));
    ZooKeeper raw = door.connect();
    for (String path :
        List.of(
            "/services/shop/payment/.service",
            "/services/shop/payment/p1/x",
            "/services/shop/other",
            "/services/shop/payment/.zk-p2")) {
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> raw.create(path, new byte[1], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
          path);
    }
    for (String path : List.of("/services/shop/payment", "/services/shop")) {
      assertThrows(KeeperException.NoAuthException.class, () -> raw.delete(path, -1), path);
      assertThrows(KeeperException.NoAuthException.class, () -> raw.setData(path, null, -1), path);
    }
    submit(Change.Create.persistent(KEY.servicePath().child(".service"), Bytes.EMPTY));
    assertEquals(List.of("p1"), raw.getChildren("/services/shop/payment", false));
  }

  @Test
  void whoDoesNotSeeServicesRegistersNone() throws Exception {
    ZooKeeperSettings hidden = new TestSettings().build();
    try (LocalServer other = new LocalServer(hidden, false)) {
      ZooKeeper raw = other.connect();
      for (CreateMode mode : List.of(CreateMode.CONTAINER, CreateMode.EPHEMERAL)) {
        String path = mode.isEphemeral() ? KEY.path().toString() : KEY.servicePath().toString();
        assertThrows(
            KeeperException.NoAuthException.class,
            () -> raw.create(path, null, Ids.OPEN_ACL_UNSAFE, mode));
      }
    }
  }

  @Test
  void acceptsDubboIdentifiers() throws Exception {
    InstanceKey key = new InstanceKey("shop", "providers:com.acme.Cart::", "my_app_1:20880");
    ServiceInstance<Payload> instance =
        ServiceInstance.<Payload>builder()
            .name(key.service())
            .id(key.id())
            .address("my_app_1")
            .port(20880)
            .build();
    curators.registerService(instance);
    assertEquals(instance, curators.queryForInstance(key.service(), key.id()));
    assertEquals(
        "my_app_1",
        StoredInstance.decode(door.store.local().tree().find(key.path()).data()).address());
  }

  private Services setWeightRule(int weight) throws Exception {
    var rule = new ServiceSettings.WeightRule(Selector.parse("id=p1"), weight);
    Services services = new Services(door.store);
    services
        .change("shop", "payment", null, settings -> settings.withWeights(List.of(rule)))
        .get(20, TimeUnit.SECONDS);
    return services;
  }

  @Test
  void providersFollowWeightRules() throws Exception {
    curators.registerService(instance(8080));
    try (ServiceProvider<Payload> provider =
        curators.serviceProviderBuilder().serviceName("payment").build()) {
      provider.start();
      assertNotNull(provider.getInstance());
      setWeightRule(0);
      // The write came from outside this session, so a read may not show it yet.
      Await.until(
          "queries see the rule", () -> !curators.queryForInstance("payment", "p1").isEnabled());
      Await.until("a new rule disables it", () -> provider.getInstance() == null);
      setWeightRule(5);
      Await.until("a changed rule enables it", () -> provider.getInstance() != null);
      Services services = setWeightRule(0);
      Await.until("a changed rule disables it", () -> provider.getInstance() == null);

      String path = KEY.path().toString();
      Stat stat = client.checkExists().forPath(path);
      byte[] moved = new JsonInstanceSerializer<>(Payload.class).serialize(instance(8081));
      Stat written = client.setData().withVersion(stat.getVersion()).forPath(path, moved);
      assertEquals(client.checkExists().forPath(path), written);

      services.reset("shop", "payment", null).get(20, TimeUnit.SECONDS);
      Await.until("deleting the settings enables it", () -> provider.getInstance() != null);
    }
  }

  @Test
  void ruleChangesAreReportedAfterReconnecting() throws Exception {
    curators.registerService(instance(8080));
    Services services = setWeightRule(0);
    try (ClientSession session = new ClientSession(door.address(), "/services/shop/payment")) {
      session.connect();
      session.exchange(List.of(RawRequest.getData("/p1", true)));
      session.hangUp();
      services.reset("shop", "payment", null).get(20, TimeUnit.SECONDS);
      session.connect();
      RawRequest restore = RawRequest.setWatches(List.of("/p1"), List.of(), List.of());
      assertTrue(session.exchange(List.of(restore)).get(0).isEvent());
    }
  }
}
