package dev.muster.store.replicated;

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
public record AllNodes(ReplicatedStore store, Peers peers, Peers.Topic topic) {

  /**
   * The collected responses.
   *
   * @param silent the nodes that failed or did not respond in time
   */
  public record Answers(SortedMap<String, byte[]> byNode, SortedSet<String> silent) {}

  /**
   * Sends the request to each node. The future never fails.
   *
   * @param millis the timeout for each node
   */
  public CompletableFuture<Answers> ask(SortedSet<String> nodes, byte[] question, long millis) {
    Map<String, CompletableFuture<byte @Nullable []>> asked = new LinkedHashMap<>();
    for (String node : nodes) {
      asked.put(
          node,
          peers
              .ask(node, topic, question, Duration.ofMillis(millis))
              .<byte @Nullable []>handle((answer, failure) -> answer));
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .thenApply(
            all -> {
              SortedMap<String, byte[]> byNode = new TreeMap<>();
              SortedSet<String> silent = new TreeSet<>();
              asked.forEach(
                  (node, future) -> {
                    byte[] answer = future.join();
                    if (answer == null) {
                      silent.add(node);
                    } else {
                      byNode.put(node, answer);
                    }
                  });
              return new Answers(byNode, silent);
            });
  }

  /** Returns the names of all known nodes, including unreachable ones. */
  public SortedSet<String> all() {
    SortedSet<String> nodes = new TreeSet<>(peers.up());
    for (ClusterStatus.Member member : store.status().members()) {
      nodes.add(member.name());
    }
    return nodes;
  }
}
