package dev.muster.discovery.simulation;

import static dev.muster.discovery.simulation.SimulatedCluster.NAMESPACE;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.ServiceSettingsStore;
import dev.muster.discovery.health.HealthReports;
import dev.muster.discovery.health.HealthReports.HealthReport;
import dev.muster.discovery.health.InstanceStatusWriter;
import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.history.Outages;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.DeclaredStatus;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.discovery.registration.InstanceDrains;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Small services that are deployed, scaled down, finished, crashed and switched off, one after
 * another, while leaders come and go. The fleet of {@link World} hardly ever loses a whole service.
 */
final class ServiceLives {
  private static final int SERVICES = 12;
  private static final long TTL_MILLIS = 15_000;

  /** The faults for the controls. */
  enum Fault {
    NONE,
    /** Every registration ends its service's outage, even if the instance never serves. */
    REGISTRATION_DISMISSES,
    /** Processes are killed where they should drain and deregister. */
    STOPS_KILL
  }

  private record Pod(InstanceKey key, String address, long session) {}

  final OutageChecker checker;

  private final Random random;
  private final Fault fault;
  private final SimulatedCluster cluster;
  private final InstanceRegistry registry;
  private final InstanceDrains drains;
  private final HealthReports reports;
  private final HostMaintenance hosts;
  private final List<Pod> running = new ArrayList<>();
  private int started;
  private String service = "";
  private long graceMillis;
  private boolean losesLeaders = true;

  ServiceLives(long seed, Fault fault) {
    this.fault = fault;
    random = new Random(seed);
    cluster = new SimulatedCluster(random);
    checker = new OutageChecker(cluster);
    var store = cluster.store;
    var heartbeats = new MemoryHeartbeats();
    var statusWriter = new InstanceStatusWriter(store, cluster::now);
    registry =
        new InstanceRegistry(
            store, new Sessions(store, heartbeats), heartbeats, AddressPolicy.NONE, cluster::now);
    drains = new InstanceDrains(store, statusWriter, cluster::now);
    reports = new HealthReports(store, statusWriter, cluster::now);
    hosts = new HostMaintenance(store, statusWriter, Runnable::run);
  }

  ServiceLives run() {
    // Without any heartbeat, a crash would be a failure of the network, which protects everything.
    service = "bystander";
    checker.undisturbed.add(service);
    serve(1);
    for (int i = 0; i < SERVICES; i++) {
      service = "service-" + i;
      graceMillis = random.nextInt(3) == 0 ? 0 : TTL_MILLIS;
      if (i % 2 == 0) {
        work();
      } else {
        fail();
      }
    }
    pause(60_000, 60_000);
    return this;
  }

  /** Deploys a service, and then scales it down or lets it finish. */
  private void work() {
    checker.undisturbed.add(service);
    if (random.nextInt(4) == 0) {
      runJobThatNeverDeregisters();
      return;
    }
    giveOwner();
    List<Pod> pods = new ArrayList<>();
    for (Pod old : serve(1 + random.nextInt(5))) {
      boolean takesOver = random.nextInt(3) == 0;
      Pod next = start(takesOver ? old.key : newKey(), Health.CRITICAL);
      pause(0, takesOver ? 10_000 : 30_000);
      report(next, Health.PASSING);
      pods.add(next);
      if (takesOver) {
        running.remove(old);
      } else {
        stop(old);
      }
    }
    int left = random.nextInt(2);
    if (left == 0) {
      checker.needed.remove(service);
    }
    for (Pod pod : pods.subList(Math.min(left, pods.size()), pods.size())) {
      stop(pod);
    }
  }

  /** A new leader gives the dead job a full TTL, in which it would be critical for long enough. */
  private void runJobThatNeverDeregisters() {
    losesLeaders = false;
    running.removeAll(serve(1));
    pause(3 * TTL_MILLIS, 3 * TTL_MILLIS);
    losesLeaders = true;
  }

  /** Takes a service down, lets its replacements fail, and may then repair or dismiss it. */
  private void fail() {
    if (random.nextBoolean()) {
      giveOwner();
    }
    List<Pod> pods = serve(1 + random.nextInt(2));
    switch (random.nextInt(3)) {
      case 0 -> running.removeAll(pods);
      case 1 -> {
        pods.forEach(pod -> report(pod, Health.CRITICAL));
        losesLeaders = false; // Each leader measures anew how long a failure lasts.
        pause(25_000, 40_000);
        losesLeaders = true;
        pods.forEach(this::stop);
      }
      default -> switchOff(pods);
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      pause(0, 40_000);
      Pod replacement = start(random.nextBoolean() ? pods.get(0).key : newKey(), Health.CRITICAL);
      pause(0, 30_000);
      stop(replacement);
    }
    pause(100_000, 100_000);
    switch (random.nextInt(3)) {
      case 0 -> serve(1);
      case 1 -> {
        checker.needed.remove(service);
        dismiss();
      }
      default -> {}
    }
  }

  private void switchOff(List<Pod> pods) {
    pods.forEach(pod -> hosts.begin(pod.address, "new disk"));
    pause(0, 10_000);
    if (random.nextBoolean()) {
      pods.forEach(this::stop);
    }
    running.removeAll(pods);
    pause(0, 60_000);
    pods.forEach(pod -> hosts.end(pod.address));
  }

  private List<Pod> serve(int count) {
    List<Pod> pods = Stream.generate(() -> start(newKey(), Health.PASSING)).limit(count).toList();
    checker.needed.add(service);
    pause(0, 10_000);
    return pods;
  }

  private InstanceKey newKey() {
    return new InstanceKey(NAMESPACE, service, "pod-" + started);
  }

  private Pod start(InstanceKey key, Health health) {
    started++;
    String address = "10.1.%d.%d".formatted(started / 250, started % 250 + 1);
    var registration =
        Registration.of(address, 80)
            .with(new Presence.Lease(TTL_MILLIS, graceMillis))
            .with(new DeclaredStatus(health, "", false))
            .by(new Registrant("rest", address, null));
    long session = registry.register(key, registration, Requester.at(address)).join().session();
    var pod = new Pod(key, address, session);
    running.add(pod);
    if (fault == Fault.REGISTRATION_DISMISSES) {
      dismiss();
    }
    return pod;
  }

  /** Stops a process in one of the ways that frameworks and platforms do. */
  private void stop(Pod pod) {
    int way = random.nextInt(4);
    if (fault != Fault.STOPS_KILL) {
      var requester = Requester.at(pod.address).by("itself");
      if (way <= 1) {
        drains.begin(pod.key, requester).join();
        pause(0, 30_000);
      } else if (way == 2) {
        report(pod, Health.CRITICAL);
        pause(0, 5_000);
      }
      // In the first way, it is killed while it drains.
      if (way != 0) {
        registry.deregister(pod.key, requester).join();
      }
    }
    running.remove(pod);
  }

  private void report(Pod pod, Health health) {
    reports.record(pod.key, new HealthReport(health, "")).join();
  }

  private void giveOwner() {
    var owned =
        new ServiceSettings(
            "team", "", ServiceSettings.DEFAULT.metadata(), 0.5, 60_000, List.of(), 1, false);
    new ServiceSettingsStore(cluster.store).update(NAMESPACE, service, null, old -> owned).join();
  }

  private void dismiss() {
    Outages.dismiss(cluster.store, InstanceKey.servicePath(NAMESPACE, service), "ann").join();
  }

  /** Lets time pass, until there is a leader for the next request. */
  private void pause(long minMillis, long maxMillis) {
    long untilMillis = cluster.now() + random.nextLong(minMillis, maxMillis + 1);
    while (cluster.now() < untilMillis || !cluster.hasLeader()) {
      int sessions = cluster.store.local().sessions().size();
      running.forEach(pod -> cluster.recordHeartbeat(pod.session));
      cluster.step();
      checker.check();
      // The worst moment is after an expiry, which only the leader's memory knows.
      int odds = cluster.store.local().sessions().size() < sessions ? 3 : 400;
      if (losesLeaders && cluster.hasLeader() && random.nextInt(odds) == 0) {
        cluster.loseLeader(random.nextInt(2_000));
      }
    }
  }
}
