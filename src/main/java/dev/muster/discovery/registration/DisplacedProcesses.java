package dev.muster.discovery.registration;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerBroadcast;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The processes that have lost their id to another one, and still send heartbeats. Heartbeats stay
 * out of the log, so the node that gets one tells the others directly. Thread-safe.
 */
public final class DisplacedProcesses {
  /** More would not help an operator, who must first repair the ids of these. */
  private static final int REMEMBERED_MAX = 1_000;

  private static final int VERSION = 1;
  private static final long TIMEOUT_MILLIS = 2_000;

  private final ReplicatedStore store;
  private final Peers peers;

  /** The time until which each one counts, by the monotonic clock. The longest silent is first. */
  private final Map<Sender, Long> untilMillis = new LinkedHashMap<>();

  /** The successor is identified by the revision that created it. */
  private record Sender(InstanceKey key, long successor, String source) {}

  /**
   * A displaced process.
   *
   * @param host its registered address and port if the instance remembers them, and the address
   *     that its heartbeats come from
   * @param successor the address and port of the process that has the id
   */
  public record Displaced(InstanceKey key, String host, String successor) {}

  public DisplacedProcesses(ReplicatedStore store, Peers peers) {
    this.store = store;
    this.peers = peers;
    peers.onRequest(Peers.Topic.DISPLACED, this::receive);
  }

  /** Tells every node about a displaced heartbeat. If that fails, the next heartbeat repeats it. */
  void record(InstanceKey key, Node successor, Requester requester, long ttlMillis) {
    byte[] message =
        PeerCodec.write(
            VERSION,
            out -> {
              out.writeUTF(key.namespace());
              out.writeUTF(key.service());
              out.writeUTF(key.id());
              out.writeLong(successor.stat().createdRevision());
              out.writeUTF(requester.source() == null ? "an unknown address" : requester.source());
              out.writeLong(ttlMillis);
            });
    var _ =
        new PeerBroadcast(store, peers, Peers.Topic.DISPLACED)
            .send(peers.reachable(), message, TIMEOUT_MILLIS);
  }

  private CompletableFuture<byte[]> receive(byte[] message) {
    var heard =
        PeerCodec.read(
            VERSION,
            message,
            in ->
                Map.entry(
                    new Sender(
                        new InstanceKey(in.readUTF(), in.readUTF(), in.readUTF()),
                        in.readLong(),
                        in.readUTF()),
                    store.clock().monotonicMillis() + in.readLong()));
    synchronized (untilMillis) {
      untilMillis.remove(heard.getKey());
      untilMillis.put(heard.getKey(), heard.getValue());
      if (untilMillis.size() > REMEMBERED_MAX) {
        untilMillis.remove(untilMillis.keySet().iterator().next());
      }
    }
    return CompletableFuture.completedFuture(new byte[0]);
  }

  /** Lists those that were heard within a TTL, and whose successor is still registered. */
  public List<Displaced> list(State state) {
    List<Sender> senders;
    synchronized (untilMillis) {
      untilMillis.values().removeIf(until -> until < store.clock().monotonicMillis());
      senders = List.copyOf(untilMillis.keySet());
    }
    List<Displaced> found = new ArrayList<>();
    for (Sender sender : senders) {
      Node instance = state.tree().find(sender.key.path());
      if (instance != null && instance.stat().createdRevision() == sender.successor) {
        var known = LeaseOwner.Predecessor.at(sender.source, instance);
        found.add(
            new Displaced(
                sender.key,
                known == null ? sender.source : known.endpoint() + " (from " + sender.source + ")",
                OriginMark.endpoint(StoredInstance.of(instance).instance())));
      }
    }
    return found;
  }
}
