package dev.muster.cluster;

import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A cluster of server processes on this machine. Not thread-safe. */
public final class MusterCluster implements AutoCloseable {
  private static final Duration LEADER_WITHIN = Duration.ofSeconds(60);
  private static final Duration AGREED_WITHIN = Duration.ofSeconds(60);
  private static final int TERMS_MAX = 8;

  private final List<MusterProcess> nodes;
  private final MusterClient client = new MusterClient(Duration.ofSeconds(5));

  /** Wraps nodes that are already configured as a cluster. */
  MusterCluster(List<MusterProcess> nodes) {
    this.nodes = nodes;
  }

  /** Configures the nodes without starting them. A single node has no Raft port. */
  public MusterCluster(int size, Path data, Path logs) {
    this(new ArrayList<>());
    for (int i = 1; i <= size; i++) {
      nodes.add(new MusterProcess("n" + i, data.resolve("n" + i), logs));
    }
    if (size > 1) {
      String members =
          nodes.stream()
              .map(node -> node.name() + "@127.0.0.1:" + Ports.free())
              .collect(Collectors.joining(","));
      nodes.forEach(node -> node.set("muster.cluster.members", members));
    }
  }

  public MusterCluster jvm(String... options) {
    nodes.forEach(node -> node.jvm(options));
    return this;
  }

  /** Starts all stopped nodes together and waits until every node is ready. */
  public MusterCluster start() {
    nodes.stream().filter(node -> !node.isAlive()).forEach(MusterProcess::start);
    nodes.forEach(MusterProcess::awaitReady);
    return this;
  }

  public List<MusterProcess> nodes() {
    return nodes;
  }

  public List<URI> uris() {
    return nodes.stream().map(MusterProcess::uri).toList();
  }

  /** Waits until a majority of the nodes report the same leader, and returns it. */
  public MusterProcess leader() {
    List<MusterProcess> found = new ArrayList<>();
    Await.until(
        LEADER_WITHIN,
        () -> "a majority that agrees on a leader",
        () -> {
          List<String> votes = new ArrayList<>();
          for (MusterProcess node : nodes) {
            if (node.isAlive()) {
              votes.add(leaderSeenBy(node));
            }
          }
          nodes.stream()
              .filter(node -> votes.stream().filter(node.name()::equals).count() > nodes.size() / 2)
              .forEach(found::add);
          return !found.isEmpty();
        });
    return found.get(0);
  }

  /**
   * Waits for the effect of a leader's timer, such as a lease. A pause of the machine can cause an
   * election, which restarts those timers, so the limit applies to each term.
   */
  public void awaitWithinOneTerm(
      Duration limit, Supplier<String> description, Callable<Boolean> condition)
      throws IOException {
    for (int tries = 1; ; tries++) {
      long term = term();
      try {
        Await.until(limit, description, condition);
        return;
      } catch (AssertionError late) {
        if (tries == TERMS_MAX || term() == term) {
          throw late;
        }
      }
    }
  }

  private long term() throws IOException {
    return new MusterClient(LEADER_WITHIN)
        .get(leader().uri(), "/api/v1/cluster")
        .expect(200)
        .json()
        .required("term")
        .asLong();
  }

  private String leaderSeenBy(MusterProcess node) {
    try {
      return client.get(node.uri(), "/api/v1/cluster").json().path("leader").asText();
    } catch (IOException e) {
      return ""; // The node is starting or stopping.
    }
  }

  /**
   * Waits until all nodes have applied the same number of entries, and returns their distinct state
   * digests. Identical replicas yield one digest.
   */
  public Set<String> digests() {
    List<Response> responses = new ArrayList<>();
    Await.until(
        AGREED_WITHIN,
        () ->
            "all nodes have applied the same entries: "
                + responses.stream().map(Response::text).toList(),
        () -> {
          responses.clear();
          for (MusterProcess node : nodes) {
            responses.add(client.get(node.uri(), "/api/v1/cluster/digest").expect(200));
          }
          return responses.stream()
                  .map(answer -> answer.json().path("applied").asLong())
                  .distinct()
                  .count()
              == 1;
        });
    return responses.stream()
        .map(Response::json)
        .map(json ->
            "applied %s revision %s chain %s sha256 %s"
                .formatted(
                    json.path("applied").asText(),
                    json.path("revision").asText(),
                    json.path("chain").asText(),
                    json.path("sha256").asText()))
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    nodes.forEach(MusterProcess::close);
  }
}
