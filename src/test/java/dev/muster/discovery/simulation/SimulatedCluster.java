package dev.muster.discovery.simulation;

import dev.muster.discovery.health.CriticalReaper;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.history.HistoryRecorder;
import dev.muster.discovery.protection.LeaseMonitor;
import dev.muster.outbox.WebhookFixture;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.SessionExpiry;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.webhook.ServiceMonitor;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.pcollections.TreePMap;

/** Three nodes around one committed state, and the leader's real tasks, in simulated time. */
final class SimulatedCluster {
  static final String NAMESPACE = "shop";
  static final String WEBHOOK = "operator";
  static final long STEP_MILLIS = 250;

  final WebhookFixture fixture = new WebhookFixture();
  final LocalStore store = fixture.store;
  final List<SimulatedNode> nodes = new ArrayList<>();

  private final Random random;
  private List<LeaderTask> tasks = List.of();
  private SessionExpiry expiry;
  private long electionMillis;

  SimulatedCluster(Random random) {
    this.random = random;
    fixture.putWebhook(WEBHOOK, "service.*");
    var network = new MemoryPeers("n0");
    SecureRandom ids = seeded(random.nextLong());
    for (int i = 0; i < 3; i++) {
      nodes.add(new SimulatedNode(this, i == 0 ? network : network.join("n" + i), ids));
    }
    loseLeader(0);
    step();
  }

  private static SecureRandom seeded(long seed) {
    try {
      SecureRandom ids = SecureRandom.getInstance("SHA1PRNG");
      ids.setSeed(seed | 1);
      return ids;
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  long now() {
    return fixture.nowMillis;
  }

  boolean hasLeader() {
    return !tasks.isEmpty();
  }

  /** Returns when the present or the next leader is elected. It gives every lease a full TTL. */
  long electionMillis() {
    return electionMillis;
  }

  SimulatedNode anyNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  void recordHeartbeat(long session) {
    expiry.recordHeartbeat(session);
  }

  /** Ends the leader's term. Its successor starts with nothing in memory. */
  void loseLeader(long electionDelayMillis) {
    tasks.forEach(LeaderTask::end);
    tasks = List.of();
    electionMillis = now() + electionDelayMillis;
  }

  void step() {
    fixture.nowMillis += STEP_MILLIS;
    if (!hasLeader() && now() >= electionMillis) {
      elect();
    }
    tasks.forEach(task -> task.tick(now() - electionMillis));
    for (SimulatedNode node : nodes) {
      if (random.nextInt(4) == 0) {
        node.catchUp();
      }
    }
  }

  private void elect() {
    electionMillis = now();
    var monitor = new LeaseMonitor(store, new InstanceStatusWriter(store, this::now), this::now);
    expiry = new SessionExpiry(store, monitor);
    tasks =
        List.of(
            monitor,
            expiry,
            new JobRunner(
                store, Runnable::run, leadership -> new CriticalReaper(leadership, this::now)),
            new JobRunner(
                store, Runnable::run, leadership -> new ServiceMonitor(leadership, this::now)),
            new JobRunner(
                store,
                Runnable::run,
                leadership -> new HistoryRecorder(leadership, this::now, monitor::hasExpired)));
    var claim = new Change.Put(LeaderTerm.PATH, Bytes.EMPTY, TreePMap.empty());
    var term = new LeaderTerm(fixture.commit(List.of(claim)));
    tasks.forEach(task -> task.begin(term));
  }
}
