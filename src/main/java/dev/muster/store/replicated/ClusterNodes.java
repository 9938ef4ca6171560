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
 * How all nodes do, each as it says itself. What one does not answer is missing, and said to be.
 * Methods return at once, from any thread; futures end well, on threads that must not wait.
 */
public final class ClusterNodes {
  private static final int VERSION = 1;

  /** How long a node may take. */
  private static final long ANSWER_MILLIS = 2_000;

  /** The same where it reads all of its state. */
  private static final long DIGEST_MILLIS = 30_000;

  private final ReplicatedStore store;
  private final Peers peers;
  private final AllNodes nodes;
  private final Program program;
  private final Supplier<CompletableFuture<NodeFigures.Digest>> digests;
  private final Supplier<CompletableFuture<List<String>>> missingMasterKeys;
  private final Executor executor;

  /** What runs on this node, since when. */
  public record Program(String version, long startedMillis) {}

  /**
   * @param digests of this node's state at the time of asking, or of a later one
   * @param executor looks at this node's disk, which may hang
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

  /** Answers, from now on, what other nodes ask, and this one. */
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

  // ---- asking all

  /**
   * What the nodes answered.
   *
   * @param leader the leader's name, as far as this node knows
   * @param silent those that did not answer in time
   */
  public record Found(
      SortedMap<String, NodeFigures> byNode, @Nullable String leader, SortedSet<String> silent) {
    public Found {
      byNode = Collections.unmodifiableSortedMap(byNode);
    }

    /**
     * How many positions a node has not applied of those that the leader knows to be committed.
     * Some are under way on a busy cluster. Absent if there is no leader, or it did not answer.
     */
    public @Nullable Long lag(NodeFigures node) {
      NodeFigures leading = leader == null ? null : byNode.get(leader);
      return leading == null
          ? null
          : Math.max(0, leading.commitPosition() - node.appliedPosition());
    }
  }

  /**
   * Asks all nodes.
   *
   * @param withDigest whether each shall read its whole state, which takes a while if that is large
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
