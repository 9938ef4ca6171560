package dev.muster.store.replicated.peer;

import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.ReplicatedStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends one request to several nodes, and reports those that did not respond. */
public record PeerBroadcast(ReplicatedStore store, Peers peers, Peers.Topic topic) {

  /**
   * The collected responses.
   *
   * @param unresponsive the nodes that failed or did not respond in time
   */
  public record Responses(SortedMap<String, byte[]> byNode, SortedSet<String> unresponsive) {}

  /**
   * Sends the request to each node. The future never fails.
   *
   * @param timeoutMillis the timeout for each node
   */
  public CompletableFuture<Responses> send(
      SortedSet<String> nodes, byte[] request, long timeoutMillis) {
    Map<String, CompletableFuture<byte @Nullable []>> pending = new LinkedHashMap<>();
    for (String node : nodes) {
      pending.put(
          node,
          peers
              .request(node, topic, request, Duration.ofMillis(timeoutMillis))
              .<byte @Nullable []>handle((response, failure) -> response));
    }
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture[]::new))
        .thenApply(all -> {
          SortedMap<String, byte[]> byNode = new TreeMap<>();
          SortedSet<String> unresponsive = new TreeSet<>();
          pending.forEach((node, future) -> {
            byte[] response = future.join();
            if (response == null) {
              unresponsive.add(node);
            } else {
              byNode.put(node, response);
            }
          });
          return new Responses(byNode, unresponsive);
        });
  }

  /** Returns the names of all known nodes, including unreachable ones. */
  public SortedSet<String> allNodes() {
    SortedSet<String> nodes = new TreeSet<>(peers.reachable());
    for (ClusterStatus.Member member : store.status().members()) {
      nodes.add(member.name());
    }
    return nodes;
  }
}
