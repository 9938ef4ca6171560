package dev.muster.audit;

import dev.muster.store.core.State;
import dev.muster.store.replicated.AllNodes;
import dev.muster.store.replicated.PeerBytes;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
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
 * The journals of all nodes. Each looks through its own, on threads for that. Methods return at
 * once, from any thread; what depends on their futures must not wait.
 */
public final class AllJournals implements AutoCloseable {
  private static final int VERSION = 1;

  /** How long a node may take. */
  private static final long ANSWER_MILLIS = 5_000;

  /** The same where it reads all that it has. */
  private static final long CHECK_MILLIS = 60_000;

  private final ReplicatedStore store;
  private final Peers peers;
  private final AllNodes nodes;
  private final Journal own;
  private final ScheduledExecutorService thread = Journal.thread("muster-audit-search");

  /** Who looks for something does not wait for whoever checks all there is. */
  private final ScheduledExecutorService checks = Journal.thread("muster-audit-check");

  public AllJournals(ReplicatedStore store, Peers peers, Journal own) {
    this.store = store;
    this.peers = peers;
    this.nodes = new AllNodes(store, peers, Peers.Topic.AUDIT);
    this.own = own;
  }

  /** Answers, from now on, what other nodes ask, and this one. */
  public void listen() {
    peers.onQuestion(Peers.Topic.AUDIT, this::answer);
  }

  /** Has the cluster remember, from now on, where this node's journal ends. */
  public void start() {
    HeadKeeper keeper = new HeadKeeper(store, peers.self(), own, checks);
    var unused =
        thread.scheduleWithFixedDelay(
            keeper::keep,
            AuditLimits.REMEMBER_MILLIS,
            AuditLimits.REMEMBER_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  // ---- answering

  private CompletableFuture<byte[]> answer(byte[] question) {
    long askedAt = System.nanoTime();
    Optional<Wish> wish =
        PeerBytes.read(
            VERSION,
            question,
            in -> in.readBoolean() ? Optional.of(Wish.read(in)) : Optional.empty());
    return wish.isPresent()
        ? CompletableFuture.supplyAsync(
            () -> reading(askedAt, ANSWER_MILLIS, () -> find(wish.get())), thread)
        : store
            .linearizable()
            .thenApplyAsync(state -> reading(askedAt, CHECK_MILLIS, () -> check(state)), checks);
  }

  private byte[] find(Wish wish) throws IOException {
    return PeerBytes.write(VERSION, own.find(wish)::write);
  }

  private byte[] check(State state) throws IOException {
    return PeerBytes.write(VERSION, own.check(Head.of(state, peers.self()))::write);
  }

  private interface Reading {
    byte[] read() throws IOException;
  }

  private static byte[] reading(long askedAt, long millis, Reading reading) {
    if (System.nanoTime() - askedAt >= TimeUnit.MILLISECONDS.toNanos(millis)) {
      throw new IllegalStateException("The request timed out before it was processed.");
    }
    try {
      return reading.read();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  // ---- asking

  /** The names of all nodes. */
  public SortedSet<String> nodes() {
    return nodes.all();
  }

  /**
   * What one node has; {@link dev.muster.store.replicated.UnansweredException} if it does not
   * answer.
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

  /**
   * What the nodes found.
   *
   * @param silent those that did not answer
   */
  public record Verdicts(SortedMap<String, Verdict> byNode, SortedSet<String> silent) {}

  /** Has each node check its journal; the future ends well. */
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
   * Some records of all nodes.
   *
   * @param next where those after them begin; null if there are none. There may be none even so
   * @param silent nodes that did not answer: what they have is missing
   */
  public record Page(List<String> lines, @Nullable Place next, SortedSet<String> silent) {}

  /**
   * Records of all nodes, the newest first; the future ends well.
   *
   * @param before the {@code next} of the page before; null for the newest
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

  /** What is older than a node has looked waits for the next page: that node may have some too. */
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
