package dev.muster.store.raft;

import dev.muster.store.core.State;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.spi.RaftMemberState;
import dev.muster.store.raft.spi.RaftStatus;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.peer.Peers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads without a log entry (Raft dissertation, section 6.4). The leader reports its
 * revision, and enough other voters confirm its term to make a majority. No later leader can then
 * have been elected before the read began, so that revision covers every acknowledged write. Clocks
 * play no part. Concurrent reads share a round of requests. Thread-safe.
 */
final class ReadIndex {
  /** Short, because the caller can fall back on a barrier, which any majority can commit. */
  private static final Duration TIMEOUT = Duration.ofMillis(250);

  /** The response of a member that is in another term or configuration, or has lost its disk. */
  private static final long DISAGREES = -2;

  /**
   * The response of a member that agrees, but is not an up-to-date leader and so has no revision.
   */
  private static final long AGREES = -1;

  private final ReplicatedStore store;
  private final Peers peers;
  private final Supplier<RaftStatus> status;
  private final Supplier<CompletableFuture<RaftMemberState>> memberState;

  /** Guarded by this, as is {@link #next}. */
  private boolean running;

  /** The reads that arrived too late for the running round. */
  private @Nullable CompletableFuture<State> next;

  ReadIndex(
      ReplicatedStore store,
      Peers peers,
      Supplier<RaftStatus> status,
      Supplier<CompletableFuture<RaftMemberState>> memberState) {
    this.store = store;
    this.peers = peers;
    this.status = status;
    this.memberState = memberState;
    peers.onRequest(Peers.Topic.READ_INDEX, this::respond);
  }

  /** Returns a linearizable state, or fails if the members do not confirm one quickly. */
  CompletableFuture<State> read() {
    CompletableFuture<State> shared;
    boolean startsRound;
    synchronized (this) {
      if (next == null) {
        next = new CompletableFuture<>();
      }
      shared = next;
      startsRound = !running;
      running = true;
    }
    if (startsRound) {
      runNext();
    }
    return shared.copy();
  }

  private void runNext() {
    CompletableFuture<State> reads;
    synchronized (this) {
      reads = next;
      next = null;
      running = reads != null;
    }
    if (reads == null) {
      return;
    }
    var unused =
        CompletableFuture.completedFuture(status.get())
            .thenCompose(this::confirmRevision)
            .thenCompose(
                revision -> store.at(revision).orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
            .whenComplete(
                (state, failure) -> {
                  runNext();
                  if (failure == null) {
                    reads.complete(state);
                  } else {
                    reads.completeExceptionally(failure);
                  }
                });
  }

  private CompletableFuture<Long> confirmRevision(RaftStatus status) {
    byte[] request = encodeRequest(status.term(), status.configuration());
    CompletableFuture<Long> highest = CompletableFuture.completedFuture(AGREES);
    for (String voter : majority(status)) {
      highest =
          highest.thenCombine(
              peers.request(voter, Peers.Topic.READ_INDEX, request, TIMEOUT),
              (known, response) -> {
                long revision = ByteBuffer.wrap(response).getLong();
                require(revision != DISAGREES, "A voter is in another term or configuration.");
                return Math.max(known, revision);
              });
    }
    return highest.thenApply(
        revision -> {
          require(revision >= 0, "No leader has committed an entry in this term.");
          return revision;
        });
  }

  /** Returns a smallest majority that includes the leader and, if it votes, this node. */
  private static List<String> majority(RaftStatus status) {
    Configuration configuration = status.configuration();
    List<String> candidates = new ArrayList<>();
    if (status.leaderId() != null) {
      candidates.add(status.leaderId());
      candidates.add(status.raftId());
      candidates.addAll(status.reachable().keySet());
    }
    List<String> chosen =
        candidates.stream()
            .filter(configuration::isVoter)
            .distinct()
            .limit(configuration.voters().size() / 2 + 1)
            .toList();
    require(configuration.isQuorum(chosen), "No leader and majority are reachable.");
    return chosen;
  }

  private CompletableFuture<byte[]> respond(byte[] request) {
    return memberState
        .get()
        .thenApply(
            member -> {
              long response = DISAGREES;
              if (!member.abstaining()
                  && Arrays.equals(request, encodeRequest(member.term(), member.configuration()))) {
                response = member.upToDateLeader() ? store.local().revision() : AGREES;
              }
              return ByteBuffer.allocate(Long.BYTES).putLong(response).array();
            });
  }

  private static byte[] encodeRequest(long term, Configuration configuration) {
    return (term + " " + configuration.encode()).getBytes(StandardCharsets.UTF_8);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new UnavailableException(UnavailableException.Outcome.NOT_DONE, message);
    }
  }
}
