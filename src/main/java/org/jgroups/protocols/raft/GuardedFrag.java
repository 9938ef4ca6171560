package org.jgroups.protocols.raft;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.annotations.MBean;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FRAG2;
import org.jgroups.protocols.FragHeader;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles large messages, and tells Raft about those that arrive slowly. Such a message holds
 * up its sender's pings and heartbeats, so the sender would otherwise seem to have failed.
 */
@NullMarked
@MBean(description = "Fragmentation that reports the progress of slow messages")
public final class GuardedFrag extends FRAG2 {
  /** When the first fragment of each sender's incomplete message arrived. */
  private final Map<Address, Long> startNanos = new ConcurrentHashMap<>();

  public GuardedFrag() {
    setId(ClassConfigurator.getProtocolId(FRAG2.class)); // JGroups assigns ids by exact class.
  }

  @Override
  protected @Nullable Message unfragment(Message fragment, FragHeader header) {
    Address from = fragment.src();
    long now = System.nanoTime();
    if (now - startNanos.computeIfAbsent(from, sender -> now) > GuardedLeader.HEARTBEAT_NANOS) {
      stack.<GuardedRaft>findProtocol(GuardedRaft.class).onSlowMessage(from);
    }
    Message whole = super.unfragment(fragment, header);
    if (whole != null) {
      startNanos.remove(from);
    }
    return whole;
  }
}
