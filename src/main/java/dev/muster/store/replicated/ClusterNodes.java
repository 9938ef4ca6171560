package dev.muster.store.replicated;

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

  private static final long ANSWER_MILLIS = 2_000;

  /** A digest takes longer, because the node reads its whole state. */
  private static final long DIGEST_MILLIS = 30_000;

  private final ReplicatedStore store;
  private final Peers peers;
  private final AllNodes nodes;
  private final Program program;
  private final Supplier<CompletableFuture<NodeFigures.Digest>> digests;
  private final Supplier<CompletableFuture<List<String>>> missingMasterKeys;
  private final Executor executor;

  public record Program(String version, long startedMillis) {}

  /**
   * Creates the collector.
   *
   * @param digests supplies the digest of this node's current state, or of a later one
   * @param executor runs the disk usage query, which may block
   */
  public ClusterNodes(
      ReplicatedStore store,
      Peers peers,
      Program program,
      Supplier<CompletableFuture<NodeFigures.Digest>> digests,
      Supplier<CompletableFuture<List<String>>> missingMasterKeys,
      Executor executor) {
    this.store = store;
    this.peers = peers;
    this.nodes = new AllNodes(store, peers, Peers.Topic.NODES);
    this.program = program;
    this.digests = digests;
    this.missingMasterKeys = missingMasterKeys;
    this.executor = executor;
  }

  /** Starts responding to status requests, including this node's own. */
  public void listen() {
    peers.onQuestion(Peers.Topic.NODES, this::answer);
  }

  private CompletableFuture<byte[]> answer(byte[] question) {
    boolean withDigest = PeerBytes.read(VERSION, question, in -> in.readBoolean());
    CompletableFuture<NodeFigures> own = CompletableFuture.supplyAsync(this::own, executor);
    return (withDigest ? own.thenCompose(this::withChecks) : own)
        .thenApply(figures -> PeerBytes.write(VERSION, figures::write));
  }

  private CompletableFuture<NodeFigures> withChecks(NodeFigures own) {
    return digests.get().thenCombine(missingMasterKeys.get(), own::with);
  }

  private NodeFigures own() {
    ClusterStatus status = store.status();
    return new NodeFigures(
        program.version,
        program.startedMillis,
        status.ready(),
        status.commitPosition(),
        status.appliedPosition(),
        status.logBytes(),
        status.snapshotBytes(),
        store.disk(),
        null,
        List.of());
  }

  /**
   * The collected reports.
   *
   * @param leader the leader's name, or null if this node knows none
   * @param silent the nodes that did not respond in time
   */
  public record Found(
      SortedMap<String, NodeFigures> byNode, @Nullable String leader, SortedSet<String> silent) {
    public Found {
      byNode = Collections.unmodifiableSortedMap(byNode);
    }

    /**
     * Returns how many committed entries the node has not applied, which is often above zero on a
     * busy cluster. Returns null if there is no leader or it did not respond.
     */
    public @Nullable Long lag(NodeFigures node) {
      NodeFigures leading = leader == null ? null : byNode.get(leader);
      return leading == null
          ? null
          : Math.max(0, leading.commitPosition() - node.appliedPosition());
    }
  }

  /**
   * Requests a report from every node.
   *
   * @param withDigest whether each node also hashes its whole state, which can be slow
   */
  public CompletableFuture<Found> ask(boolean withDigest) {
    return nodes
        .ask(
            nodes.all(),
            PeerBytes.write(VERSION, out -> out.writeBoolean(withDigest)),
            withDigest ? DIGEST_MILLIS : ANSWER_MILLIS)
        .thenApply(
            answers -> {
              SortedMap<String, NodeFigures> byNode = new TreeMap<>();
              answers
                  .byNode()
                  .forEach(
                      (node, bytes) ->
                          byNode.put(node, PeerBytes.read(VERSION, bytes, NodeFigures::read)));
              return new Found(byNode, store.status().leader(), answers.silent());
            });
  }
}
