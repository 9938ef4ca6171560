package dev.muster.protocol.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.session.Sessions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceProvider;
import org.apache.curator.x.discovery.ServiceType;
import org.apache.curator.x.discovery.details.JsonInstanceSerializer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that Curator's service discovery shares one catalog with Muster's. */
class CuratorDiscoveryTest extends CuratorFixture {

  private void importCopy() throws Exception {
    Registration copy = Registration.of("10.0.0.1", 8080);
    submit(
        new Change.Ensure(NamespaceNodes.bridges("shop"), NodeLifetime.persistent()),
        new Change.Ensure(KEY.servicePath(), NodeLifetime.container()),
        new Change.Put(
            KEY.path(),
            copy.encode(),
            Copies.writeTo(Change.attributes(Map.of()), "legacy", copy.instance())));
  }

  @Test
  void clientCannotChangeOrDeleteTheCopyOfABridge() throws Exception {
    importCopy();
    String path = KEY.path().toString();
    assertThrows(KeeperException.NoNodeException.class, () -> client.setData().forPath(path, JSON));
    assertThrows(KeeperException.NoNodeException.class, () -> client.delete().forPath(path));
    assertNotNull(instanceNode());
    var op = client.transactionOp();
    client.transaction().forOperations(op.create().forPath(path, JSON), op.delete().forPath(path));
    assertNull(instanceNode());
  }

  @ParameterizedTest
  @ValueSource(strings = {"p1", "renamed"})
  void registrationReplacesTheCopyOfABridge(String id) throws Exception {
    importCopy();
    String path = KEY.servicePath().child(id).toString();
    assertEquals(path, client.create().withMode(CreateMode.EPHEMERAL).forPath(path, JSON));
    assertEquals(List.of(id), client.getChildren().forPath(KEY.servicePath().toString()));
  }

  @Test
  void curatorInstanceStaysInCatalogUntilSessionEnds() throws Exception {
    ServiceInstance<Payload> instance = instance(8080);
    curatorDiscovery.registerService(instance);
    assertEquals("10.0.0.1", storedInstance().address());
    assertEquals(8080, storedInstance().port());
    assertEquals(8443, storedInstance().port("https"));
    assertEquals(Map.of("owner", "pay \"team\"", "cores", "4"), storedInstance().metadata());
    assertTrue(StoredInstance.of(instanceNode()).listedJson().utf8().endsWith("\"}}"));
    assertEquals(instance, curatorDiscovery.queryForInstance("payment", "p1"));
    assertEquals(
        instance.getPayload(), curatorDiscovery.queryForInstance("payment", "p1").getPayload());

    curatorDiscovery.updateService(instance(8081));
    assertEquals(8081, storedInstance().port());
    curatorDiscovery.unregisterService(instance);
    assertNull(instanceNode());

    try (CuratorFramework other = client()) {
      other.create().withMode(CreateMode.EPHEMERAL).forPath(KEY.path().toString(), JSON);
      assertNotNull(instanceNode());
    }
    Await.until("the instance is removed with its session", () -> instanceNode() == null);
  }

  @Test
  void curatorSeesNativeInstances() throws Exception {
    MemoryHeartbeats heartbeats = new MemoryHeartbeats();
    InstanceRegistry discovery =
        new InstanceRegistry(
            server.store,
            new Sessions(server.store, heartbeats),
            heartbeats,
            AddressPolicy.NONE,
            System::currentTimeMillis);
    try (ServiceCache<Payload> cache =
            curatorDiscovery.serviceCacheBuilder().name("payment").build();
        ServiceProvider<Payload> provider =
            curatorDiscovery.serviceProviderBuilder().serviceName("payment").build()) {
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
              KEY.path(),
              InstanceStatus.none().withDraining(1L).writeTo(instanceNode().attributes())));
      Await.until("the provider omits the instance", () -> provider.getInstance() == null);
      Await.until(
          "the instance is disabled",
          () -> cache.getInstances().stream().noneMatch(ServiceInstance::isEnabled));

      discovery.deregister(KEY, Requester.ANYONE).get(60, TimeUnit.SECONDS);
      Await.until("the instance is removed", () -> cache.getInstances().isEmpty());
    }
  }

  @Test
  void aNativeInstanceIsListedOnlyWhileItGetsTraffic() throws Exception {
    submit(
        new Change.Ensure(KEY.servicePath(), NodeLifetime.container()),
        new Change.Put(
            KEY.path(), Registration.of("10.0.0.1", 8080).encode(), Change.attributes(Map.of())));
    String service = KEY.servicePath().toString();

    Await.until(
        "the instance is listed", () -> !curatorDiscovery.queryForInstances("payment").isEmpty());
    assertEquals(
        "http://10.0.0.1:8080", curatorDiscovery.queryForInstance("payment", "p1").buildUriSpec());
    for (boolean draining : List.of(true, false)) {
      var changed = new CompletableFuture<WatchedEvent>();
      Stat before = new Stat();
      client
          .getChildren()
          .storingStatIn(before)
          .usingWatcher((Watcher) changed::complete)
          .forPath(service);
      submit(
          new Change.SetAttributes(
              KEY.path(), InstanceStatus.none().withDraining(draining ? 1L : null).attributes()));
      assertEquals(
          Watcher.Event.EventType.NodeChildrenChanged, changed.get(20, TimeUnit.SECONDS).getType());
      assertEquals(draining ? List.of() : List.of("p1"), client.getChildren().forPath(service));
      assertTrue(client.checkExists().forPath(service).getCversion() > before.getCversion());
    }

    try (ClientSession session = new ClientSession(server.address(), "/services/shop")) {
      setWeightRule(5);
      session.connect();
      session.exchange(List.of(RawRequest.getData("/payment", false)));
      session.disconnect();
      setWeightRule(0);
      session.connect();
      RawRequest restore = RawRequest.setWatches(List.of(), List.of(), List.of("/payment"));
      assertTrue(session.exchange(List.of(restore)).get(0).isEvent());
    }
    assertEquals(List.of(), client.getChildren().forPath(service));
  }

  /** Host maintenance applies to the instances on that host, whichever protocol registered them. */
  @Test
  void movingToAnotherHostEndsMaintenance() throws Exception {
    submit(
        new Change.Ensure(HostMaintenance.ALL, NodeLifetime.persistent()),
        Change.Create.persistent(HostMaintenance.ALL.child("10.0.0.1"), Bytes.utf8("new disk")));
    ZooKeeper raw = client.getZookeeperClient().getZooKeeper();
    raw.create("/services/shop/payment", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
    String path = KEY.path().toString();
    raw.create(path, JSON, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    assertFalse(Nodes.getsTraffic(instanceNode()));
    byte[] movedJson = new String(JSON, UTF_8).replace("10.0.0.1", "10.0.0.2").getBytes(UTF_8);
    Stat moved = raw.setData(path, movedJson, 0);
    assertTrue(Nodes.getsTraffic(instanceNode()));
    // The version reported to the client is valid for exactly one conditional write.
    assertEquals(moved.getVersion(), raw.exists(path, false).getVersion());
    raw.setData(path, movedJson, moved.getVersion());
    assertThrows(
        KeeperException.BadVersionException.class,
        () -> raw.setData(path, movedJson, moved.getVersion()));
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
    curatorDiscovery.registerService(instance);
    assertEquals(instance, curatorDiscovery.queryForInstance(key.service(), key.id()));
    assertEquals(
        "my_app_1",
        StoredInstance.of(server.store.local().tree().find(key.path())).instance().address());
  }

  private ServiceSettingsStore setWeightRule(int weight) throws Exception {
    var rule = new ServiceSettings.WeightRule(Selector.parse("id=p1"), weight);
    ServiceSettingsStore services = new ServiceSettingsStore(server.store);
    services
        .update("shop", "payment", null, settings -> settings.withWeights(List.of(rule)))
        .get(20, TimeUnit.SECONDS);
    return services;
  }

  @Test
  void providersApplyWeightRules() throws Exception {
    curatorDiscovery.registerService(instance(8080));
    try (ServiceProvider<Payload> provider =
        curatorDiscovery.serviceProviderBuilder().serviceName("payment").build()) {
      provider.start();
      assertNotNull(provider.getInstance());
      setWeightRule(0);
      // The write came from outside this session, so a read may not show it yet.
      Await.until(
          "queries see the rule",
          () -> !curatorDiscovery.queryForInstance("payment", "p1").isEnabled());
      Await.until("a new rule disables it", () -> provider.getInstance() == null);
      setWeightRule(5);
      Await.until("a changed rule enables it", () -> provider.getInstance() != null);
      ServiceSettingsStore services = setWeightRule(0);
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
    curatorDiscovery.registerService(instance(8080));
    ServiceSettingsStore services = setWeightRule(0);
    try (ClientSession session = new ClientSession(server.address(), "/services/shop/payment")) {
      session.connect();
      session.exchange(List.of(RawRequest.getData("/p1", true)));
      session.disconnect();
      services.reset("shop", "payment", null).get(20, TimeUnit.SECONDS);
      session.connect();
      RawRequest restore = RawRequest.setWatches(List.of("/p1"), List.of(), List.of());
      assertTrue(session.exchange(List.of(restore)).get(0).isEvent());
    }
  }
}
