package dev.muster.discovery.health.runner;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks other nodes to probe a check, outside the Raft log. A request names a registration and a
 * check, never an address. The peer probes what its own state contains, under its own address
 * policy, so a request cannot make it probe anything else.
 */
public final class ClusterPeerProbes implements PeerProbes {
  private static final int VERSION = 1;
  private static final String SKIPPED = "";

  /** Added to the probe's timeout for the network round trip. */
  private static final Duration ROUND_TRIP = Duration.ofSeconds(1);

  private final Peers peers;
  private final ReplicatedStore store;
  private final Prober prober;

  public ClusterPeerProbes(Peers peers, ReplicatedStore store, Prober prober) {
    this.peers = peers;
    this.store = store;
    this.prober = prober;
    peers.onRequest(Peers.Topic.CHECKS, this::handleRequest);
  }

  @Override
  public CompletableFuture<ProbeResult> probeFrom(
      String node, ProbeRequest request, Duration timeout) {
    return peers
        .request(node, Peers.Topic.CHECKS, encode(request), timeout.plus(ROUND_TRIP))
        .thenApply(ClusterPeerProbes::decodeResult)
        .exceptionally(
            failure -> new ProbeResult.Skipped(node + " did not respond: " + failure.getMessage()));
  }

  private CompletableFuture<byte[]> handleRequest(byte[] bytes) {
    ProbeRequest request = decodeRequest(bytes);
    Node node = store.local().tree().find(request.key().path());
    if (node == null || node.stat().createdRevision() != request.createdRevision()) {
      return skipped("this node has a different registration");
    }
    CheckedInstance instance;
    Optional<CheckSpec> check;
    try {
      instance = CheckedInstance.of(request.key(), request.createdRevision(), node.data());
      check =
          instance.checks().stream()
              .filter(each -> each.settings().id().equals(request.check()))
              .findFirst();
    } catch (InvalidInstanceException e) {
      return skipped("the checks were written by an incompatible version");
    }
    return check.isEmpty()
        ? skipped("this node does not know the check")
        : prober
            .probe(instance.target(check.get()), check.get())
            .thenApply(ClusterPeerProbes::encode);
  }

  private static CompletableFuture<byte[]> skipped(String reason) {
    return CompletableFuture.completedFuture(encode(new ProbeResult.Skipped(reason)));
  }

  static byte[] encode(ProbeRequest request) {
    return PeerCodec.write(
        VERSION,
        out -> {
          out.writeUTF(request.key().namespace());
          out.writeUTF(request.key().service());
          out.writeUTF(request.key().id());
          out.writeLong(request.createdRevision());
          out.writeUTF(request.check());
        });
  }

  private static ProbeRequest decodeRequest(byte[] bytes) {
    return PeerCodec.read(
        VERSION,
        bytes,
        in -> {
          InstanceKey key = new InstanceKey(in.readUTF(), in.readUTF(), in.readUTF());
          return new ProbeRequest(key, in.readLong(), in.readUTF());
        });
  }

  private static byte[] encode(ProbeResult result) {
    return PeerCodec.write(
        VERSION,
        out -> {
          if (result instanceof ProbeResult.Completed completed) {
            out.writeUTF(completed.health().text());
            out.writeUTF(completed.output());
          } else if (result instanceof ProbeResult.Skipped skipped) {
            out.writeUTF(SKIPPED);
            out.writeUTF(skipped.reason());
          }
        });
  }

  private static ProbeResult decodeResult(byte[] bytes) {
    return PeerCodec.read(
        VERSION,
        bytes,
        in -> {
          Health health = Health.find(in.readUTF());
          String text = in.readUTF();
          return health == null
              ? new ProbeResult.Skipped(text)
              : new ProbeResult.Completed(health, text);
        });
  }
}
