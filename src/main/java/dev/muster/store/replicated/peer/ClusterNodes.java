package dev.muster.store.replicated.peer;

import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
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

  private static final long KEY_CHECK_INTERVAL_MILLIS = 20_000;

  private final ReplicatedStore store;
  private final Peers peers;
  private final PeerBroadcast broadcast;
  private final ProcessInfo process;
  private final Supplier<CompletableFuture<NodeReport.Digest>> digests;
  private final Supplier<CompletableFuture<List<String>>> missingMasterKeys;
  private final Supplier<OwnChecks> ownChecks;
  private final Executor executor;

  /** The latest check of the master keys, when it started, and the last result. */
  private @Nullable CompletableFuture<List<String>> keyCheck;

  private long keyCheckMillis;
  private volatile List<String> missingKeys = List.of();

  /** The last three fields of a {@link NodeReport}. */
  public record OwnChecks(
      @Nullable List<String> gaps,
      Map<String, String> findings,
      @Nullable List<MasterKeyUse> masterKeys) {
    public OwnChecks(@Nullable List<String> gaps, Map<String, String> findings) {
      this(gaps, findings, null);
    }

    public OwnChecks with(List<MasterKeyUse> keys) {
      return new OwnChecks(gaps, findings, keys);
    }
  }

  public record ProcessInfo(String version, long startedMillis) {}

  /**
   * Creates the collector.
   *
   * @param digests supplies the digest of this node's current state, or of a later one
   * @param executor runs the disk usage query and {@code ownChecks}, which may block
   */
  public ClusterNodes(
      ReplicatedStore store,
      Peers peers,
      ProcessInfo process,
      Supplier<CompletableFuture<NodeReport.Digest>> digests,
      Supplier<CompletableFuture<List<String>>> missingMasterKeys,
      Supplier<OwnChecks> ownChecks,
      Executor executor) {
    this.store = store;
    this.peers = peers;
    this.broadcast = new PeerBroadcast(store, peers, Peers.Topic.NODES);
    this.process = process;
    this.digests = digests;
    this.missingMasterKeys = missingMasterKeys;
    this.ownChecks = ownChecks;
    this.executor = executor;
  }

  /** Starts responding to status requests, including this node's own. */
  public void listen() {
    peers.onRequest(Peers.Topic.NODES, this::respond);
  }

  private CompletableFuture<byte[]> respond(byte[] request) {
    boolean withDigest = PeerCodec.read(VERSION, request, in -> in.readBoolean());
    // A digest implies the checks. Only a request for the checks alone has a second flag.
    boolean withChecks = PeerCodec.read(VERSION, request, in -> in.readBoolean() || in.read() == 1);
    CompletableFuture<NodeReport> report =
        CompletableFuture.supplyAsync(() -> localReport(withChecks), executor);
    if (withChecks && !withDigest) {
      report = report.thenCombine(recentlyMissingKeys(), (own, keys) -> own.with(null, keys));
    }
    return (withDigest ? report.thenCompose(this::withDigestAndMissingKeys) : report)
        .thenApply(result -> PeerCodec.write(VERSION, result::write));
  }

  private CompletableFuture<NodeReport> withDigestAndMissingKeys(NodeReport report) {
    return digests.get().thenCombine(missingMasterKeys.get(), report::with);
  }

  /** A key service may be slow or charge for each call, so the frequent reports share a check. */
  private synchronized CompletableFuture<List<String>> recentlyMissingKeys() {
    long now = store.clock().monotonicMillis();
    if (keyCheck == null || now - keyCheckMillis > KEY_CHECK_INTERVAL_MILLIS) {
      keyCheckMillis = now;
      keyCheck = missingMasterKeys.get().thenApply(keys -> missingKeys = keys);
    }
    return keyCheck
        .copy()
        .completeOnTimeout(missingKeys, TIMEOUT_MILLIS / 2, TimeUnit.MILLISECONDS);
  }

  private NodeReport localReport(boolean withChecks) {
    OwnChecks checks = withChecks ? ownChecks.get() : new OwnChecks(null, Map.of());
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
        checks.gaps,
        checks.findings,
        checks.masterKeys);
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
    return collect(broadcast.allNodes(), withDigest, out -> out.writeBoolean(withDigest));
  }

  /** Requests one node's report with a digest, for which the node also tests its key command. */
  public CompletableFuture<ClusterReport> collectFrom(String node) {
    return collect(new TreeSet<>(List.of(node)), true, out -> out.writeBoolean(true));
  }

  /** Requests reports that have the nodes' own checks, but no digests. */
  public CompletableFuture<ClusterReport> collectChecks() {
    return collect(broadcast.allNodes(), false, out -> out.write(new byte[] {0, 1}));
  }

  private CompletableFuture<ClusterReport> collect(
      SortedSet<String> nodes, boolean withDigest, PeerCodec.Writer flags) {
    return broadcast
        .send(
            nodes,
            PeerCodec.write(VERSION, flags),
            withDigest ? DIGEST_TIMEOUT_MILLIS : TIMEOUT_MILLIS)
        .thenApply(responses -> {
          SortedMap<String, NodeReport> byNode = new TreeMap<>();
          responses
              .byNode()
              .forEach((node, bytes) ->
                  byNode.put(node, PeerCodec.read(VERSION, bytes, NodeReport::read)));
          return new ClusterReport(byNode, store.status().leader(), responses.unresponsive());
        });
  }
}
