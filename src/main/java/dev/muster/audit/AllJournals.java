package dev.muster.audit;

import dev.muster.store.replicated.AllNodes;
import dev.muster.store.replicated.PeerBytes;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Searches and verifies the audit logs of all nodes. Each node reads its own files. Thread-safe and
 * non-blocking. Callbacks on the returned futures must not block.
 */
public final class AllJournals implements AutoCloseable {
  private static final int VERSION = 1;

  private static final long ANSWER_MILLIS = 5_000;

  /** Longer than a search, because a verification reads all of a node's files. */
  private static final long CHECK_MILLIS = 60_000;

  private final ReplicatedStore store;
  private final Peers peers;
  private final AllNodes nodes;
  private final Journal own;
  private final ScheduledExecutorService thread = Journal.thread("muster-audit-search");

  /** A separate thread, so that searches do not queue behind a verification. */
  private final ScheduledExecutorService checks = Journal.thread("muster-audit-check");

  public AllJournals(ReplicatedStore store, Peers peers, Journal own) {
    this.store = store;
    this.peers = peers;
    this.nodes = new AllNodes(store, peers, Peers.Topic.AUDIT);
    this.own = own;
  }

  /** Starts serving searches and verifications of this node's log. */
  public void listen() {
    peers.onQuestion(Peers.Topic.AUDIT, this::serve);
  }

  /** Starts checkpointing this node's log periodically. */
  public void start() {
    HeadKeeper keeper = new HeadKeeper(store, peers.self(), own, checks);
    var unused =
        thread.scheduleWithFixedDelay(
            keeper::keep,
            AuditLimits.REMEMBER_MILLIS,
            AuditLimits.REMEMBER_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** Serves a search or, if the request has no query, a verification. */
  private CompletableFuture<byte[]> serve(byte[] request) {
    long receivedNanos = System.nanoTime();
    Optional<Wish> query =
        PeerBytes.read(
            VERSION,
            request,
            in -> in.readBoolean() ? Optional.of(Wish.read(in)) : Optional.empty());
    if (query.isPresent()) {
      PeerBytes.Writer search = out -> own.find(query.get()).write(out);
      return CompletableFuture.supplyAsync(
          () -> respond(receivedNanos, ANSWER_MILLIS, search), thread);
    }
    return store
        .linearizable()
        .thenApplyAsync(
            state ->
                respond(
                    receivedNanos,
                    CHECK_MILLIS,
                    out -> own.check(Head.of(state, peers.self())).write(out)),
            checks);
  }

  private static byte[] respond(long receivedNanos, long timeoutMillis, PeerBytes.Writer response) {
    if (System.nanoTime() - receivedNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMillis)) {
      throw new IllegalStateException("The request timed out before it was processed.");
    }
    return PeerBytes.write(VERSION, response);
  }

  public SortedSet<String> nodes() {
    return nodes.all();
  }

  /**
   * Searches one node's log. Fails with {@link dev.muster.store.replicated.UnansweredException} if
   * the node does not respond.
   */
  public CompletableFuture<Found> of(String node, Wish wish) {
    return peers
        .ask(node, Peers.Topic.AUDIT, question(wish), Duration.ofMillis(ANSWER_MILLIS))
        .thenApply(bytes -> PeerBytes.read(VERSION, bytes, Found::read));
  }

  private static byte[] question(@Nullable Wish wish) {
    return PeerBytes.write(
        VERSION,
        out -> {
          out.writeBoolean(wish != null);
          if (wish != null) {
            wish.write(out);
          }
        });
  }

  /** The result of each node that responded, and the names of the others. */
  public record Verdicts(SortedMap<String, Verdict> byNode, SortedSet<String> silent) {}

  /** Verifies every node's log. A node that does not respond does not fail the future. */
  public CompletableFuture<Verdicts> check() {
    return nodes
        .ask(nodes.all(), question(null), CHECK_MILLIS)
        .thenApply(
            answers -> {
              SortedMap<String, Verdict> byNode = new TreeMap<>();
              answers
                  .byNode()
                  .forEach(
                      (node, bytes) ->
                          byNode.put(node, PeerBytes.read(VERSION, bytes, Verdict::read)));
              return new Verdicts(byNode, answers.silent());
            });
  }

  /**
   * A page of records from all nodes.
   *
   * @param next the position to continue from, or null at the end. The next page may be empty
   * @param silent the nodes that did not respond, whose records are missing
   */
  public record Page(List<String> lines, @Nullable Place next, SortedSet<String> silent) {}

  /**
   * Searches all nodes, newest record first. A node that does not respond does not fail the future.
   *
   * @param before the {@code next} of the previous page, or null for the first page
   */
  public CompletableFuture<Page> newest(Filter filter, @Nullable Place before, int max) {
    return nodes
        .ask(nodes.all(), question(new Wish(filter, true, before, max)), ANSWER_MILLIS)
        .thenApply(
            answers ->
                merge(
                    answers.byNode().values().stream()
                        .map(bytes -> PeerBytes.read(VERSION, bytes, Found::read))
                        .toList(),
                    max,
                    answers.silent()));
  }

  /**
   * Merges the nodes' results. The page ends at the newest position where a node stopped searching,
   * because that node may have more matches beyond it.
   */
  static Page merge(List<Found> answers, int max, SortedSet<String> silent) {
    Place floor = null;
    SortedMap<Place, String> byPlace = new TreeMap<>(Collections.reverseOrder());
    for (Found found : answers) {
      Place reached = found.reached();
      if (reached != null && (floor == null || reached.compareTo(floor) > 0)) {
        floor = reached;
      }
      for (String line : found.lines()) {
        Place place = Line.place(line);
        if (place != null) {
          byPlace.put(place, line);
        }
      }
    }
    List<String> lines = new ArrayList<>();
    Place last = null;
    for (var one : byPlace.entrySet()) {
      if (floor != null && one.getKey().compareTo(floor) < 0) {
        break;
      }
      if (lines.size() == max) {
        return new Page(lines, last, silent);
      }
      lines.add(one.getValue());
      last = one.getKey();
    }
    return new Page(lines, floor, silent);
  }

  @Override
  public void close() {
    thread.shutdownNow();
    checks.shutdownNow();
  }
}
