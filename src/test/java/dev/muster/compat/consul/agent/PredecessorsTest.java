package dev.muster.compat.consul.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.compat.consul.GoJson;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.session.Sessions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PredecessorsTest {
  private static final String OLD = "172.17.0.2";
  private static final String NEW = "172.17.0.3";
  private static final String ENDPOINT = "'Address':'10.0.0.5','Port':80";

  private final LocalStore store = new LocalStore();
  private final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  private final InstanceRegistry registry =
      new InstanceRegistry(
          store, new Sessions(store, heartbeats), heartbeats, AddressPolicy.NONE, () -> 0);

  @BeforeEach
  void createNamespace() {
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services("shop"), NodeLifetime.persistent()));
    store.submit(new Command.Transact(List.of(), changes)).join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'Address':'10.0.0.5','Port':1   | 'Address':'10.0.0.5','Port':1   | true
          'Address':'db.example','Port':1 | 'Address':'DB.example','Port':1 | true
          'Address':'10.0.0.5','Port':1   | 'Address':'10.0.0.6','Port':1   | false
          'Address':'10.0.0.5','Port':1   | 'Address':'10.0.0.5','Port':2   | false
          'Address':'10.0.0.5','ID':'ab'  | 'Address':'10.0.0.5','ID':'b'   | false
          'Port':1                        | 'Port':1                        | false
          'Address':'127.0.0.1'           | 'Address':'127.0.0.1'           | false
          'Address':'::1'                 | 'Address':'::1'                 | false
          'Address':'localhost'           | 'Address':'localhost'           | false
          """)
  void onlyTheSameEndpointIsReplaced(String first, String second, boolean isReplaced) {
    register(OLD, first);
    assertEquals(isReplaced ? List.of(OLD) : List.of(), predecessors(register(NEW, second)));
  }

  @Test
  void twoRegistrationsNeverReplaceEachOther() {
    InstanceKey older = register(OLD, ENDPOINT);
    register(NEW, ENDPOINT);
    assertEquals(List.of(), predecessors(older));
  }

  @Test
  void keepsInstancesOfTheCatalogAndOfOtherProtocols() {
    Instance external = service(ENDPOINT).toInstance("db1", "10.0.0.5");
    put(
        "db1:web",
        external.withMetadata("consul.node-address", "10.0.0.5"),
        new Presence.Persistent());
    put("host:web", Instance.of("10.0.0.5", 80), new Presence.Persistent());
    assertEquals(List.of(), predecessors(register(NEW, ENDPOINT)));
  }

  @Test
  void keepsARegistrationWithATtlUntilItHasExpired() {
    InstanceKey older =
        put(OLD + ":web", service(ENDPOINT).toInstance(OLD, OLD), new Presence.Lease(10_000));
    InstanceKey newer = register(NEW, ENDPOINT);
    assertEquals(List.of(), predecessors(newer));

    long created = store.local().tree().find(older.path()).stat().createdRevision();
    new InstanceStatusWriter(store, () -> 0)
        .report(
            new InstanceStatusWriter.HealthResult(
                older, created, InstanceStatus.LEASE, Health.CRITICAL, "no heartbeat for 10 s"))
        .join();
    assertEquals(List.of(OLD), predecessors(newer));
  }

  private static ServiceDefinition service(String fields) {
    String json = ("{'Name':'web'," + fields + "}").replace('\'', '"');
    return GoJson.decode(json.getBytes(UTF_8), ServiceDefinition.class);
  }

  private InstanceKey register(String client, String fields) {
    ServiceDefinition service = service(fields);
    return put(
        InstanceIds.of(client, service.serviceId()),
        service.toInstance(client, client),
        new Presence.Persistent());
  }

  private InstanceKey put(String id, Instance instance, Presence presence) {
    var key = new InstanceKey("shop", "web", id);
    registry.register(key, new Registration(instance, presence)).join();
    return key;
  }

  private List<String> predecessors(InstanceKey key) {
    return Predecessors.of(ServiceView.at(store.local(), "shop", "web"), key.id()).stream()
        .map(ServiceEntry::node)
        .toList();
  }
}
