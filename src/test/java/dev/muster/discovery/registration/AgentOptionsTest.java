package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.CriticalReaper;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.store.core.Node;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.session.Sessions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;

class AgentOptionsTest extends LeaseFixture {
  private static final InstanceKey KEY = new InstanceKey("default", SERVICE, "i1");
  private static final long REMOVE_AFTER_MILLIS = 90_000;
  private static final Registration LEASED =
      new Registration(
          Instance.of("127.0.0.2", 80),
          List.of(),
          new Presence.Lease(TTL, 600_000L),
          new AgentOptions(
              "127.0.0.3", Health.CRITICAL, Map.of(InstanceStatus.HEARTBEAT, REMOVE_AFTER_MILLIS)));

  private final MemoryHeartbeats heartbeats = new MemoryHeartbeats();
  private final InstanceRegistry registry =
      new InstanceRegistry(
          store,
          new Sessions(store, heartbeats),
          heartbeats,
          AddressPolicy.THIS_MACHINE,
          () -> wallClockMillis);

  @Test
  void storesTheRegistrationAndIgnoresARepetition() {
    put(LEASED);
    Node first = node(1);
    wallClockMillis += 1_000;
    registry
        .upsert(
            KEY,
            stored -> {
              assertEquals(LEASED, stored);
              return stored;
            })
        .join();
    assertSame(first, node(1));
  }

  @Test
  void keepsHealthAndDrainWhenTheLeaseIsReplaced() {
    put(LEASED);
    assertEquals(Health.CRITICAL, health(1));
    report(Health.WARNING);
    new InstanceDrains(store, statusWriter, () -> wallClockMillis)
        .begin(KEY, Requester.ANYONE)
        .join();
    put(LEASED.with(new Presence.Lease(2 * TTL)));
    assertEquals(Health.WARNING, health(1));
    assertEquals(wallClockMillis, InstanceStatus.of(node(1)).drainingSinceMillis());
  }

  @Test
  void staysCriticalAfterExpiryUntilAHeartbeat() {
    put(LEASED);
    report(Health.PASSING);
    electLeader();
    advance(3 * TTL);
    put(LEASED);
    assertEquals(Health.CRITICAL, health(1));
    report(Health.PASSING);
    assertEquals(Health.PASSING, health(1));
  }

  @Test
  void doesNotLoseAConcurrentUpdate() {
    put(LEASED);
    registry
        .upsert(
            KEY,
            stored -> {
              if (stored.instance().weight() == 1) {
                put(withHigherWeight(stored));
              }
              return withHigherWeight(stored);
            })
        .join();
    assertEquals(3, StoredInstance.of(node(1)).instance().weight());
  }

  @Test
  void isInMaintenanceWhileEitherHostIs() {
    HostMaintenance hosts = new HostMaintenance(store, statusWriter, Runnable::run);
    hosts.begin("127.0.0.3", "agent");
    put(LEASED);
    assertEquals("agent", InstanceStatus.of(node(1)).maintenance());
    hosts.begin("127.0.0.2", "advertised");
    hosts.end("127.0.0.2");
    assertEquals("agent", InstanceStatus.of(node(1)).maintenance());
    hosts.end("127.0.0.3");
    assertNull(InstanceStatus.of(node(1)).maintenance());
  }

  @Test
  void isRemovedOnlyAfterStayingCriticalForTheWholeDelay() {
    put(LEASED);
    JobRunner reaper = reaper();
    wallClockMillis += REMOVE_AFTER_MILLIS;
    report(Health.PASSING);
    report(Health.CRITICAL);
    wallClockMillis += REMOVE_AFTER_MILLIS - 1;
    reaper.tick(CriticalReaper.INITIAL_DELAY_MILLIS);
    assertNotNull(node(1));
    wallClockMillis++;
    reaper.tick(CriticalReaper.INITIAL_DELAY_MILLIS + CriticalReaper.SCAN_INTERVAL_MILLIS);
    assertNull(node(1));
  }

  @Test
  void aRemovalIsLoggedWithItsCause() {
    put(LEASED);
    wallClockMillis += REMOVE_AFTER_MILLIS;
    List<String> logged = new ArrayList<>();
    Logger logger = Logger.getLogger(CriticalReaper.class.getName());
    Handler handler =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord entry) {
            logged.add(entry.getMessage() + Arrays.toString(entry.getParameters()));
          }
        };
    logger.addHandler(handler);
    try {
      reaper().tick(CriticalReaper.INITIAL_DELAY_MILLIS);
    } finally {
      logger.removeHandler(handler);
    }
    assertEquals(1, logged.size());
    for (String part : List.of(KEY.toString(), InstanceStatus.HEARTBEAT, "90")) {
      assertTrue(logged.toString().contains(part), logged.toString());
    }
  }

  @Test
  void isNotRemovedByANewOrDeposedLeader() {
    put(LEASED);
    wallClockMillis += REMOVE_AFTER_MILLIS;
    JobRunner deposed = reaper();
    JobRunner current = reaper();
    deposed.tick(CriticalReaper.INITIAL_DELAY_MILLIS);
    current.tick(CriticalReaper.INITIAL_DELAY_MILLIS - 1);
    assertNotNull(node(1));
    current.tick(CriticalReaper.INITIAL_DELAY_MILLIS);
    assertNull(node(1));
  }

  private JobRunner reaper() {
    electLeader();
    var reaper =
        new JobRunner(
            store,
            Runnable::run,
            leadership -> new CriticalReaper(leadership, () -> wallClockMillis));
    reaper.begin(
        new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().modifiedRevision()));
    return reaper;
  }

  private static Registration withHigherWeight(Registration stored) {
    return new Registration(
        stored.instance().withWeight(stored.instance().weight() + 1),
        List.of(),
        stored.presence(),
        stored.agent());
  }

  private void put(Registration registration) {
    registry.upsert(KEY, stored -> registration).join();
  }

  private void report(Health health) {
    new HealthReports(store, statusWriter, () -> wallClockMillis)
        .record(KEY, new HealthReports.HealthReport(health, ""))
        .join();
  }
}
