package dev.muster.protocol.dns;

import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Port;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.service.discovery.PublicCatalog;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.session.Sessions;
import dev.muster.subscription.SubscriptionRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An in-memory catalog for the DNS tests. */
final class DnsFixture implements AutoCloseable {
  static final String NAMESPACE = "shop";

  final LocalStore store = new LocalStore();
  final SubscriptionRegistry readers =
      new SubscriptionRegistry(store, "n1", (state, item) -> 0, () -> 0);
  // Only waiting polls need Vert.x.
  final PublicCatalog catalog =
      new PublicCatalog(store, new BlockingQueries(store, new WaitingCalls(), null), readers);
  private final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  private final InstanceRegistry registry =
      new InstanceRegistry(
          store, new Sessions(store, heartbeats), heartbeats, AddressPolicy.NONE, () -> 0);
  private final InstanceStatusWriter statusWriter = new InstanceStatusWriter(store, () -> 0);
  private final InstanceDrains drains = new InstanceDrains(store, statusWriter, () -> 0);

  DnsFixture() {
    createNamespace(NAMESPACE);
  }

  /** Creates a services node without a namespace, as a ZooKeeper client such as Dubbo does. */
  void createOrphanServicesNode(String name) {
    write(List.of(new Change.Ensure(NamespaceNodes.services(name), NodeLifetime.persistent())));
  }

  void createNamespace(String name) {
    write(
        List.of(
            new Change.Ensure(NamespaceNodes.path(name), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services(name), NodeLifetime.persistent())));
  }

  void write(List<Change> changes) {
    Reply reply = get(store.submit(new Command.Transact(List.of(), changes)));
    if (!(reply instanceof Reply.Done)) {
      throw new AssertionError(reply);
    }
  }

  State state() {
    return store.local();
  }

  static Instance at(String address, int port) {
    return Instance.of(address, port);
  }

  static Instance tagged(Instance instance, String... tags) {
    return new Instance(
        instance.address(),
        instance.port(),
        instance.ports(),
        instance.weight(),
        instance.zone(),
        instance.region(),
        instance.version(),
        new TreeSet<>(Arrays.asList(tags)),
        instance.metadata());
  }

  static Instance inZone(Instance instance, String zone) {
    return new Instance(
        instance.address(),
        instance.port(),
        instance.ports(),
        instance.weight(),
        zone,
        instance.region(),
        instance.version(),
        instance.tags(),
        instance.metadata());
  }

  static Instance withPorts(Instance instance, Port... ports) {
    return new Instance(
        instance.address(),
        instance.port(),
        List.of(ports),
        instance.weight(),
        instance.zone(),
        instance.region(),
        instance.version(),
        instance.tags(),
        instance.metadata());
  }

  static Instance withMetadata(Instance instance, String version, Map<String, String> metadata) {
    return new Instance(
        instance.address(),
        instance.port(),
        instance.ports(),
        instance.weight(),
        instance.zone(),
        instance.region(),
        version,
        instance.tags(),
        new TreeMap<>(metadata));
  }

  void put(String service, String id, Instance instance) {
    put(NAMESPACE, service, id, instance);
  }

  void put(String namespace, String service, String id, Instance instance) {
    get(
        registry.register(
            new InstanceKey(namespace, service, id),
            new Registration(instance, new Presence.Persistent())));
  }

  void drain(String service, String id) {
    get(drains.begin(new InstanceKey(NAMESPACE, service, id), Requester.ANYONE));
  }

  void reportHealth(String service, String id, Health health) {
    InstanceKey key = new InstanceKey(NAMESPACE, service, id);
    get(
        statusWriter.report(
            new InstanceStatusWriter.HealthResult(
                key, createdRevision(key.path()), InstanceStatus.HEARTBEAT, health, "test")));
  }

  void protect(String service, String id) {
    InstanceKey key = new InstanceKey(NAMESPACE, service, id);
    get(
        statusWriter.update(
            key,
            createdRevision(key.path()),
            status -> status.withProtection(InstanceStatus.ProtectionScope.SERVICE)));
  }

  private long createdRevision(Path path) {
    return state().tree().find(path).stat().createdRevision();
  }

  static <T> T get(Future<T> future) {
    try {
      return future.get(30, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
