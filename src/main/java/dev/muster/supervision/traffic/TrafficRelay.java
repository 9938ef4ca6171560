package dev.muster.supervision.traffic;

import dev.muster.concurrent.Scheduler;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.replicated.peer.Peers.Topic;
import dev.muster.supervision.traffic.Arrival.Role;
import dev.muster.supervision.traffic.Arrival.Sender;
import dev.muster.supervision.traffic.RequestReport.Snapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jboss.logging.Logger;

/**
 * Copies the reports that this node receives to all other nodes, so that a new leader already has
 * the history. Nothing is retried, because the counts are cumulative. Thread-safe.
 */
public final class TrafficRelay implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(TrafficRelay.class);
  private static final int VERSION = 2;
  private static final int SNAPSHOT_BYTES = RequestReport.NUMBERS * Long.BYTES;
  private static final Duration FLUSH_INTERVAL = Duration.ofMillis(500);
  private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A batch ends once it has this size, which leaves ample room for its last report. */
  private static final int BATCH_BYTES = Peers.REQUEST_BYTES_MAX / 2;

  private final Traffic traffic;
  private final Peers peers;
  private final Scheduler timer = new Scheduler("muster-traffic");

  /** The latest unsent report of each process, so that a busy client cannot displace others. */
  private final Map<List<String>, Arrival> pending = new ConcurrentHashMap<>();

  /** The unanswered batches by node. Only {@link #flush} uses it. */
  private final Map<String, CompletableFuture<?>> inFlight = new HashMap<>();

  /** Creates a relay that sends only when it is {@linkplain #flush flushed}. */
  TrafficRelay(Traffic traffic, Peers peers) {
    this.traffic = traffic;
    this.peers = peers;
    peers.onRequest(Topic.TRAFFIC, this::receive);
  }

  /** Creates a relay that flushes itself and expires old counts until it is closed. */
  public static TrafficRelay open(Traffic traffic, Peers peers, ReplicatedStore store) {
    var relay = new TrafficRelay(traffic, peers);
    relay.timer.repeat(FLUSH_INTERVAL, relay::flush);
    relay.timer.repeat(
        EXPIRY_INTERVAL, () -> traffic.expire(name -> NamespaceNodes.exists(store.local(), name)));
    return relay;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }

  /** Records a report like {@link Traffic#record}, and queues it for the other nodes. */
  public void record(Arrival arrival) {
    traffic.record(arrival);
    pending.put(
        List.of(arrival.report().namespace(), arrival.application(), arrival.client()), arrival);
  }

  /** Sends the queued reports to each node that has answered the previous ones. */
  void flush() {
    inFlight.values().removeIf(CompletableFuture::isDone);
    Set<String> nodes = new HashSet<>(peers.reachable());
    nodes.remove(peers.self());
    nodes.removeAll(inFlight.keySet());
    if (nodes.isEmpty()) {
      pending.clear();
      return;
    }
    List<byte[]> batches = takeBatches();
    for (String node : nodes) {
      var requests =
          batches.stream().map(batch -> peers.request(node, Topic.TRAFFIC, batch, TIMEOUT));
      inFlight.put(node, CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new)));
    }
  }

  private List<byte[]> takeBatches() {
    List<byte[]> batches = new ArrayList<>();
    Iterator<List<String>> processes = Set.copyOf(pending.keySet()).iterator();
    while (processes.hasNext()) {
      batches.add(
          PeerCodec.write(
              VERSION,
              out -> {
                while (processes.hasNext() && out.size() < BATCH_BYTES) {
                  write(Objects.requireNonNull(pending.remove(processes.next())), out);
                }
              }));
    }
    return batches;
  }

  private CompletableFuture<byte[]> receive(byte[] batch) {
    for (Arrival arrival : PeerCodec.read(VERSION, batch, TrafficRelay::readAll)) {
      try {
        traffic.record(arrival);
      } catch (IgnoredCountsException e) {
        LOG.debugf("Ignored the request counts of %s: %s", arrival.client(), e.detail());
      }
    }
    return CompletableFuture.completedFuture(new byte[0]);
  }

  private static void write(Arrival arrival, DataOutputStream out) throws IOException {
    out.writeUTF(arrival.application());
    out.writeUTF(arrival.client());
    out.writeUTF(arrival.sender().name());
    out.writeBoolean(arrival.sender().isRegistrar());
    out.writeUTF(arrival.role().name());
    out.writeLong(arrival.receivedMillis());
    out.writeUTF(arrival.report().namespace());
    out.writeLong(arrival.report().run());
    List<Snapshot> snapshots = arrival.report().snapshots();
    ByteBuffer bytes = ByteBuffer.allocate(snapshots.size() * SNAPSHOT_BYTES);
    LongBuffer numbers = bytes.asLongBuffer();
    snapshots.forEach(snapshot -> numbers.put(snapshot.numbers));
    out.writeByte(snapshots.size());
    out.write(bytes.array());
    SourceReport sources = arrival.report().sources();
    out.writeUTF(sources == null ? "" : sources.header());
  }

  private static List<Arrival> readAll(DataInputStream in) throws IOException {
    List<Arrival> arrivals = new ArrayList<>();
    while (in.available() > 0) {
      arrivals.add(
          new Arrival(
              in.readUTF(),
              in.readUTF(),
              new Sender(in.readUTF(), in.readBoolean()),
              Role.valueOf(in.readUTF()),
              in.readLong(),
              readReport(in)));
    }
    return arrivals;
  }

  private static RequestReport readReport(DataInputStream in) throws IOException {
    var report = new RequestReport(in.readUTF(), in.readLong(), readSnapshots(in));
    String sources = in.readUTF();
    return sources.isEmpty() ? report : report.withSources(sources);
  }

  private static List<Snapshot> readSnapshots(DataInputStream in) throws IOException {
    List<Snapshot> snapshots = new ArrayList<>();
    byte[] bytes = new byte[in.readUnsignedByte() * SNAPSHOT_BYTES];
    in.readFully(bytes);
    LongBuffer all = ByteBuffer.wrap(bytes).asLongBuffer();
    while (all.hasRemaining()) {
      long[] numbers = new long[RequestReport.NUMBERS];
      all.get(numbers);
      snapshots.add(new Snapshot(numbers));
    }
    return snapshots;
  }
}
