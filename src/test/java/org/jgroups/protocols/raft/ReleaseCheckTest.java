package org.jgroups.protocols.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Feature;
import dev.muster.store.raft.admission.ReleaseCheck;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member a runs this release. The others admit every process, as earlier releases do. */
class ReleaseCheckTest extends ScriptedCluster {
  private static final Set<Feature> OLDER =
      EnumSet.range(Feature.BASELINE, Feature.ROLLING_RESTARTS);

  private final ReleaseCheck releases = new ReleaseCheck();
  private Node a;
  private Node b;
  private Node c;

  @BeforeEach
  void upgradeOneMember() throws Exception {
    a = new Node("a", THREE);
    b = new Node("b", THREE);
    c = new Node("c", THREE);
    awaitVoters(a, b, c);
    commit("before", a, b, c);
    a = a.restart();
    b = b.restart();
    a.harness.guarded().peerFilter(releases);
  }

  @Test
  void aProcessVotesOnlyOnceItHasAnnouncedThePreviousReleasesFeatures() {
    long term = a.status().term();
    run(10_000, a, b);
    assertTrue(a.status().reachable().containsKey("b"), "or it would never announce them");
    assertEquals(List.of(term, term), List.of(a.status().term(), b.status().term()));
    assertFalse(a.status().leader() || b.status().leader());

    releases.onAnnouncement(b.harness.getAddress(), Feature.RELEASED);
    commit("after", a, b);
  }

  @Test
  void aLeaderSendsNothingToAProcessOfAnUnknownRelease() {
    b.harness.guarded().peerFilter(releases);
    releases.onAnnouncement(a.harness.getAddress(), Feature.RELEASED);
    releases.onAnnouncement(b.harness.getAddress(), Feature.RELEASED);
    long term = c.status().term();
    run(10_000, a, b, c);
    commit("among the newer ones", a, b);
    run(3_000, a, b, c);
    assertEquals(term, c.status().term());
    assertFalse(c.harness.machine.texts().contains("among the newer ones"));

    releases.onAnnouncement(c.harness.getAddress(), Feature.RELEASED);
    run(3_000, a, b, c);
    assertTrue(c.harness.machine.texts().contains("among the newer ones"));
  }

  @Test
  void olderMembersGoOnAsIfThisOneWereDown() {
    run(500, a, b, c);
    releases.onAnnouncement(b.harness.getAddress(), OLDER);
    releases.onAnnouncement(c.harness.getAddress(), OLDER);
    run(10_000, a, b, c);
    assertEquals(Set.of("a"), a.status().reachable().keySet());
    assertEquals(Set.of("b", "c"), b.status().reachable().keySet());

    commit("among the older ones", b, c);
    run(3_000, a, b, c);
    assertFalse(a.harness.machine.texts().contains("among the older ones"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3})
  void aPingWithoutAnIdentityIsRefused(int lines) {
    List<String> parts = List.of(THREE.encode(), THREE.encode(), "").subList(0, lines);
    Message ping =
        lines == 0
            ? new EmptyMessage()
            : new BytesMessage(null, String.join("\n", parts).getBytes(UTF_8));
    a.harness.receive(
        b.harness.getAddress(),
        ping.putHeader(RAFT.RAFT_ID, new RaftSignal(RaftSignal.SignalType.PING, 1)));
    assertTrue(releases.isRefused(b.harness.getAddress()));
    assertFalse(releases.isRefused(c.harness.getAddress()));
  }
}
