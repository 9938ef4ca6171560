package dev.muster.discovery.protection;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.instance.Copies;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLifetime;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.SessionExpiry;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Detects that heartbeats no longer reach the cluster, as when its load balancer fails. A service
 * with one or two instances cannot show that by itself.
 */
record HeartbeatOutage(SessionExpiry expiry, LeaderTerm term) {
  private static final double SILENT_SERVICES_THRESHOLD = 0.8;
  private static final int SAMPLED_PER_SERVICE_MAX = 16;

  /** An older heartbeat, of an instance with a long TTL, may be from before the outage. */
  private static final long RECENT_MILLIS = 7_500;

  /**
   * Returns the silent services if nearly all are silent, and otherwise none. Half a TTL counts as
   * silence, so that an outage is known before the first lease expires.
   */
  Set<Path> cutOffServices(State state) {
    Set<Path> silent = new HashSet<>();
    int silentInstances = 0;
    int heard = 0;
    for (var service : InstanceKey.allServices(state).entrySet()) {
      OptionalInt count = countSilent(service.getValue(), state);
      if (count.isEmpty()) {
        heard++;
      } else if (count.getAsInt() > 0) {
        silent.add(service.getKey());
        silentInstances += count.getAsInt();
      }
    }
    boolean isOutage =
        silent.size() > 1
            && silentInstances >= DiscoveryLimits.PROTECTED_INSTANCES_MIN
            && silent.size() > SILENT_SERVICES_THRESHOLD * (silent.size() + heard);
    return isOutage ? silent : Set.of();
  }

  /** Counts the instances whose heartbeats have stopped. Returns empty if any still sends them. */
  private OptionalInt countSilent(Node service, State state) {
    int silent = 0;
    var instances = InstanceKey.instances(service).values().iterator();
    for (int i = 0; i < SAMPLED_PER_SERVICE_MAX && instances.hasNext(); i++) {
      Node instance = instances.next();
      Session session = InstanceLifetime.sessionOf(instance, state);
      if (session == null || Copies.isCopy(instance)) {
        continue;
      }
      boolean isInherited = instance.stat().createdRevision() < term.claimedRevision();
      OptionalLong millis = expiry.silentMillis(session.id(), isInherited);
      if (millis.isPresent() && millis.getAsLong() > session.ttlMillis() / 2) {
        silent++;
      } else if (millis.isPresent() && millis.getAsLong() <= RECENT_MILLIS) {
        return OptionalInt.empty();
      }
    }
    return OptionalInt.of(silent);
  }
}
