package dev.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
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
abstract class LeaseWorld {
  static final long TTL = 15_000;
  static final long STEP = 250;
  static final String SERVICE = "shop";
  static final Path PATH = InstanceKey.servicePath("default", SERVICE);

  long clock = 1_000_000;
  final LocalStore store = new LocalStore(() -> clock, Runnable::run);
  final Verdicts verdicts = new Verdicts(store, () -> clock);
  Leases leases = new Leases(store, verdicts, () -> clock);
  SessionExpiry expiry = new SessionExpiry(store, leases);
  final Set<Long> alive = new TreeSet<>();
  long now;
  int terms;

  LeaseWorld() {
    done(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(NamespaceNodes.path("default"), Life.persistent()),
                new Change.Ensure(NamespaceNodes.services("default"), Life.persistent()),
                new Change.Ensure(PATH, Life.container()))));
  }

  @AfterEach
  void close() {
    store.close();
  }

  void done(Command command) {
    Reply reply = store.submitElsewhere(command);
    assertTrue(reply instanceof Reply.Done, () -> command + ": " + reply);
  }

  /** Starts a new leader term without any in-memory state. */
  void lead() {
    lead(() -> {});
  }

  /** Starts the two leader tasks in the server's order, and runs {@code between} after each. */
  void lead(Runnable between) {
    leases = new Leases(store, verdicts, () -> clock);
    expiry = new SessionExpiry(store, leases);
    State state = store.local();
    Node last = state.tree().find(LeaderTerm.PATH);
    done(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(LeaderTerm.PATH.parent(), Life.persistent()),
                new Change.Put(
                    LeaderTerm.PATH,
                    Bytes.utf8("leader " + terms++),
                    Change.attributes(Map.of())))));
    assertTrue(last == null || terms > 1);
    LeaderTerm leaderTerm =
        new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().modifiedRevision());
    now = 0;
    leases.begin(leaderTerm);
    between.run();
    expiry.begin(leaderTerm);
    between.run();
    tick();
  }

  void tick() {
    leases.tick(now);
    expiry.tick(now);
  }

  /** Advances the clock. The sessions in {@code alive} send a heartbeat every five seconds. */
  void run(long millis) {
    for (long end = now + millis; now < end; ) {
      now += STEP;
      clock += STEP;
      if (now % 5_000 == 0) {
        alive.forEach(expiry::heard);
      }
      tick();
    }
  }

  void register(long from, long to, String graceSeconds) {
    for (long id = from; id <= to; id++) {
      register(id, "lease", "own", graceSeconds);
    }
  }

  void register(long id, String attribute, String value, String graceSeconds) {
    String grace = graceSeconds.isEmpty() ? "" : ",\"graceSeconds\":" + graceSeconds;
    register(PATH.child("i" + id), id, attribute, value, grace);
  }

  /** Registers an instance with a new session, which sends heartbeats until it is stopped. */
  void register(Path node, long session, String attribute, String value, String fields) {
    done(new Command.OpenSession(session, TTL, "test", Bytes.EMPTY));
    done(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Ensure(node.parent(), Life.container()),
                new Change.Create(
                    node,
                    Bytes.utf8("{\"address\":\"10.0.0.1\",\"port\":1" + fields + "}"),
                    TreePMap.singleton(attribute, value),
                    new Life.Ephemeral(session),
                    false))));
    alive.add(session);
  }

  /** Registers an instance again, under the session {@code id + 100}. */
  void restart(long id) {
    done(new Command.CloseSessions(List.of(), List.of(id)));
    register(PATH.child("i" + id), id + 100, "lease", "own", "");
  }

  void die(long from, long to) {
    for (long id = from; id <= to; id++) {
      alive.remove(id);
    }
  }

  Node node(long id) {
    return store.local().tree().find(PATH.child("i" + id));
  }

  Health health(long id) {
    return InstanceStatus.health(node(id));
  }

  long kept() {
    return instances().filter(InstanceStatus::isKept).count();
  }

  long served() {
    return instances().filter(node -> InstanceStatus.isServed(node, Health.PASSING)).count();
  }

  Stream<Node> instances() {
    return InstanceKey.instances(store.local().tree().find(PATH)).values().stream();
  }

  Node guard() {
    return store.local().tree().find(Protection.pathOf(PATH));
  }

  void set(Path service, String settings) {
    done(
        new Command.Transact(
            List.of(),
            List.of(
                new Change.Put(
                    service.child(ServiceSettings.NODE),
                    Bytes.utf8(settings),
                    Change.attributes(Map.of())))));
  }
}
