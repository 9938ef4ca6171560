package dev.muster.discovery.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.catalog.Nodes;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.service.problem.ProblemScans;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The mass-failure protection of zones. Sessions 1 to 5 (cart) and 11 to 15 (pay) are in the east
 * zone, and those above 100 are in the west zone.
 */
class ZoneProtectionTest extends LeaseFixture {
  private static final Path CART = InstanceKey.servicePath("default", "cart");
  private static final Path PAY = InstanceKey.servicePath("default", "pay");
  private static final Path EAST = Zones.PROTECTED.child("east");

  /**
   * Registers more instances in the west, so that an east failure does not protect either service.
   */
  private void registerBoth() {
    register(CART, 1, 5, "east");
    register(PAY, 11, 15, "east");
    register(CART, 101, 106, "west");
    register(PAY, 111, 116, "west");
  }

  private void register(Path service, long from, long to, String zone) {
    for (long id = from; id <= to; id++) {
      register(service.child("i" + id), id, "lease", "own", zoneAndTags(zone));
    }
  }

  private static String zoneAndTags(String zone) {
    return ",\"weight\":1,\"zone\":\""
        + zone
        + "\",\"tags\":[],\"metadata\":{},\"graceSeconds\":20";
  }

  private Stream<Node> instancesOf(Path service) {
    Node node = store.local().tree().find(service);
    return node == null ? Stream.of() : InstanceKey.instances(node).values().stream();
  }

  private long servingCount(Path service) {
    return instancesOf(service).filter(n -> Nodes.getsTraffic(n)).count();
  }

  private long protectedCount(InstanceStatus.ProtectionScope scope) {
    return Stream.of(CART, PAY)
        .flatMap(this::instancesOf)
        .filter(node -> InstanceStatus.of(node).protectedBy() == scope)
        .count();
  }

  private Node nodeAt(Path domain) {
    return store.local().tree().find(domain);
  }

  @Test
  void keepsExpiredZoneInTraffic() {
    registerBoth();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(TTL + 3_000);
    assertEquals(11, servingCount(CART));
    assertEquals(11, servingCount(PAY));
    assertEquals(10, protectedCount(InstanceStatus.ProtectionScope.ZONE));
    assertEquals(1, monitor.protectedZones());
    assertEquals(0, monitor.protectedServices());
    Protection protection = Protection.decode(nodeAt(EAST).data());
    assertEquals(10, protection.lost());
    assertEquals(10, protection.of());
    advance(10 * TTL);
    assertEquals(11, servingCount(CART));
  }

  @Test
  void marksInstancesInSameRevisionAsProtection() {
    registerBoth();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(TTL + 3_000);
    long revision = nodeAt(EAST).stat().createdRevision();
    assertEquals(
        10,
        Stream.of(CART, PAY)
            .flatMap(this::instancesOf)
            .filter(node -> node.stat().modifiedRevision() == revision)
            .count());
  }

  @Test
  void doesNotProtectAtExactThreshold() {
    registerBoth();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 4);
    stopHeartbeats(11, 14);
    advance(4 * TTL);
    assertNull(nodeAt(EAST));
    assertEquals(7, servingCount(CART));
    assertEquals(7, servingCount(PAY));
  }

  @Test
  void doesNotProtectZoneForOneService() {
    register(CART, 1, 10, "east");
    register(CART, 101, 120, "west");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 10);
    advance(4 * TTL);
    assertNull(nodeAt(EAST));
    assertEquals(20, servingCount(CART));
  }

  @Test
  void doesNotProtectSmallZone() {
    register(CART, 1, 2, "east");
    register(PAY, 11, 12, "east");
    register(CART, 101, 106, "west");
    register(PAY, 111, 116, "west");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 12);
    advance(4 * TTL);
    assertNull(nodeAt(EAST));
    assertEquals(6, servingCount(CART));
  }

  @Test
  void ignoresServicesWithProtectionDisabled() {
    Path batch = InstanceKey.servicePath("default", "batch");
    registerBoth();
    register(batch, 21, 40, "east");
    putSettings(batch, "{\"protectionThreshold\":1}");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(TTL + 3_000);
    assertEquals(
        10,
        protectedCount(InstanceStatus.ProtectionScope.ZONE),
        "the batch instances are not counted");
    stopHeartbeats(21, 40);
    advance(4 * TTL);
    assertEquals(0, instancesOf(batch).count());
    assertEquals(11, servingCount(CART));
  }

  @Test
  void graceStartsAfterMaximumDuration() {
    registerBoth();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(3 * TTL);
    advance(DiscoveryLimits.ZONE_PROTECTION_MILLIS - 2 * TTL + 3_000);
    assertNull(nodeAt(EAST));
    assertEquals(11, instancesOf(CART).count());
    assertEquals(6, servingCount(CART));
    advance(30_000);
    assertEquals(6, instancesOf(CART).count());
    assertNull(nodeAt(EAST), "the protection does not restart");
  }

  @Test
  void operatorCanEndProtection() {
    registerBoth();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(3 * TTL);
    commit(new Command.Transact(List.of(), List.of(new Change.Delete(EAST))));
    advance(3_000);
    assertEquals(0, protectedCount(InstanceStatus.ProtectionScope.ZONE));
    assertEquals(6, servingCount(PAY));
    assertEquals(0, monitor.protectedZones());
  }

  @Test
  void recoveringInstancesStayInTraffic() {
    registerBoth();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(5 * TTL);
    for (long id : List.of(1L, 2L, 3L, 4L, 5L, 11L, 12L, 13L, 14L, 15L)) {
      heartbeatingSessions.add(id);
      advance(1_000);
      assertEquals(22, servingCount(CART) + servingCount(PAY), "after " + id);
    }
    advance(2 * TTL);
    assertEquals(22, servingCount(CART) + servingCount(PAY));
    assertEquals(0, protectedCount(InstanceStatus.ProtectionScope.ZONE));
    assertNull(nodeAt(EAST));
  }

  @Test
  void newLeaderResumesProtection() {
    registerBoth();
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(2 * TTL);
    electLeader();
    advance(10 * TTL);
    assertEquals(10, protectedCount(InstanceStatus.ProtectionScope.ZONE));
    assertEquals(22, servingCount(CART) + servingCount(PAY));
    assertNotNull(nodeAt(EAST));
    for (long id = 1; id <= 15; id++) {
      heartbeatingSessions.add(id);
    }
    advance(TTL + 10_000);
    assertNull(nodeAt(EAST));
    assertEquals(0, protectedCount(InstanceStatus.ProtectionScope.ZONE));
  }

  @Test
  void zoneProtectionTakesOverFromEndedServiceProtection() {
    register(CART, 1, 5, "east");
    register(PAY, 11, 15, "east");
    register(CART, 101, 102, "west");
    register(PAY, 111, 116, "west");
    electLeader();
    advance(10_000);
    stopHeartbeats(1, 15);
    advance(3 * TTL);
    assertEquals(5, protectedCount(InstanceStatus.ProtectionScope.SERVICE));
    assertEquals(5, protectedCount(InstanceStatus.ProtectionScope.ZONE));
    commit(new Command.Transact(List.of(), List.of(new Change.Delete(Protection.pathOf(CART)))));
    advance(5_000);
    assertEquals(10, protectedCount(InstanceStatus.ProtectionScope.ZONE));
    assertEquals(7, servingCount(CART));
  }

  @Test
  void recountsChangedServices() {
    registerBoth();
    ZoneCounter counter = new ZoneCounter();
    assertEquals(
        new ZoneCounter.ZoneCounts(10, 10, 10, 0, 0), counter.countZone("east", store.local()));
    putSettings(CART, "{\"protectionThreshold\":1}");
    register(PAY, 16, 16, "east");
    assertEquals(
        new ZoneCounter.ZoneCounts(11, 11, 6, 0, 0), counter.countZone("east", store.local()));
    assertEquals(
        List.of("east", "west"), List.copyOf(counter.countAllZones(store.local()).keySet()));
    assertEquals(ZoneCounter.ZoneCounts.NONE, counter.countZone("north", store.local()));
  }

  @ParameterizedTest
  @CsvSource({"1, 15, ZONE_PROTECTED east", "101, 106, SERVICE_PROTECTED cart", "1, 2, ''"})
  void listsOnlyWhatIsProtectedUntilItsHeartbeatsResume(int from, int to, String problem) {
    var scans = new ProblemScans(store);
    registerBoth();
    electLeader();
    advance(10_000);
    Set<Long> all = Set.copyOf(heartbeatingSessions);
    stopHeartbeats(from, to);
    advance(TTL + 3_000);
    assertEquals(problem, String.join(",", scans.next()));
    heartbeatingSessions.addAll(all);
    advance(2 * TTL);
    assertEquals(List.of(), scans.next());
  }
}
