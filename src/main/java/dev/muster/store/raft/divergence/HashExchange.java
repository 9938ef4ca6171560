package dev.muster.store.raft.divergence;

import dev.muster.store.raft.peer.ChannelPeers;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/** Broadcasts this node's state hash, and requests the others' hashes during a dispute. */
public final class HashExchange {
  private final DivergenceDetector detector;
  private final ChannelPeers peers;
  private final Supplier<Collection<Address>> reachable;
  private final Function<Address, @Nullable String> memberNameOf;

  public HashExchange(
      DivergenceDetector detector,
      ChannelPeers peers,
      Supplier<Collection<Address>> reachable,
      Function<Address, @Nullable String> memberNameOf) {
    this.detector = detector;
    this.peers = peers;
    this.reachable = reachable;
    this.memberNameOf = memberNameOf;
  }

  public void listen() {
    peers.register(ChannelPeers.CHECKPOINT, this::onReport);
    peers.register(ChannelPeers.CHECKPOINT_REQUEST, this::onRequest);
  }

  /** Sends the hashes. Called once a second, and may block. */
  public void exchange() {
    detector.checkTimeout(System.nanoTime());
    Collection<Address> others = reachable.get();
    DivergenceDetector.Report newest = detector.newest();
    if (newest != null) {
      peers.sendToOthers(others, ChannelPeers.CHECKPOINT, encode(newest));
    }
    OptionalLong disputed = detector.disputedPosition();
    if (disputed.isPresent()) {
      byte[] position = ByteBuffer.allocate(Long.BYTES).putLong(disputed.getAsLong()).array();
      peers.sendToOthers(others, ChannelPeers.CHECKPOINT_REQUEST, position);
    }
  }

  private void onReport(Address sender, byte[] content) {
    String member = memberNameOf.apply(sender);
    if (member != null) {
      detector.onReport(member, decode(content), System.nanoTime());
    }
  }

  private void onRequest(Address sender, byte[] content) {
    DivergenceDetector.Report own = detector.reportAt(ByteBuffer.wrap(content).getLong());
    if (own != null) {
      peers.send(sender, ChannelPeers.CHECKPOINT, encode(own));
    }
  }

  private static byte[] encode(DivergenceDetector.Report report) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(report.position())
        .putLong(report.chain())
        .array();
  }

  private static DivergenceDetector.Report decode(byte[] content) {
    ByteBuffer buffer = ByteBuffer.wrap(content);
    return new DivergenceDetector.Report(buffer.getLong(), buffer.getLong());
  }
}
