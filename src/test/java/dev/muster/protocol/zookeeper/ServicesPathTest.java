package dev.muster.protocol.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.cluster.Await;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.namespace.NamespaceNodes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which writes a ZooKeeper client may make under {@code /services}. */
class ServicesPathTest extends CuratorFixture {

  /** Dubbo, for example, registers its applications directly under {@code /services}. */
  @Test
  void allowsWritesOutsideNamespaces() throws Exception {
    ServiceInstance<Payload> instance = instance(8080);
    try (ServiceDiscovery<Payload> rootDiscovery = discovery(client, "/services")) {
      rootDiscovery.registerService(instance);
      assertEquals(Set.of("payment", "shop"), Set.copyOf(rootDiscovery.queryForNames()));
      // Curator deletes and recreates its registrations when it is notified of the connection.
      Await.until(
          "the instance is registered",
          () -> instance.equals(rootDiscovery.queryForInstance("payment", "p1")));
      rootDiscovery.unregisterService(instance);
      assertNull(rootDiscovery.queryForInstance("payment", "p1"));
      assertThrows(
          KeeperException.NoAuthException.class,
          () -> client.create().forPath("/services/shop/10.0.0.1:80", JSON));
    }
  }

  @Test
  void clientCanCreateServicesRootUnlessEphemeral() throws Exception {
    try (LocalZooKeeperAdapter empty = new LocalZooKeeperAdapter()) {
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
    try (ServiceDiscovery<Payload> customDiscovery = discovery(client, "/services/own")) {
      ServiceInstance<Payload> instance = instance(8080);
      customDiscovery.registerService(instance);
      assertEquals(List.of(instance), List.copyOf(customDiscovery.queryForInstances("payment")));
      client.create().forPath("/services/own/payment/.service", new byte[1]);
      Node service = server.store.local().tree().find(InstanceKey.servicePath("own", "payment"));
      assertEquals(0, InstanceKey.count(service));
      assertEquals(ServiceSettings.DEFAULT, ServiceSettings.of(service));
    }
  }

  @Test
  void namespacesStayUsableUnderAProtectedRoot() throws Exception {
    ZooKeeper owner = server.connect();
    owner.addAuthInfo("digest", "owner:secret".getBytes(UTF_8));
    owner.setACL("/services", Ids.CREATOR_ALL_ACL, -1);
    assertNotNull(client.checkExists().forPath("/services"));
    assertThrows(
        KeeperException.NoAuthException.class, () -> client.getData().forPath("/services"));
    assertThrows(KeeperException.NoAuthException.class, () -> owner.delete("/services/shop", -1));
    assertThrows(KeeperException.NotEmptyException.class, () -> owner.delete("/services", -1));
    curatorDiscovery.registerService(instance(8080));
    assertEquals(8080, storedInstance().port());
    assertEquals(1, curatorDiscovery.queryForInstances("payment").size());
  }

  @Test
  void enforcesNamespaceInstanceQuota() throws Exception {
    submit(
        new Change.SetAttributes(
            NamespaceNodes.path("shop"), Change.attributes(Map.of("instances-max", "0"))));
    assertThrows(
        KeeperException.QuotaExceededException.class,
        () -> curatorDiscovery.registerService(instance(8080)));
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
  void rejectsInvalidInstanceJson(String data) throws Exception {
    ZooKeeper raw = server.connect();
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
  void rejectsOtherWritesInNamespace() throws Exception {
    curatorDiscovery.registerService(instance(8080));
    ZooKeeper raw = server.connect();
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
  void anonymousClientCannotRegister() throws Exception {
    ZooKeeperSettings settings = new ZooKeeperSettingsBuilder().build();
    try (LocalZooKeeperAdapter other = new LocalZooKeeperAdapter(settings, false)) {
      ZooKeeper raw = other.connect();
      for (CreateMode mode : List.of(CreateMode.CONTAINER, CreateMode.EPHEMERAL)) {
        String path = mode.isEphemeral() ? KEY.path().toString() : KEY.servicePath().toString();
        assertThrows(
            KeeperException.NoAuthException.class,
            () -> raw.create(path, null, Ids.OPEN_ACL_UNSAFE, mode));
      }
    }
  }
}
