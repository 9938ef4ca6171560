package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.health.check.AddressPolicy;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.health.runner.PeerProbes.ProbeRequest;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.InstanceRegistry;
import dev.muster.discovery.registration.Registration;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.leader.MemoryHeartbeats;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.session.Sessions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterPeerProbesTest {
  private static final InstanceKey KEY = new InstanceKey("shop", "cart", "cart-1");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final LocalStore store = new LocalStore();
  private final MemoryPeers localPeers = new MemoryPeers("n1");
  private final MemoryPeers remotePeers = localPeers.join("n2");
  private final ClusterPeerProbes peerProbes =
      new ClusterPeerProbes(localPeers, store, Prober.NONE);
  private ProbeResult result = ProbeResult.critical("refused");
  private Prober.Target probed;

  ClusterPeerProbesTest() {
    var unused =
        new ClusterPeerProbes(
            remotePeers,
            store,
            (target, spec) -> {
              probed = target;
              return CompletableFuture.completedFuture(result);
            });
  }

  @BeforeEach
  void register() {
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services("shop"), NodeLifetime.persistent()));
    store.submit(new Command.Transact(List.of(), changes)).join();
    MemoryHeartbeats heartbeats = new MemoryHeartbeats();
    new InstanceRegistry(
            store,
            new Sessions(store, heartbeats),
            heartbeats,
            AddressPolicy.of(List.of("10.0.0.0/8")),
            () -> 0)
        .register(
            KEY,
            Registration.of("10.0.0.1", 80)
                .with(List.of(new CheckSpec.Tcp(CheckSettings.of("tcp")))))
        .join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private ProbeRequest request() {
    return new ProbeRequest(
        KEY, store.local().tree().find(KEY.path()).stat().createdRevision(), "tcp");
  }

  private ProbeResult probeFromPeer(ProbeRequest request) throws Exception {
    return peerProbes.probeFrom("n2", request, TIMEOUT).get(30, TimeUnit.SECONDS);
  }

  @Test
  void peerProbesTargetFromItsOwnState() throws Exception {
    assertEquals(ProbeResult.critical("refused"), probeFromPeer(request()));
    assertEquals(new Prober.Target("10.0.0.1", 80), probed);
    result = new ProbeResult.Completed(Health.WARNING, "slow");
    assertEquals(result, probeFromPeer(request()));
    result = new ProbeResult.Skipped("too busy");
    assertEquals(result, probeFromPeer(request()));
  }

  @Test
  void peerSkipsUnknownRegistrationOrCheck() throws Exception {
    ProbeRequest valid = request();
    for (ProbeRequest other :
        List.of(
            new ProbeRequest(KEY, valid.createdRevision() + 1, "tcp"),
            new ProbeRequest(KEY, valid.createdRevision(), "web"),
            new ProbeRequest(new InstanceKey("shop", "cart", "none"), 1, "tcp"))) {
      assertInstanceOf(ProbeResult.Skipped.class, probeFromPeer(other), other.toString());
    }
    assertNull(probed);
  }

  @Test
  void unreachablePeerCountsAsSkipped() throws Exception {
    remotePeers.leave();
    ProbeResult.Skipped skipped =
        assertInstanceOf(ProbeResult.Skipped.class, probeFromPeer(request()));
    assertTrue(skipped.reason().contains("n2"), skipped.reason());
  }
}
