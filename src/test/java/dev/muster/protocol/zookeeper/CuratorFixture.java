package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.namespace.NamespaceNodes;
import java.nio.charset.StandardCharsets;
import java.util.List;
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
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Connects Curator's service discovery to a local server. */
abstract class CuratorFixture {
  static final InstanceKey KEY = new InstanceKey("shop", "payment", "p1");

  static final byte[] JSON =
      "{\"address\":\"10.0.0.1\",\"port\":8080}".getBytes(StandardCharsets.UTF_8);

  /** An application's custom instance data. */
  record Payload(String owner, int cores) {}

  LocalZooKeeperAdapter server;
  CuratorFramework client;
  ServiceDiscovery<Payload> curatorDiscovery;

  @BeforeEach
  void start() throws Exception {
    server = new LocalZooKeeperAdapter();
    submit(
        new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
        new Change.Ensure(NamespaceNodes.services("shop"), NodeLifetime.persistent()));
    client = client();
    curatorDiscovery = discovery(client, "/services/shop");
  }

  @AfterEach
  void stop() throws Exception {
    curatorDiscovery.close();
    client.close();
    server.close();
  }

  /**
   * Returns a client that has connected and notified all its listeners. On that notification
   * Curator's discovery deletes and recreates its registrations, so an earlier registration would
   * briefly disappear.
   */
  CuratorFramework client() throws InterruptedException {
    CountDownLatch notified = new CountDownLatch(1);
    CuratorFramework started =
        CuratorFrameworkFactory.builder()
            .connectString("127.0.0.1:" + server.port())
            .retryPolicy(new RetryOneTime(100))
            .connectionStateListenerManagerFactory(client -> new LatchedListeners(notified))
            .build();
    started.start();
    assertTrue(notified.await(20, TimeUnit.SECONDS), "connected");
    return started;
  }

  /** Counts down once all listeners have been called. */
  private record LatchedListeners(
      StandardListenerManager<ConnectionStateListener> listeners, CountDownLatch called)
      implements UnaryListenerManager<ConnectionStateListener> {
    LatchedListeners(CountDownLatch called) {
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

  static ServiceDiscovery<Payload> discovery(CuratorFramework client, String basePath)
      throws Exception {
    ServiceDiscovery<Payload> discovery =
        ServiceDiscoveryBuilder.builder(Payload.class).client(client).basePath(basePath).build();
    discovery.start();
    return discovery;
  }

  void submit(Change... changes) throws Exception {
    Reply reply =
        server
            .store
            .submit(new Command.Transact(List.of(), List.of(changes)))
            .get(60, TimeUnit.SECONDS);
    assertTrue(reply instanceof Reply.Done, reply::toString);
  }

  Node instanceNode() {
    return server.store.local().tree().find(KEY.path());
  }

  Instance storedInstance() {
    Node node = instanceNode();
    assertNotNull(node);
    return StoredInstance.of(node).instance();
  }

  static ServiceInstance<Payload> instance(int port) throws Exception {
    return ServiceInstance.<Payload>builder()
        .name("payment")
        .id("p1")
        .address("10.0.0.1")
        .port(port)
        .sslPort(8443)
        .payload(new Payload("pay \"team\"", 4))
        .build();
  }
}
