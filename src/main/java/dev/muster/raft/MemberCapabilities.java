package dev.muster.raft;

import dev.muster.raft.membership.Configuration;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.Address;

/**
 * Tracks how much data each member's heap can hold. A member that goes down keeps its last value,
 * and one from a version that announces none is not counted.
 */
final class MemberCapacities {
  private final ChannelPeers peers;
  private final byte[] announcement;
  private final Map<String, Long> byMember = new ConcurrentHashMap<>();

  MemberCapacities(ChannelPeers peers, long ownBytes) {
    this.peers = peers;
    this.announcement = ByteBuffer.allocate(Long.BYTES).putLong(ownBytes).array();
    byMember.put(peers.self(), ownBytes);
    peers.on(
        ChannelPeers.CAPACITY,
        (sender, content) -> {
          String member = Stack.raftIdOf(sender);
          if (member != null) {
            byMember.put(member, ByteBuffer.wrap(content).getLong());
          }
        });
  }

  /** Sends this node's capacity. A send can block, so call this on a thread of its own. */
  void announce(Collection<Address> members) {
    members.forEach(member -> peers.send(member, ChannelPeers.CAPACITY, announcement));
  }

  /** Returns the smallest capacity among this node and the current members. */
  long smallestBytes(Configuration configuration) {
    byMember.keySet().removeIf(name -> !configuration.contains(name) && !name.equals(peers.self()));
    return Collections.min(byMember.values());
  }
}
