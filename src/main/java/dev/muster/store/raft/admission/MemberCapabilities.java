package dev.muster.store.raft.admission;

import dev.muster.store.core.Feature;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks what each member has announced: how much data its heap can hold, and which features it
 * supports. A member that goes down keeps its last announcement. Thread-safe.
 *
 * <p>An announcement is the capacity in eight bytes, then one byte for each feature's number.
 */
public final class MemberCapabilities {
  private record Announced(long capacityBytes, Set<Feature> features) {}

  private final String self;
  private final byte[] announcement;
  private final Map<String, Announced> byMember = new ConcurrentHashMap<>();

  public MemberCapabilities(String self, long capacityBytes) {
    this.self = self;
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + Feature.values().length);
    bytes.putLong(capacityBytes);
    Arrays.stream(Feature.values()).forEach(feature -> bytes.put((byte) feature.number()));
    this.announcement = bytes.array();
    onAnnouncement(self, announcement);
  }

  public byte[] announcement() {
    return announcement.clone();
  }

  /**
   * Records an announcement and returns its features, except those that only newer releases know.
   */
  public Set<Feature> onAnnouncement(String member, byte[] message) {
    ByteBuffer bytes = ByteBuffer.wrap(message);
    long capacityBytes = bytes.getLong();
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    while (bytes.hasRemaining()) {
      int number = Byte.toUnsignedInt(bytes.get());
      Arrays.stream(Feature.values()).filter(f -> f.number() == number).forEach(features::add);
    }
    byMember.put(member, new Announced(capacityBytes, features));
    return features;
  }

  /** Returns the smallest capacity among this node and the members that have announced one. */
  public long smallestBytes(Set<String> members) {
    byMember.keySet().removeIf(name -> !members.contains(name) && !name.equals(self));
    return byMember.values().stream().mapToLong(Announced::capacityBytes).min().orElseThrow();
  }

  /** Returns the member's features. One that is down may come back with the previous release. */
  public Set<Feature> featuresOf(String member, boolean reachable) {
    Announced announced = byMember.get(member);
    return announced != null && reachable ? announced.features : Feature.RELEASED;
  }
}
