package org.jgroups.protocols.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.raft.util.Utils;

/** The links between the hosts of a {@link RaftSimulation}, each direction with its own faults. */
final class SimulatedNetwork {
  private final Random random;
  private final Map<List<String>, Link> links = new LinkedHashMap<>();

  /** The share of messages that are lost. Ten times as many overtake the one before them. */
  int lossPercent = 2;

  static final class Link {
    boolean cut;
    long delayMillis;
    long bitsPerSecond = 10_000_000_000L;
    long sentBytes;
    private long busyUntilNanos;
    private final List<Packet> packets = new ArrayList<>();
  }

  private record Packet(Message message, long firstByteNanos, long lastByteNanos) {}

  SimulatedNetwork(Random random) {
    this.random = random;
  }

  Link link(String from, String to) {
    return links.computeIfAbsent(List.of(from, to), ends -> new Link());
  }

  Collection<Link> links() {
    return links.values();
  }

  void send(Message message, long now) {
    Link link = link(Utils.extractRaftId(message.src()), Utils.extractRaftId(message.dest()));
    long start = Math.max(now, link.busyUntilNanos);
    long delay = MILLISECONDS.toNanos(link.delayMillis);
    link.sentBytes += message.getLength();
    link.busyUntilNanos = start + SECONDS.toNanos(8L * message.getLength()) / link.bitsPerSecond;
    if (random.nextInt(100) >= lossPercent) {
      int overtaken = !link.packets.isEmpty() && random.nextInt(10) < lossPercent ? 1 : 0;
      link.packets.add(
          link.packets.size() - overtaken,
          new Packet(message, start + delay, link.busyUntilNanos + delay));
    }
  }

  /**
   * Delivers what has arrived, and reports slow messages as {@link GuardedFrag} does.
   *
   * @param receivers returns the process that a message reaches, if any
   */
  void deliver(long now, Function<Message, Optional<RaftHarness>> receivers) {
    for (Link link : links.values()) {
      while (!link.packets.isEmpty()) {
        Packet packet = link.packets.get(0);
        boolean isOnItsWay = packet.lastByteNanos > now;
        if (isOnItsWay && now - packet.firstByteNanos <= GuardedLeader.HEARTBEAT_NANOS) {
          break;
        }
        Address from = packet.message.src();
        Optional<RaftHarness> receiver = receivers.apply(packet.message).filter(node -> !link.cut);
        if (isOnItsWay) {
          receiver.ifPresent(node -> node.guarded().onSlowMessage(from));
          break;
        }
        link.packets.remove(0);
        receiver.ifPresent(node -> node.receive(from, packet.message));
      }
    }
  }

  void dropAll() {
    links.values().forEach(link -> link.packets.clear());
  }
}
