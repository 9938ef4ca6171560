package dev.muster.discovery.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Node;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Protection must tell crashed instances from lost heartbeats. */
class CrashOrOutageTest extends LeaseFixture {
  private void registerIn(String service, long id, String fields) {
    register(
        InstanceKey.servicePath("default", service).child("i" + id), id, "lease", "own", fields);
  }

  private long serving(String service) {
    Node node = store.local().tree().find(InstanceKey.servicePath("default", service));
    return InstanceKey.instances(node).values().stream()
        .filter(each -> Nodes.getsTraffic(each))
        .count();
  }

  private void silence(long from, long to) {
    electLeader();
    advance(10_000);
    stopHeartbeats(from, to);
    advance(TTL + 3_000);
  }

  @Test
  void standbysDoNotHideTheSilenceOfAllServingInstances() {
    register(1, 4, "");
    LongStream.rangeClosed(5, 8).forEach(id -> registerIn(SERVICE, id, ",\"weight\":0"));
    silence(1, 4);
    assertEquals(4, protectedCount());
    assertEquals(4, servingCount());
  }

  @Test
  void silentStandbysDoNotProtectACrashedInstance() {
    register(1, 4, "");
    LongStream.rangeClosed(5, 9).forEach(id -> registerIn(SERVICE, id, ",\"weight\":0"));
    silence(4, 9);
    assertNull(protectionNode());
    assertEquals(3, servingCount());
  }

  @Test
  void twoCrashesOfThreeLeaveWithTheirLeases() {
    register(1, 3, "");
    silence(1, 2);
    assertEquals(1, servingCount());
    assertNull(protectionNode());
    advance(TTL);
    assertEquals(1, instances().count());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.6", "0.5, \"explicitThreshold\": true"})
  void anOperatorsThresholdAppliesToTwoInstances(String threshold) {
    register(1, 3, "");
    putSettings(PATH, "{\"protectionThreshold\":" + threshold + "}");
    silence(1, 2);
    assertEquals(2, protectedCount());
  }

  @Test
  void anOutageEmptiesNoServiceAtAnyMoment() {
    electLeader();
    register(1, 3, "");
    registerIn("one", 4, "");
    registerIn("two", 5, "");
    registerIn("two", 6, "");
    for (int outage = 0; outage < 2; outage++) {
      advance(3 * TTL);
      assertEquals(0, monitor.protectedServices());
      stopHeartbeats(4, 5); // Their last heartbeats are the oldest.
      advance(5_000);
      stopHeartbeats(1, 6);
      for (long millis = 0; millis < 8 * TTL; millis += STEP) {
        if (millis == 4 * TTL) {
          electLeader();
        }
        advance(STEP);
        assertTrue(servingCount() > 0 && serving("one") > 0 && serving("two") > 0, "at " + millis);
      }
      assertEquals(6, servingCount() + serving("one") + serving("two"));
      heartbeatingSessions.addAll(List.of(1L, 2L, 3L, 4L, 5L, 6L));
    }
  }

  @Test
  void aLeaderThatNeverGetsAHeartbeatSeesTheOutage() {
    register(1, 2, "");
    registerIn("one", 3, "");
    stopHeartbeats(1, 3);
    electLeader();
    advance(4 * TTL);
    assertEquals(3, servingCount() + serving("one"));
  }

  @Test
  void crashesOfSmallServicesAreNoOutageWhileOthersSendHeartbeats() {
    register(1, 2, "");
    registerIn("one", 3, "");
    registerIn("well", 4, "");
    silence(1, 3);
    assertEquals(0, servingCount() + serving("one"));
  }

  @Test
  void twoCrashesAreNoOutageEvenIfNothingElseRuns() {
    register(1, 1, "");
    registerIn("one", 2, "");
    silence(1, 2);
    assertEquals(0, servingCount() + serving("one"));
  }

  @Test
  void instancesThatNeverSentAHeartbeatAreNoOutage() {
    electLeader();
    register(1, 2, "");
    registerIn("one", 3, "");
    stopHeartbeats(1, 3);
    advance(TTL + 3_000);
    assertEquals(0, servingCount() + serving("one"));
  }

  @Test
  void eachReplacementReleasesOneKeptInstance() {
    register(1, 4, "");
    silence(1, 4);
    register(5, 5, "");
    advance(2_000);
    assertEquals(3, protectedCount());
    advance(2 * TTL);
    electLeader();
    advance(4 * TTL);
    assertEquals(3, protectedCount(), "a replacement counts once");

    register(6, 8, "");
    advance(3_000);
    assertEquals(0, protectedCount());
    assertEquals(4, servingCount());
    assertNull(protectionNode());
    advance(2 * TTL);
    assertEquals(4, instances().count());
  }

  @Test
  void survivorsAndRestartedOrDrainedInstancesReplaceNoOther() {
    register(1, 8, "");
    silence(1, 7);
    restart(1);
    register(9, "draining", "1", "");
    advance(4 * TTL);
    assertEquals(6, protectedCount());
  }

  @Test
  void replacementsInAnotherZoneReleaseOnlyTheirService() {
    for (long id = 1; id <= 12; id++) {
      registerIn("s" + id % 6, id, ",\"zone\":\"" + (id <= 6 ? "east" : "west") + "\"");
    }
    silence(1, 6);
    registerIn("s1", 13, ",\"zone\":\"west\"");
    advance(2_000);
    assertEquals(1, monitor.protectedZones());
    assertEquals(2, serving("s1"));
    assertEquals(2, serving("s2"));
  }
}
