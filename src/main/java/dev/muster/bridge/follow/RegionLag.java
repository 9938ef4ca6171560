package dev.muster.bridge.follow;

import dev.muster.bridge.engine.Bridge;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.core.Timeline;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far each bridge is behind the region whose configuration it follows. Thread-safe.
 *
 * <p>The lag is the time since the start of the latest read whose result is completely published in
 * this cluster. Reads are linearizable, so that result includes every change that was acknowledged
 * before the start. The other region's clock plays no part.
 *
 * <p>The leader confirms such reads in memory, so an idle bridge writes nothing to the log. The
 * nodes ask each other for their confirmations, which therefore survive a change of leader. A node
 * without any, as after a restart of the whole cluster, uses the older one that was stored with the
 * bridge's last write. Each of these values can only overstate the lag.
 */
public final class RegionLag {
  public static final Duration EXCHANGE_INTERVAL = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int VERSION = 1;

  private final ReplicatedStore store;
  private final Peers peers;

  /** The monotonic time of the latest confirmed read, by {@link #key}. */
  private final Map<String, Long> confirmedMillis = new ConcurrentHashMap<>();

  public RegionLag(ReplicatedStore store, Peers peers) {
    this.store = store;
    this.peers = peers;
    peers.onRequest(Peers.Topic.REGION_LAG, any -> CompletableFuture.completedFuture(encode()));
  }

  /** Returns the lag, or null if the bridge follows no region or has never been complete. */
  public @Nullable Long millis(State state, Bridge bridge) {
    return FollowedServers.followsRegion(bridge)
        ? millis(state, FollowedServers.target(state, bridge))
        : null;
  }

  /** Returns the cluster's largest lag, which is infinite if a bridge has never been complete. */
  public double largestSeconds() {
    State state = store.local();
    return FollowedServers.regions(state, Bridge.list(state)).stream()
        .mapToDouble(target -> {
          Long millis = millis(state, target);
          return millis == null ? Double.POSITIVE_INFINITY : millis / 1_000.0;
        })
        .max()
        .orElse(0);
  }

  @Nullable Long millis(State state, FollowPlan.Target target) {
    Long confirmed = confirmedMillis.get(key(target));
    if (confirmed != null) {
      return elapsedMillis(confirmed);
    }
    Long stored = FollowRecord.find(state, target.recordId()).confirmedMillis(key(target));
    if (stored == null) {
      return null;
    }
    // An age omits the cluster's downtime, and a difference of dates omits a backward step. Until
    // the node is ready, the cluster's time may still stand where it was before the downtime.
    ClusterClock clock = store.clock();
    long nowMillis =
        store.status().ready()
            ? clock.millis()
            : Math.max(clock.millis(), System.currentTimeMillis());
    return Math.max(clock.ageMillis(stored), nowMillis - stored) + Timeline.TOLERANCE_MILLIS;
  }

  /** Returns the time to pass to {@link #confirm} for a read that starts now. */
  long nowMillis() {
    return store.clock().monotonicMillis();
  }

  /** Records that the result of the read that started at this time is completely published. */
  void confirm(FollowPlan.Target target, long readMillis) {
    confirmedMillis.merge(key(target), readMillis, Math::max);
  }

  /** Returns the changes that store the latest confirmation, if any, as part of another write. */
  List<Change> put(FollowRecord record, FollowPlan.Target target) {
    Long confirmed = confirmedMillis.get(key(target));
    return confirmed == null
        ? List.of()
        : record.putConfirmed(key(target), store.clock().millis() - elapsedMillis(confirmed));
  }

  /** Asks the other nodes for their confirmations, and does not wait for the responses. */
  public void exchange() {
    State state = store.local();
    List<String> keys =
        FollowedServers.regions(state, Bridge.list(state)).stream().map(RegionLag::key).toList();
    confirmedMillis.keySet().retainAll(keys);
    for (String node : keys.isEmpty() ? List.<String>of() : peers.reachable()) {
      if (!node.equals(peers.self())) {
        // Counting from before the request adds the time in transit to the lag.
        long askedMillis = nowMillis();
        var _ =
            peers
                .request(node, Peers.Topic.REGION_LAG, new byte[0], TIMEOUT)
                .thenAccept(response -> merge(response, askedMillis));
      }
    }
  }

  private byte[] encode() {
    Map<String, Long> all = Map.copyOf(confirmedMillis);
    return PeerCodec.write(
        VERSION,
        out -> {
          out.writeInt(all.size());
          for (var confirmed : all.entrySet()) {
            out.writeUTF(confirmed.getKey());
            out.writeLong(elapsedMillis(confirmed.getValue()));
          }
        });
  }

  private void merge(byte[] response, long askedMillis) {
    PeerCodec.read(
        VERSION,
        response,
        in -> {
          for (int left = in.readInt(); left > 0; left--) {
            confirmedMillis.merge(in.readUTF(), askedMillis - in.readLong(), Math::max);
          }
          return confirmedMillis;
        });
  }

  /** Rounds up, because both readings are cut to whole milliseconds. */
  private long elapsedMillis(long sinceMillis) {
    return nowMillis() - sinceMillis + 1;
  }

  /** A confirmation holds for one region and one selection of its items. */
  private static String key(FollowPlan.Target target) {
    List<String> prefixes = target.config().prefixes();
    return target.recordId() + "-" + FollowRecord.hash(String.join("\n", prefixes));
  }
}
