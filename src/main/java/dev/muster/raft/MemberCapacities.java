package dev.muster.raft;

import dev.muster.ledger.Peers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks how much data each member's heap can hold. A member that goes down keeps its last value.
 */
final class MemberCapacities {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Peers peers;
  private final Map<String, Long> byMember = new ConcurrentHashMap<>();

  MemberCapacities(Peers peers, long ownBytes) {
    this.peers = peers;
    byMember.put(peers.self(), ownBytes);
    peers.onQuestion(
        Peers.Topic.CAPACITY,
        question ->
            CompletableFuture.completedFuture(
                ByteBuffer.allocate(Long.BYTES).putLong(ownBytes).array()));
  }

  /** Asks the reachable members. Versions without this topic do not reply, and are not counted. */
  void refresh() {
    for (String member : peers.up()) {
      var unused =
          peers
              .ask(member, Peers.Topic.CAPACITY, new byte[0], TIMEOUT)
              .thenAccept(reply -> byMember.put(member, ByteBuffer.wrap(reply).getLong()));
    }
  }

  long smallestBytes() {
    return Collections.min(byMember.values());
  }
}
