package dev.muster.discovery.health.runner;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.health.runner.PeerProbes.ProbeRequest;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the messages between nodes. */
class ClusterPeerProbesTest {
  private static final InstanceKey KEY = new InstanceKey("shop", "cart", "cart-1");
  private static final ProbeRequest REQUEST =
      new ProbeRequest(KEY, 7, "tcp", new Prober.Target("10.0.0.1", 80));
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final MemoryPeers local = new MemoryPeers("n1");
  private final MemoryPeers remote = local.join("n2");
  private final List<ProbeRequest> received = new ArrayList<>();

  static List<ProbeResult> results() {
    return List.of(
        new ProbeResult.Completed(Health.WARNING, "HTTP 429"),
        ProbeResult.critical("HTTP 503"),
        new ProbeResult.Unanswered("no route"),
        new ProbeResult.Refused("not allowed"),
        new ProbeResult.Skipped("too busy"));
  }

  private void respondWith(ProbeResult result) {
    new ClusterPeerProbes(remote)
        .serve(request -> {
          received.add(request);
          return completedFuture(result);
        });
  }

  private ProbeResult ask() {
    return new ClusterPeerProbes(local).probeFrom("n2", REQUEST, TIMEOUT).join();
  }

  @ParameterizedTest
  @MethodSource("results")
  void carriesEachKindOfResult(ProbeResult result) {
    respondWith(result);
    assertEquals(result, ask());
    assertEquals(List.of(REQUEST), received);
  }

  @Test
  void aNodeThatCannotBeAskedHasNoResult() {
    assertInstanceOf(ProbeResult.Skipped.class, ask());
    remote.leave();
    assertInstanceOf(ProbeResult.Skipped.class, ask());
  }

  @Test
  void keepsTheReleasedLayout() {
    PeerCodec.Writer request =
        out -> {
          for (String name : List.of("shop", "cart", "cart-1")) {
            out.writeUTF(name);
          }
          out.writeLong(7);
          out.writeUTF("tcp");
          out.writeUTF("10.0.0.1");
          out.writeInt(80);
        };
    List<String> responses = new ArrayList<>();
    for (ProbeResult result : results()) {
      respondWith(result);
      byte[] response =
          local.request("n2", Peers.Topic.CHECKS, PeerCodec.write(1, request), TIMEOUT).join();
      responses.add(
          PeerCodec.read(
              1, response, in -> in.readUTF() + "/" + in.readUTF() + "/" + in.readByte()));
    }
    assertEquals(
        List.of(
            "warning/HTTP 429/0",
            "critical/HTTP 503/0",
            "critical/no route/1",
            "/not allowed/2",
            "/too busy/3"),
        responses);
    assertEquals(REQUEST, received.get(0));
  }
}
