package dev.muster.store.replicated.peer;

import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects a status report from every node, and lists the nodes that did not respond. Thread-safe
 * and non-blocking. Callbacks on the futures must not block.
 */
public final class ClusterNodes {
  private static final int VERSION = 1;

  private static final long TIMEOUT_MILLIS = 2_000;

  /** A digest takes longer, because the node reads its whole state. */
  private static final long DIGEST_TIMEOUT_MILLIS = 30_000;

  private final ReplicatedStore store;
  private final Peers peers;
  private final PeerBroadcast broadcast;
  private final ProcessInfo process;
  private final Supplier<CompletableFuture<NodeReport.Digest>> digests;
  private final Supplier<CompletableFuture<List<String>>> missingMasterKeys;
  private final Supplier<List<String>> productionGaps;
  private final Executor executor;

  public record ProcessInfo(String version, long startedMillis) {}

  /**
   * Creates the collector.
   *
   * @param digests supplies the digest of this node's current state, or of a later one
   * @param executor runs the disk usage query and {@code productionGaps}, which may block
   */
  public ClusterNodes(
      ReplicatedStore store,
      Peers peers,
      ProcessInfo process,
      Supplier<CompletableFuture<NodeReport.Digest>> digests,
      Supplier<CompletableFuture<List<String>>> missingMasterKeys,
      Supplier<List<String>> productionGaps,
      Executor executor) {
    this.store = store;
    this.peers = peers;
    this.broadcast = new PeerBroadcast(store, peers, Peers.Topic.NODES);
    this.process = process;
    this.digests = digests;
    this.missingMasterKeys = missingMasterKeys;
    this.productionGaps = productionGaps;
    this.executor = executor;
  }

  /** Starts responding to status requests, including this node's own. */
  public void listen() {
    peers.onRequest(Peers.Topic.NODES, this::respond);
  }

  private CompletableFuture<byte[]> respond(byte[] request) {
    boolean withDigest = PeerCodec.read(VERSION, request, in -> in.readBoolean());
    CompletableFuture<NodeReport> report =
        CompletableFuture.supplyAsync(() -> localReport(withDigest), executor);
    return (withDigest ? report.thenCompose(this::withDigestAndMissingKeys) : report)
        .thenApply(result -> PeerCodec.write(VERSION, result::write));
  }

  private CompletableFuture<NodeReport> withDigestAndMissingKeys(NodeReport report) {
    return digests.get().thenCombine(missingMasterKeys.get(), report::with);
  }

  private NodeReport localReport(boolean withGaps) {
    ClusterStatus status = store.status();
    return new NodeReport(
        process.version,
        process.startedMillis,
        status.ready(),
        status.commitPosition(),
        status.appliedPosition(),
        status.logBytes(),
        status.snapshotBytes(),
        store.disk(),
        null,
        List.of(),
        withGaps ? productionGaps.get() : null);
  }

  /**
   * The collected reports.
   *
   * @param leader the leader's name, or null if this node knows none
   * @param unresponsive the nodes that did not respond in time
   */
  public record ClusterReport(
      SortedMap<String, NodeReport> byNode,
      @Nullable String leader,
      SortedSet<String> unresponsive) {
    public ClusterReport {
      byNode = Collections.unmodifiableSortedMap(byNode);
    }

    /**
     * Returns how many committed entries the node has not applied, which is often above zero on a
     * busy cluster. Returns null if there is no leader or it did not respond.
     */
    public @Nullable Long lag(NodeReport node) {
      NodeReport leaderReport = leader == null ? null : byNode.get(leader);
      return leaderReport == null
          ? null
          : Math.max(0, leaderReport.commitPosition() - node.appliedPosition());
    }
  }

  /**
   * Requests a report from every node.
   *
   * @param withDigest whether each node also hashes its whole state, which can be slow
   */
  public CompletableFuture<ClusterReport> collect(boolean withDigest) {
    return broadcast
        .send(
            broadcast.allNodes(),
            PeerCodec.write(VERSION, out -> out.writeBoolean(withDigest)),
            withDigest ? DIGEST_TIMEOUT_MILLIS : TIMEOUT_MILLIS)
        .thenApply(
            responses -> {
              SortedMap<String, NodeReport> byNode = new TreeMap<>();
              responses
                  .byNode()
                  .forEach(
                      (node, bytes) ->
                          byNode.put(node, PeerCodec.read(VERSION, bytes, NodeReport::read)));
              return new ClusterReport(byNode, store.status().leader(), responses.unresponsive());
            });
  }
}
