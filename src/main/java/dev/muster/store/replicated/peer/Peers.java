package dev.muster.store.replicated.peer;

import java.time.Duration;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Communication between nodes outside the Raft log. A request always ends in a response or a
 * failure.
 */
public interface Peers {
  int REQUEST_BYTES_MAX = 64 << 10;

  int RESPONSE_BYTES_MAX = 1 << 20;

  /** The limit on this node's outgoing requests in flight, and separately on its incoming ones. */
  int REQUESTS_IN_FLIGHT_MAX = 2_048;

  Duration REQUEST_TIMEOUT_MAX = Duration.ofSeconds(70);

  /**
   * The subject of a request. The numbers range from 16 to 127, and are permanent because nodes of
   * different versions communicate.
   */
  enum Topic {
    /** The ids of renewed sessions. */
    HEARTBEATS(16),

    /** The subscribers of a service, and which of them have not acknowledged a revision. */
    SUBSCRIBERS(17),

    /** Asks another node to confirm a failed health check. */
    CHECKS(18),

    /** The clients that watch configuration items. */
    LISTENERS(19),

    /** A node's status report. */
    NODES(20),

    /** Queries of a node's audit log. */
    AUDIT(21),

    /** How long ago each bridge was last level with the region that it follows. */
    REGION_LAG(24),

    /** The configuration clients that a node is in contact with. */
    PROCESSES(25),

    /** Membership requests for the leader. */
    MEMBERSHIP(28),

    /** Confirms the leader and its revision for a read without a log entry. */
    READ_INDEX(29),

    /** The request counts that a node has received from processes. */
    TRAFFIC(30),
    /** The heartbeats of processes whose id another process has taken over. */
    DISPLACED(31);

    private final int number;

    Topic(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  String self();

  /** Returns the names of the reachable nodes, including this one. */
  SortedSet<String> reachable();

  /**
   * Sends a request to a node, which may be this one, without blocking. The future completes within
   * the timeout, with the response or a {@link PeerRequestException}. Its callbacks must not block.
   */
  CompletableFuture<byte[]> request(String node, Topic topic, byte[] request, Duration timeout);

  /**
   * Sets the handler for a topic's requests. It must not block. The sender waits for the returned
   * future for at most {@link #REQUEST_TIMEOUT_MAX}.
   */
  void onRequest(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler);
}
