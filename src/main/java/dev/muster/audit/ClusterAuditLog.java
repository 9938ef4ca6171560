package dev.muster.audit;

import dev.muster.concurrent.Scheduler;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerBroadcast;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Searches and verifies the audit logs of all nodes. Each node reads its own files. Thread-safe and
 * non-blocking. Callbacks on the returned futures must not block.
 */
public final class ClusterAuditLog implements AutoCloseable {
  private static final int VERSION = 2;

  private static final long SEARCH_TIMEOUT_MILLIS = 5_000;

  /** Longer than a search, because a verification reads all of a node's files. */
  private static final long VERIFY_TIMEOUT_MILLIS = 60_000;

  private final ReplicatedStore store;
  private final Peers peers;
  private final PeerBroadcast nodes;
  private final AuditLog localLog;
  private final Scheduler searchThread = new Scheduler("muster-audit-search");

  /** A separate thread, so that searches do not queue behind a verification. */
  private final Scheduler verifyThread = new Scheduler("muster-audit-check");

  public ClusterAuditLog(ReplicatedStore store, Peers peers, AuditLog localLog) {
    this.store = store;
    this.peers = peers;
    this.nodes = new PeerBroadcast(store, peers, Peers.Topic.AUDIT);
    this.localLog = localLog;
  }

  /** Starts serving searches and verifications of this node's log. */
  public void listen() {
    peers.onRequest(Peers.Topic.AUDIT, this::serve);
  }

  /** Starts checkpointing this node's log periodically. */
  public void start() {
    AuditCheckpointer checkpointer =
        new AuditCheckpointer(store, peers.self(), localLog, verifyThread);
    searchThread.repeat(
        Duration.ofMillis(AuditLimits.CHECKPOINT_INTERVAL_MILLIS), checkpointer::checkpoint);
  }

  /** Serves a search or, if the request has no query, a verification. */
  private CompletableFuture<byte[]> serve(byte[] request) {
    long receivedNanos = System.nanoTime();
    Optional<AuditQuery> query =
        PeerCodec.read(
            VERSION,
            request,
            in -> in.readBoolean() ? Optional.of(AuditQuery.read(in)) : Optional.empty());
    if (query.isPresent()) {
      PeerCodec.Writer search = out -> localLog.search(query.get()).write(out);
      return CompletableFuture.supplyAsync(
          () -> respond(receivedNanos, SEARCH_TIMEOUT_MILLIS, search), searchThread);
    }
    return localLog
        .gapRecorded()
        .thenCompose(recorded -> store.linearizable())
        .thenApplyAsync(
            state ->
                respond(
                    receivedNanos,
                    VERIFY_TIMEOUT_MILLIS,
                    out ->
                        localLog.verify(ChainHead.readCheckpoint(state, peers.self())).write(out)),
            verifyThread);
  }

  private static byte[] respond(long receivedNanos, long timeoutMillis, PeerCodec.Writer response) {
    if (System.nanoTime() - receivedNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
      throw new IllegalStateException("The request timed out before it was processed.");
    }
    return PeerCodec.write(VERSION, response);
  }

  public SortedSet<String> nodes() {
    return nodes.allNodes();
  }

  /**
   * Searches one node's log. Fails with {@link
   * dev.muster.store.replicated.peer.PeerRequestException} if the node does not respond.
   */
  public CompletableFuture<AuditSearchResult> searchNode(String node, AuditQuery query) {
    return peers
        .request(
            node, Peers.Topic.AUDIT, encodeRequest(query), Duration.ofMillis(SEARCH_TIMEOUT_MILLIS))
        .thenApply(bytes -> PeerCodec.read(VERSION, bytes, AuditSearchResult::read));
  }

  private static byte[] encodeRequest(@Nullable AuditQuery query) {
    return PeerCodec.write(
        VERSION,
        out -> {
          out.writeBoolean(query != null);
          if (query != null) {
            query.write(out);
          }
        });
  }

  /** The result of each node that responded, and the names of the others. */
  public record Verifications(
      SortedMap<String, ChainVerification> byNode, SortedSet<String> silent) {}

  /** Verifies every node's log. A node that does not respond does not fail the future. */
  public CompletableFuture<Verifications> verify() {
    return nodes
        .send(nodes.allNodes(), encodeRequest(null), VERIFY_TIMEOUT_MILLIS)
        .thenApply(responses -> {
          SortedMap<String, ChainVerification> byNode = new TreeMap<>();
          responses
              .byNode()
              .forEach((node, bytes) ->
                  byNode.put(node, PeerCodec.read(VERSION, bytes, ChainVerification::read)));
          return new Verifications(byNode, responses.unresponsive());
        });
  }

  /**
   * A page of records from all nodes.
   *
   * @param next the position to continue from, or null at the end. The next page may be empty
   * @param silent the nodes that did not respond, whose records are missing
   */
  public record MergedPage(
      List<String> lines, @Nullable AuditPosition next, SortedSet<String> silent) {}

  /**
   * Searches all nodes, newest record first. A node that does not respond does not fail the future.
   *
   * @param before the {@code next} of the previous page, or null for the first page
   */
  public CompletableFuture<MergedPage> search(
      AuditFilter filter, @Nullable AuditPosition before, int limit) {
    return nodes
        .send(
            nodes.allNodes(),
            encodeRequest(new AuditQuery(filter, true, before, limit)),
            SEARCH_TIMEOUT_MILLIS)
        .thenApply(responses ->
            merge(
                responses.byNode().values().stream()
                    .map(bytes -> PeerCodec.read(VERSION, bytes, AuditSearchResult::read))
                    .toList(),
                limit,
                responses.unresponsive()));
  }

  /**
   * Merges the nodes' results. The page ends at the newest position where a node stopped searching,
   * because that node may have more matches beyond it.
   */
  static MergedPage merge(List<AuditSearchResult> responses, int limit, SortedSet<String> silent) {
    AuditPosition oldestComplete = null;
    SortedMap<AuditPosition, String> byPosition = new TreeMap<>(Collections.reverseOrder());
    for (AuditSearchResult result : responses) {
      AuditPosition resumeAfter = result.resumeAfter();
      if (resumeAfter != null
          && (oldestComplete == null || resumeAfter.compareTo(oldestComplete) > 0)) {
        oldestComplete = resumeAfter;
      }
      for (String line : result.lines()) {
        AuditPosition position = AuditLine.parsePosition(line);
        if (position != null) {
          byPosition.put(position, line);
        }
      }
    }
    List<String> lines = new ArrayList<>();
    AuditPosition last = null;
    for (var entry : byPosition.entrySet()) {
      if (oldestComplete != null && entry.getKey().compareTo(oldestComplete) < 0) {
        break;
      }
      if (lines.size() == limit) {
        return new MergedPage(lines, last, silent);
      }
      lines.add(entry.getValue());
      last = entry.getKey();
    }
    return new MergedPage(lines, oldestComplete, silent);
  }

  @Override
  public void close() {
    searchThread.shutdownNow();
    verifyThread.shutdownNow();
  }
}
