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

/** Asks many nodes the same, and says which of them did not answer. */
public record AllNodes(ReplicatedStore store, Peers peers, Peers.Topic topic) {

  /**
   * What the nodes answered.
   *
   * @param silent those that did not
   */
  public record Answers(SortedMap<String, byte[]> byNode, SortedSet<String> silent) {}

  /**
   * Asks each of some nodes; the future ends well.
   *
   * @param millis how long each may take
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

  /** All that there are, whether this node is in touch with them or not. */
  public SortedSet<String> all() {
    SortedSet<String> nodes = new TreeSet<>(peers.up());
    for (ClusterStatus.Member member : store.status().members()) {
      nodes.add(member.name());
    }
    return nodes;
  }
}
