package dev.muster.bridge.engine;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.bridge.engine.BridgeSettings.Direction;
import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.Secrets;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.discovery.InterleavedStore;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** An in-memory store with a namespace, a registry, and a leader whose passes run in its ticks. */
@SuppressWarnings("this-escape")
public abstract class BridgeFixture {
  protected static final String NS = "shop";
  static final String URL = "http://old";
  protected static final BridgeKey BRIDGE = new BridgeKey(NS, "legacy");
  static final BridgeSettings DEFAULTS = BridgeSettings.of(BridgeSettings.Type.EUREKA, URL);
  protected static final Instance A = Instance.of("10.0.0.1", 8080);
  protected static final Instance B = Instance.of("10.0.0.2", 8080);

  private final long startMillis = System.currentTimeMillis();
  protected long elapsedMillis;
  protected final LocalStore store = new LocalStore(this::clock, Runnable::run);
  final InterleavedStore leaderStore = new InterleavedStore(store);
  final InterleavedStore clientStore = new InterleavedStore(store);
  final Credentials credentials = new Credentials(new Secrets(TestMasterKeys.of("a")));
  protected final BridgeWriter bridges = new BridgeWriter(store, credentials);
  final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  protected final InstanceRegistry registry =
      new InstanceRegistry(
          clientStore,
          new Sessions(store, heartbeats),
          heartbeats,
          AddressPolicy.of(List.of("10.0.0.0/8")),
          () -> 0);
  final MemoryRegistry remote = new MemoryRegistry();
  final Map<String, MemoryRegistry> registries = new HashMap<>(Map.of(URL, remote));

  /** The URL and the credential of each client that was opened. */
  final List<String> connections = new ArrayList<>();

  protected BridgeJobs.Connector connector = this::connect;
  JobRunner leader;

  @BeforeEach
  protected void createNamespace() {
    new Namespaces(store).put(NS, "", new Precondition.None()).join();
    elect();
  }

  @AfterEach
  protected void closeStore() {
    store.close();
  }

  long clock() {
    return startMillis + elapsedMillis;
  }

  /** Starts a leader that knows nothing of the previous one. */
  protected void elect() {
    leader =
        BridgeJobs.runner(
            leaderStore, connector, InstanceLimits.DEFAULT, this::clock, Runnable::run);
    leader.begin(
        new LeaderTerm(
            write(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, Change.attributes(Map.of())))));
  }

  private RemoteRegistry connect(State state, Bridge bridge, Bridge.Target target) {
    String owner = Bridge.credentialOwner(bridge.name());
    String credential =
        target.credential().isEmpty()
            ? ""
            : credentials.decrypt(state, bridge.namespace(), owner, target.credential());
    connections.add(target.settings().url() + " " + credential);
    return client(target.settings().url());
  }

  RemoteRegistry client(String url) {
    return registries.get(url);
  }

  long write(Change... changes) {
    return ((Reply.Done)
            leaderStore.submit(new Command.Transact(List.of(), List.of(changes))).join())
        .revision();
  }

  static BridgeSettings settings(String url, Direction direction, String... services) {
    return new BridgeSettings(
        DEFAULTS.type(),
        url,
        direction,
        List.of(services),
        300,
        "",
        "",
        "",
        null,
        "",
        KubernetesSettings.NONE);
  }

  static BridgeSettings retaining(BridgeSettings settings, int seconds) {
    var json = new ObjectMapper();
    return json.convertValue(
        json.<ObjectNode>valueToTree(settings).put("retainSeconds", seconds), BridgeSettings.class);
  }

  protected void put(BridgeSettings settings) {
    bridges.put(BRIDGE, settings, null).join();
    pass();
  }

  void pass() {
    elapsedMillis += BridgeJobs.INTERVAL_MILLIS;
    leader.tick(elapsedMillis);
  }

  protected void passes(int count) {
    for (int i = 0; i < count; i++) {
      pass();
    }
  }

  protected Bridge bridge() {
    return Bridge.find(store.local(), NS, BRIDGE.name());
  }

  protected Phase phase() {
    return Phase.of(store.local(), bridge());
  }

  protected static InstanceKey key(String id) {
    return new InstanceKey(NS, "cart", id);
  }

  protected void register(InstanceKey key, Instance instance) {
    registry.register(key, new Registration(instance, Presence.Lease.DEFAULT)).join();
  }

  void changeStatus(InstanceKey key, UnaryOperator<InstanceStatus> change) {
    new InstanceStatusWriter(store, this::clock)
        .update(key, node(key).stat().createdRevision(), change)
        .join();
  }

  static InstanceStatus expireLease(InstanceStatus status) {
    return status.withComponentHealth(
        InstanceStatus.LEASE, Health.CRITICAL, "no heartbeat for 15 s", 0);
  }

  protected Node node(InstanceKey key) {
    return store.local().tree().find(key.path());
  }

  /** Returns a namespace's instances by {@code service/id}. */
  protected SortedMap<String, Node> instances(String namespace) {
    SortedMap<String, Node> all = new TreeMap<>();
    store
        .local()
        .tree()
        .find(InstanceKey.namespacePath(namespace))
        .children()
        .forEach((service, node) ->
            InstanceKey.instances(node).forEach((id, each) -> all.put(service + "/" + id, each)));
    return all;
  }

  protected List<String> copyNames() {
    return instances(NS).entrySet().stream()
        .filter(each -> Copies.isCopy(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  static ErrorCode errorCode(CompletableFuture<?> future) {
    return ((MusterException) assertThrows(CompletionException.class, future::join).getCause())
        .code();
  }
}
