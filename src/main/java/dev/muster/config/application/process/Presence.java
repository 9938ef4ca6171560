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
import java.util.function.Supplier;

/**
 * The clients that some node is in contact with. The leader collects them outside the log. Names
 * travel as hashes; a collision only keeps an ended process for longer.
 *
 * @param isComplete whether every node has responded
 */
public record Presence(Set<Integer> hashes, boolean isComplete) {
  private static final long TIMEOUT_MILLIS = 2_000;

  /**
   * Starts responding to the leader.
   *
   * @param watching returns the names of the clients that are watching on this node
   */
  public static void serve(
      Peers peers, ProcessRecorder recorder, Supplier<Collection<String>> watching) {
    peers.onRequest(
        Topic.PROCESSES,
        request ->
            ParseExecutor.run(
                true,
                () -> {
                  Set<String> names = recorder.takeHeard();
                  names.addAll(watching.get());
                  ByteBuffer response = ByteBuffer.allocate(names.size() * Integer.BYTES);
                  names.forEach(name -> response.putInt(name.hashCode()));
                  return response.array();
                }));
  }

  /** Asks all nodes. The future never fails. */
  public static CompletableFuture<Presence> collect(ReplicatedStore store, Peers peers) {
    PeerBroadcast broadcast = new PeerBroadcast(store, peers, Topic.PROCESSES);
    return broadcast
        .send(broadcast.allNodes(), new byte[0], TIMEOUT_MILLIS)
        .thenCompose(responses -> ParseExecutor.run(true, () -> decode(responses)));
  }

  private static Presence decode(PeerBroadcast.Responses responses) {
    Set<Integer> hashes = new HashSet<>();
    for (byte[] response : responses.byNode().values()) {
      IntBuffer values = ByteBuffer.wrap(response).asIntBuffer();
      while (values.hasRemaining()) {
        hashes.add(values.get());
      }
    }
    return new Presence(hashes, responses.unresponsive().isEmpty());
  }

  /** Returns whether a client is watching something. */
  boolean isWatching(String client) {
    return hashes.contains(client.hashCode());
  }

  /** Returns whether a client has sent a request for this record since the last collection. */
  boolean wasHeard(ProcessRecord record) {
    return hashes.contains(record.identity().nodeName().hashCode());
  }
}
