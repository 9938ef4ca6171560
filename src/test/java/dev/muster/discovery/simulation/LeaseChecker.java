package dev.muster.discovery.simulation;

import static dev.muster.discovery.DiscoveryLimits.TTL_MILLIS_DEFAULT;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.discovery.catalog.TrafficStatus.Result;
import dev.muster.discovery.health.FlapDamping;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Node;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks that a lease belongs to one process, from what the world knows about the processes.
 *
 * <p>An instance remembers only the source of its direct predecessor. So any other process that
 * sends no session is an operator to Muster. Once such a stranger has sent a request, nothing is
 * promised for that registration.
 */
final class LeaseChecker {
  static final String DEAD_ADDRESS = "a dead address leaves within its TTL";
  static final String RECOVERY = "a healthy process serves again";
  static final String NO_EFFECT = "a predecessor cannot change its successor";

  /** The leader's tasks need a few ticks to see an expiry and to store it. */
  private static final long SLACK_MILLIS = 1_000;

  /** A dead successor expires, and its predecessor's next heartbeats register it and report. */
  private static final long RECOVERY_MILLIS =
      TTL_MILLIS_DEFAULT + 3 * SimulatedProcess.HEARTBEAT_MILLIS;

  private final World world;
  private final Set<InstanceKey> keys = new LinkedHashSet<>();

  /** The address that each registered address has replaced last, by instance and address. */
  private final Map<String, String> predecessors = new HashMap<>();

  /** The registrations that a stranger has touched, by the revision that created them. */
  private final Set<Long> touched = new HashSet<>();

  LeaseChecker(World world) {
    this.world = world;
  }

  /** Serves a process's request, and checks what it does to another process's instance. */
  <T> T observe(SimulatedProcess sender, Supplier<T> request) {
    keys.add(sender.key);
    String own = sender.instance.address();
    Node before = world.find(sender.key);
    try {
      return request.get();
    } finally {
      Node after = world.find(sender.key);
      String holder = before == null ? null : address(before);
      if (after != null && address(after).equals(own) && !own.equals(holder)) {
        predecessors.put(own, holder);
        world.count(holder == null ? "registrations" : "takeovers");
      } else if (holder != null && !holder.equals(own)) {
        if (!sender.kind.sendsSession && !own.equals(predecessors.get(holder))) {
          touched.add(before.stat().createdRevision());
        } else if (after == null
            || after.stat().modifiedRevision() != before.stat().modifiedRevision()) {
          world.violate(NO_EFFECT, sender + " has changed the instance at " + holder);
        }
      }
    }
  }

  /** Checks that no instance gets traffic long after its process has ended, unless it is kept. */
  void check() {
    for (InstanceKey key : keys) {
      Node node = world.find(key);
      if (node == null || touched.contains(node.stat().createdRevision())) {
        continue;
      }
      Result result = traffic(key).result();
      if (result == Result.KEPT) {
        world.count("steps with a kept instance");
      }
      String address = address(node);
      long aliveMillis = world.cluster.electionMillis();
      for (SimulatedProcess process : world.processes) {
        if (process.instance.address().equals(address)) {
          aliveMillis =
              Math.max(
                  aliveMillis, process.endedMillis == null ? world.now() : process.endedMillis);
        }
      }
      if ((result == Result.SERVING || result == Result.WARNING)
          && world.now() - aliveMillis > TTL_MILLIS_DEFAULT + SLACK_MILLIS) {
        world.violate(DEAD_ADDRESS, key.id() + " still gets traffic at " + address);
      }
    }
  }

  /** Checks that each id with a running process serves again. Flap damping may delay that. */
  void awaitRecovery() {
    world.advance(RECOVERY_MILLIS);
    keys.stream().filter(key -> !isFlapping(key)).forEach(this::checkServes);
    world.advance(FlapDamping.HOLD_MILLIS_MAX);
    keys.forEach(this::checkServes);
  }

  private void checkServes(InstanceKey key) {
    List<SimulatedProcess> running = world.staying(key);
    Node node = world.find(key);
    if (running.isEmpty() || (node != null && touched.contains(node.stat().createdRevision()))) {
      world.count(running.isEmpty() ? "unused ids" : "ids that a stranger has touched");
      return;
    }
    world.count("ids that must recover");
    // Weights and Nacos's flags are how somebody takes an instance out for good.
    if (node == null
        || !traffic(key).ignoring(Reason.WEIGHT).ignoring(Reason.OFFLINE).isServing()
        || running.stream().noneMatch(each -> each.instance.address().equals(address(node)))) {
      world.violate(
          RECOVERY,
          "%s run, but the instance is %s"
              .formatted(running, node == null ? "missing" : address(node) + " " + traffic(key)));
    }
  }

  private boolean isFlapping(InstanceKey key) {
    Node node = world.find(key);
    return node != null
        && FlapDamping.isFlapping(InstanceStatus.of(node).history(), world.now() - RECOVERY_MILLIS);
  }

  private TrafficStatus traffic(InstanceKey key) {
    return TrafficStatus.find(world.cluster.store.local(), key);
  }

  private static String address(Node instance) {
    return StoredInstance.of(instance).instance().address();
  }
}
