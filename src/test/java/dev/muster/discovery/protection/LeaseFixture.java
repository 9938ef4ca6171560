package dev.muster.discovery.protection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.SessionExpiry;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.pcollections.TreePMap;

/** Runs lease expiry against an in-memory store with a simulated clock. */
@SuppressWarnings("this-escape")
public abstract class LeaseFixture {
  public static final long TTL = 15_000;
  public static final long STEP = 250;
  public static final String SERVICE = "shop";
  public static final Path PATH = InstanceKey.servicePath("default", SERVICE);

  public long wallClockMillis = 1_000_000;
  public final LocalStore store;
  public final InstanceStatusWriter statusWriter;
  LeaseMonitor monitor;
  SessionExpiry expiry;
  public final Set<Long> heartbeatingSessions = new TreeSet<>();
  long termMillis;
  int terms;

  public LeaseFixture() {
    store = new LocalStore(() -> wallClockMillis, Runnable::run);
    statusWriter = new InstanceStatusWriter(store, () -> wallClockMillis);
    monitor = new LeaseMonitor(store, statusWriter, () -> wallClockMillis);
    expiry = new SessionExpiry(store, monitor);
    commit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(NamespaceNodes.path("default"), NodeLifetime.persistent()),
                new Change.Ensure(NamespaceNodes.services("default"), NodeLifetime.persistent()),
                new Change.Ensure(PATH, NodeLifetime.container()))));
  }

  @AfterEach
  void close() {
    store.close();
  }

  public void commit(Command command) {
    Reply reply = store.submitFromOtherNode(command);
    assertTrue(reply instanceof Reply.Done, () -> command + ": " + reply);
  }

  /** Starts a new leader term without any in-memory state. */
  public void electLeader() {
    electLeader(() -> {});
  }

  /** Starts the two leader tasks in the server's order, and runs {@code between} after each. */
  void electLeader(Runnable between) {
    monitor = new LeaseMonitor(store, statusWriter, () -> wallClockMillis);
    expiry = new SessionExpiry(store, monitor);
    State state = store.local();
    Node last = state.tree().find(LeaderTerm.PATH);
    commit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), NodeLifetime.persistent()),
                new Change.Put(
                    LeaderTerm.PATH,
                    Bytes.utf8("leader " + terms++),
                    Change.attributes(Map.of())))));
    assertTrue(last == null || terms > 1);
    LeaderTerm leaderTerm =
        new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().modifiedRevision());
    termMillis = 0;
    monitor.begin(leaderTerm);
    between.run();
    expiry.begin(leaderTerm);
    between.run();
    tick();
  }

  void tick() {
    monitor.tick(termMillis);
    expiry.tick(termMillis);
  }

  /** Advances both clocks. Heartbeating sessions send a heartbeat every five seconds. */
  public void advance(long millis) {
    for (long end = termMillis + millis; termMillis < end; ) {
      termMillis += STEP;
      wallClockMillis += STEP;
      if (termMillis % 5_000 == 0) {
        heartbeatingSessions.forEach(expiry::recordHeartbeat);
      }
      tick();
    }
  }

  public void register(long from, long to, String graceSeconds) {
    for (long id = from; id <= to; id++) {
      register(id, "lease", "own", graceSeconds);
    }
  }

  void register(long id, String attribute, String value, String graceSeconds) {
    String grace = graceSeconds.isEmpty() ? "" : ",\"graceSeconds\":" + graceSeconds;
    register(PATH.child("i" + id), id, attribute, value, grace);
  }

  /** Registers an instance with a new session, which sends heartbeats until it is stopped. */
  public void register(Path node, long session, String attribute, String value, String fields) {
    commit(new Command.OpenSession(session, TTL, "test", Bytes.EMPTY));
    commit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(node.parent(), NodeLifetime.container()),
                new Change.Create(
                    node,
                    Bytes.utf8("{\"address\":\"10.0.0.1\",\"port\":1" + fields + "}"),
                    TreePMap.singleton(attribute, value),
                    new NodeLifetime.Ephemeral(session),
                    false))));
    heartbeatingSessions.add(session);
  }

  /** Registers an instance again, under the session {@code id + 100}. */
  void restart(long id) {
    commit(new Command.CloseSessions(List.of(), List.of(id)));
    register(PATH.child("i" + id), id + 100, "lease", "own", "");
  }

  public void stopHeartbeats(long from, long to) {
    for (long id = from; id <= to; id++) {
      heartbeatingSessions.remove(id);
    }
  }

  public Node node(long id) {
    return store.local().tree().find(PATH.child("i" + id));
  }

  public Health health(long id) {
    return InstanceStatus.health(node(id));
  }

  long protectedCount() {
    return instances().filter(InstanceStatus::isProtected).count();
  }

  long servingCount() {
    return instances().filter(node -> Nodes.getsTraffic(node)).count();
  }

  Stream<Node> instances() {
    return InstanceKey.instances(store.local().tree().find(PATH)).values().stream();
  }

  Node protectionNode() {
    return store.local().tree().find(Protection.pathOf(PATH));
  }

  void putSettings(Path service, String settings) {
    commit(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Put(
                    service.child(ServiceSettings.NODE),
                    Bytes.utf8(settings),
                    Change.attributes(Map.of())))));
  }
}
