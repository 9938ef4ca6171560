package dev.muster.discovery.health.runner;

import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Carries probe requests and their results between nodes, outside the Raft log. */
public final class ClusterPeerProbes implements PeerProbes {
  private static final int VERSION = 1;
  private static final String NO_HEALTH = "";

  // The kinds of results. The numbers are permanent.
  private static final int COMPLETED = 0;
  private static final int UNANSWERED = 1;
  private static final int REFUSED = 2;
  private static final int SKIPPED = 3;

  /** Added to the probe's timeout for the network round trip. */
  private static final Duration ROUND_TRIP = Duration.ofSeconds(1);

  private final Peers peers;

  public ClusterPeerProbes(Peers peers) {
    this.peers = peers;
  }

  /** Responds to the requests of other nodes, as {@link CheckRunner#probeForPeer} does. */
  public void serve(Function<ProbeRequest, CompletableFuture<ProbeResult>> handler) {
    peers.onRequest(
        Peers.Topic.CHECKS,
        request -> handler.apply(decodeRequest(request)).thenApply(ClusterPeerProbes::encode));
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

  private static byte[] encode(ProbeRequest request) {
    return PeerCodec.write(
        VERSION,
        out -> {
          out.writeUTF(request.key().namespace());
          out.writeUTF(request.key().service());
          out.writeUTF(request.key().id());
          out.writeLong(request.createdRevision());
          out.writeUTF(request.check());
          out.writeUTF(request.target().address());
          out.writeInt(request.target().port());
        });
  }

  private static ProbeRequest decodeRequest(byte[] bytes) {
    return PeerCodec.read(
        VERSION,
        bytes,
        in ->
            new ProbeRequest(
                new InstanceKey(in.readUTF(), in.readUTF(), in.readUTF()),
                in.readLong(),
                in.readUTF(),
                new Prober.Target(in.readUTF(), in.readInt())));
  }

  private static byte[] encode(ProbeResult result) {
    if (result instanceof ProbeResult.Completed completed) {
      return encode(completed.health().text(), result, COMPLETED);
    }
    if (result instanceof ProbeResult.Unanswered) {
      return encode(Health.CRITICAL.text(), result, UNANSWERED);
    }
    return encode(NO_HEALTH, result, result instanceof ProbeResult.Refused ? REFUSED : SKIPPED);
  }

  private static byte[] encode(String health, ProbeResult result, int kind) {
    return PeerCodec.write(
        VERSION,
        out -> {
          out.writeUTF(health);
          out.writeUTF(result.output());
          out.writeByte(kind);
        });
  }

  private static ProbeResult decodeResult(byte[] bytes) {
    return PeerCodec.read(
        VERSION,
        bytes,
        in -> {
          Health health = Health.find(in.readUTF());
          String output = in.readUTF();
          int kind = in.readByte();
          if (health == null) {
            return kind == REFUSED
                ? new ProbeResult.Refused(output)
                : new ProbeResult.Skipped(output);
          }
          return kind == UNANSWERED
              ? new ProbeResult.Unanswered(output)
              : new ProbeResult.Completed(health, output);
        });
  }
}
