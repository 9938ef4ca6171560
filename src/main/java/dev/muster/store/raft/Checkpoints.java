package dev.muster.store.raft;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/** Broadcasts this node's state hash, and requests the others' hashes during a dispute. */
final class Checkpoints {
  private final DivergenceGuard guard;
  private final ChannelPeers peers;
  private final Supplier<Collection<Address>> inTouch;
  private final Function<Address, @Nullable String> names;

  Checkpoints(
      DivergenceGuard guard,
      ChannelPeers peers,
      Supplier<Collection<Address>> inTouch,
      Function<Address, @Nullable String> names) {
    this.guard = guard;
    this.peers = peers;
    this.inTouch = inTouch;
    this.names = names;
  }

  void listen() {
    peers.on(ChannelPeers.CHECKPOINT, this::told);
    peers.on(ChannelPeers.CHECKPOINT_ASKED, this::asked);
  }

  /** Sends the hashes. Called once a second, and may block. */
  void exchange() {
    guard.look(System.nanoTime());
    Collection<Address> others = inTouch.get();
    DivergenceGuard.Report newest = guard.newest();
    if (newest != null) {
      peers.sendToOthers(others, ChannelPeers.CHECKPOINT, encode(newest));
    }
    OptionalLong disputed = guard.disputed();
    if (disputed.isPresent()) {
      byte[] position = ByteBuffer.allocate(Long.BYTES).putLong(disputed.getAsLong()).array();
      peers.sendToOthers(others, ChannelPeers.CHECKPOINT_ASKED, position);
    }
  }

  private void told(Address sender, byte[] content) {
    String member = names.apply(sender);
    if (member != null) {
      guard.reported(member, decode(content), System.nanoTime());
    }
  }

  private void asked(Address sender, byte[] content) {
    DivergenceGuard.Report own = guard.at(ByteBuffer.wrap(content).getLong());
    if (own != null) {
      peers.send(sender, ChannelPeers.CHECKPOINT, encode(own));
    }
  }

  private static byte[] encode(DivergenceGuard.Report report) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(report.position())
        .putLong(report.chain())
        .array();
  }

  private static DivergenceGuard.Report decode(byte[] content) {
    ByteBuffer buffer = ByteBuffer.wrap(content);
    return new DivergenceGuard.Report(buffer.getLong(), buffer.getLong());
  }
}
