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

/** Tests the messages between nodes, also with those of release 0.8.0. */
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
        .serve(
            request -> {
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
  void asksAnOlderNode() {
    assertEquals(ProbeResult.passing("output"), askOlderNode("passing"));
    assertEquals(new ProbeResult.Unanswered("output"), askOlderNode("critical"));
    assertEquals(new ProbeResult.Skipped("output"), askOlderNode(""));
    assertEquals(new ProbeRequest(KEY, 7, "tcp", null), received.get(0));
  }

  private ProbeResult askOlderNode(String health) {
    PeerCodec.Reader<ProbeRequest> request =
        in -> {
          var key = new InstanceKey(in.readUTF(), in.readUTF(), in.readUTF());
          return new ProbeRequest(key, in.readLong(), in.readUTF(), null);
        };
    PeerCodec.Writer response =
        out -> {
          out.writeUTF(health);
          out.writeUTF("output");
        };
    remote.onRequest(
        Peers.Topic.CHECKS,
        bytes -> {
          received.add(PeerCodec.read(1, bytes, request));
          return completedFuture(PeerCodec.write(1, response));
        });
    return ask();
  }

  @Test
  void respondsToAnOlderNode() {
    PeerCodec.Writer request =
        out -> {
          for (String name : List.of("shop", "cart", "cart-1")) {
            out.writeUTF(name);
          }
          out.writeLong(7);
          out.writeUTF("tcp");
        };
    List<String> healths = new ArrayList<>();
    for (ProbeResult result : results()) {
      respondWith(result);
      byte[] response =
          local.request("n2", Peers.Topic.CHECKS, PeerCodec.write(1, request), TIMEOUT).join();
      healths.add(PeerCodec.read(1, response, in -> in.readUTF()));
    }
    assertEquals(List.of("warning", "critical", "critical", "", ""), healths);
    assertEquals(new ProbeRequest(KEY, 7, "tcp", null), received.get(0));
  }
}
