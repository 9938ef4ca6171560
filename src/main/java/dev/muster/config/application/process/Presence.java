package dev.muster.config.application.process;

import dev.muster.config.ParseExecutor;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerBroadcast;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.replicated.peer.Peers.Topic;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The clients that some node is in contact with. The leader collects them outside the log. Names
 * travel as hashes; a collision only keeps an ended process for longer. Immutable.
 */
public final class Presence {
  private static final long TIMEOUT_MILLIS = 2_000;

  /** An odd constant with mixed bits: the golden ratio. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  /** Sorted. */
  private final int[] hashes;

  /** Is chosen by the leader, so that no client can pick a name with another's hash. */
  private final long salt;

  private final boolean isComplete;

  /** Decodes the nodes' responses to a request with this salt. */
  Presence(Collection<byte[]> responses, long salt, boolean isComplete) {
    var all =
        IntBuffer.allocate(responses.stream().mapToInt(at -> at.length / Integer.BYTES).sum());
    responses.forEach(response -> all.put(ByteBuffer.wrap(response).asIntBuffer()));
    this.hashes = all.array();
    this.salt = salt;
    this.isComplete = isComplete;
    Arrays.sort(hashes);
  }

  /**
   * Starts responding to the leader.
   *
   * @param watching passes on the namespace and the name of each client that watches on this node
   */
  public static void serve(
      Peers peers, ProcessRecorder recorder, Consumer<BiConsumer<String, String>> watching) {
    peers.onRequest(
        Topic.PROCESSES,
        request ->
            ParseExecutor.run(
                true, () -> respond(ByteBuffer.wrap(request).getLong(), recorder, watching)));
  }

  /** Returns the hashes of a node's watching clients, and of the records that it has heard of. */
  static byte[] respond(
      long salt, ProcessRecorder recorder, Consumer<BiConsumer<String, String>> watching) {
    IntStream.Builder found = IntStream.builder();
    BiConsumer<String, String> add = (namespace, name) -> found.add(hash(salt, namespace, name));
    recorder.takeHeard(add);
    watching.accept(add);
    // A client is passed on once for each of its watches.
    int[] sorted = found.build().toArray();
    Arrays.sort(sorted);
    ByteBuffer response = ByteBuffer.allocate(sorted.length * Integer.BYTES);
    for (int i = 0; i < sorted.length; i++) {
      if (i == 0 || sorted[i] != sorted[i - 1]) {
        response.putInt(sorted[i]);
      }
    }
    return Arrays.copyOf(response.array(), response.position());
  }

  /** Asks all nodes. The future never fails. */
  public static CompletableFuture<Presence> collect(ReplicatedStore store, Peers peers) {
    long salt = ThreadLocalRandom.current().nextLong();
    byte[] request = ByteBuffer.allocate(Long.BYTES).putLong(salt).array();
    PeerBroadcast broadcast = new PeerBroadcast(store, peers, Topic.PROCESSES);
    return broadcast
        .send(broadcast.allNodes(), request, TIMEOUT_MILLIS)
        .thenCompose(responses ->
            ParseExecutor.run(
                true,
                () ->
                    new Presence(
                        responses.byNode().values(), salt, responses.unresponsive().isEmpty())));
  }

  /** Returns whether every node has responded. Otherwise a missing client may still be running. */
  boolean isComplete() {
    return isComplete;
  }

  /** Returns whether a client is watching something in a namespace. */
  boolean isWatching(String namespace, String client) {
    return contains(namespace, client);
  }

  /** Returns whether a client has sent a request for this record since the last collection. */
  boolean wasHeard(String namespace, ProcessRecord record) {
    return contains(namespace, record.identity().nodeName());
  }

  private boolean contains(String namespace, String name) {
    return Arrays.binarySearch(hashes, hash(salt, namespace, name)) >= 0;
  }

  /**
   * Hashes a client's name or a record's. In another namespace, it may be another team's process.
   */
  static int hash(long salt, String namespace, String name) {
    return (int) mix(mix(mix(salt, namespace), "/"), name);
  }

  private static long mix(long hash, String text) {
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * MULTIPLIER;
      hash ^= hash >>> Integer.SIZE;
    }
    return hash;
  }
}
