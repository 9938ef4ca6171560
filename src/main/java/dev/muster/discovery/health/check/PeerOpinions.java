package dev.muster.discovery.health.check;

import dev.muster.discovery.Health;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.PeerBytes;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks other nodes to probe a check, outside the Raft log. A request names a registration and a
 * check, never an address. The peer probes what its own state contains, under its own address
 * policy, so a request cannot make it probe anything else.
 */
public final class PeerOpinions implements SecondOpinions {
  private static final int VERSION = 1;
  private static final String NOT_ASKED = "";

  /** Added to the probe's timeout for the network round trip. */
  private static final Duration WAY = Duration.ofSeconds(1);

  private final Peers peers;
  private final ReplicatedStore store;
  private final Prober prober;

  public PeerOpinions(Peers peers, ReplicatedStore store, Prober prober) {
    this.peers = peers;
    this.store = store;
    this.prober = prober;
    peers.onQuestion(Peers.Topic.CHECKS, this::answer);
  }

  @Override
  public CompletableFuture<ProbeResult> ask(String node, Question question, Duration within) {
    return peers
        .ask(node, Peers.Topic.CHECKS, encode(question), within.plus(WAY))
        .thenApply(PeerOpinions::decodeResult)
        .exceptionally(
            failure ->
                new ProbeResult.NotAsked(node + " did not respond: " + failure.getMessage()));
  }

  private CompletableFuture<byte[]> answer(byte[] bytes) {
    Question question = decodeQuestion(bytes);
    Node node = store.local().tree().find(question.key().path());
    if (node == null || node.stat().createdRevision() != question.createdRevision()) {
      return notAsked("this node has a different registration");
    }
    CheckedInstance instance;
    Optional<CheckSpec> check;
    try {
      instance = CheckedInstance.of(question.key(), question.createdRevision(), node.data());
      check =
          instance.checks().stream()
              .filter(each -> each.terms().id().equals(question.check()))
              .findFirst();
    } catch (InvalidInstanceException ofAnotherVersion) {
      return notAsked("the checks were written by an incompatible version");
    }
    return check.isEmpty()
        ? notAsked("this node does not know the check")
        : prober.probe(instance.target(check.get()), check.get()).thenApply(PeerOpinions::encode);
  }

  private static CompletableFuture<byte[]> notAsked(String reason) {
    return CompletableFuture.completedFuture(encode(new ProbeResult.NotAsked(reason)));
  }

  static byte[] encode(Question question) {
    return PeerBytes.write(
        VERSION,
        out -> {
          out.writeUTF(question.key().namespace());
          out.writeUTF(question.key().service());
          out.writeUTF(question.key().id());
          out.writeLong(question.createdRevision());
          out.writeUTF(question.check());
        });
  }

  private static Question decodeQuestion(byte[] bytes) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          InstanceKey key = new InstanceKey(in.readUTF(), in.readUTF(), in.readUTF());
          return new Question(key, in.readLong(), in.readUTF());
        });
  }

  private static byte[] encode(ProbeResult result) {
    return PeerBytes.write(
        VERSION,
        out -> {
          if (result instanceof ProbeResult.Found found) {
            out.writeUTF(found.health().text());
            out.writeUTF(found.output());
          } else if (result instanceof ProbeResult.NotAsked notAsked) {
            out.writeUTF(NOT_ASKED);
            out.writeUTF(notAsked.reason());
          }
        });
  }

  private static ProbeResult decodeResult(byte[] bytes) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          Health health = Health.find(in.readUTF());
          String text = in.readUTF();
          return health == null
              ? new ProbeResult.NotAsked(text)
              : new ProbeResult.Found(health, text);
        });
  }
}
