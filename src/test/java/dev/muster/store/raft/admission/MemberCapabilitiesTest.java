package dev.muster.store.raft.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Feature;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberCapabilitiesTest {
  private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);

  private static final byte[] CAPACITY_ONLY = ByteBuffer.allocate(8).putLong(50).array();

  private final MemberCapabilities a = new MemberCapabilities("a", 100);

  @Test
  void theLatestAnnouncementOfAReachableMemberCounts() {
    assertEquals(Feature.RELEASED, a.featuresOf("b", true));
    a.onAnnouncement("b", new MemberCapabilities("b", 70).announcement());
    assertEquals(ALL, a.featuresOf("b", true));
    assertEquals(Feature.RELEASED, a.featuresOf("b", false));
    assertEquals(70, a.smallestBytes(Set.of("a", "b")));

    a.onAnnouncement("b", CAPACITY_ONLY);
    assertEquals(Set.of(), a.featuresOf("b", true));
    assertEquals(50, a.smallestBytes(Set.of("a", "b")));
    assertEquals(100, a.smallestBytes(Set.of("a")));
  }

  @Test
  void ignoresTheFeaturesOfNewerVersions() {
    a.onAnnouncement(
        "b", ByteBuffer.allocate(10).putLong(50).put((byte) 200).put((byte) 2).array());
    assertEquals(Set.of(Feature.BUDGET_RESERVE), a.featuresOf("b", true));
  }
}
