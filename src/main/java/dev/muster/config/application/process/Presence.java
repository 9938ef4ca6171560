package dev.muster.config.application.process;

import dev.muster.config.ParseExecutor;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerBroadcast;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.replicated.peer.Peers.Topic;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The clients that some node is in contact with. The leader collects them outside the log. Names
 * travel as hashes; a collision only keeps an ended process for longer.
 *
 * @param salt is chosen by the leader, so that no client can pick a name with another's hash
 * @param isComplete whether every node has responded
 */
public record Presence(Set<Integer> hashes, long salt, boolean isComplete) {
  private static final long TIMEOUT_MILLIS = 2_000;

  /** An odd constant with mixed bits: the golden ratio. */
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  /** A client's name or a record's. In another namespace, it may be another team's process. */
  public record Name(String namespace, String name) {
    int hash(long salt) {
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
                true,
                () -> {
                  Set<Name> names = recorder.takeHeard();
                  watching.accept((namespace, client) -> names.add(new Name(namespace, client)));
                  return encode(names, request);
                }));
  }

  static byte[] encode(Set<Name> names, byte[] request) {
    ByteBuffer response = ByteBuffer.allocate(names.size() * Integer.BYTES);
    long salt = ByteBuffer.wrap(request).getLong();
    names.forEach(name -> response.putInt(name.hash(salt)));
    return response.array();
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
                    decode(responses.byNode().values(), salt, responses.unresponsive().isEmpty())));
  }

  static Presence decode(Collection<byte[]> responses, long salt, boolean isComplete) {
    Set<Integer> hashes = new HashSet<>();
    for (byte[] response : responses) {
      IntBuffer values = ByteBuffer.wrap(response).asIntBuffer();
      while (values.hasRemaining()) {
        hashes.add(values.get());
      }
    }
    return new Presence(hashes, salt, isComplete);
  }

  /** Returns whether a client is watching something in a namespace. */
  boolean isWatching(String namespace, String client) {
    return contains(new Name(namespace, client));
  }

  /** Returns whether a client has sent a request for this record since the last collection. */
  boolean wasHeard(String namespace, ProcessRecord record) {
    return contains(new Name(namespace, record.identity().nodeName()));
  }

  private boolean contains(Name name) {
    return hashes.contains(name.hash(salt));
  }
}
