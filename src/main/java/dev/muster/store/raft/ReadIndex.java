package dev.muster.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.muster.store.core.State;
import dev.muster.store.raft.spi.RaftStatus;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.peer.Peers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Linearizable reads without a log entry (Raft dissertation, section 6.4). The leader reports its
 * revision, and a majority confirms its term. No later leader can then have been elected before the
 * read began, so that revision covers every acknowledged write. Clocks play no part.
 *
 * <p>One round of requests runs at a time, and the reads that arrive meanwhile share the next. If a
 * round fails, as during an election, its reads share a barrier entry instead. Thread-safe.
 */
final class ReadIndex {
  /** Short, because any majority can still commit the barrier. */
  private static final Duration ROUND_TIMEOUT = Duration.ofMillis(500);

  /** How long a round waits for the fastest majority before it asks the other voters too. */
  private static final long HEDGE_MILLIS = 10;

  /** The response of a member that is in another term or configuration, or has lost its disk. */
  private static final long DISAGREES = -2;

  /** The response of a follower that agrees. The leader responds with its revision. */
  private static final long AGREES = -1;

  private final ReplicatedStore store;
  private final Peers peers;
  private final Supplier<RaftStatus> status;
  private final Supplier<CompletableFuture<Boolean>> leading;
  private final Executor executor;
  private final Duration timeout;

  /** The members that confirmed the last round. The next one asks them first. */
  private volatile Set<String> fastest = Set.of();

  /** Guarded by this, as is {@link #next}. */
  private boolean running;

  /** The reads that wait for their round to start. */
  private @Nullable Reads next;

  private record Reads(CompletableFuture<Long> revision, CompletableFuture<State> state) {}

  ReadIndex(
      ReplicatedStore store,
      Peers peers,
      Supplier<RaftStatus> status,
      Supplier<CompletableFuture<Boolean>> leading,
      Executor executor,
      Duration timeout) {
    this.store = store;
    this.peers = peers;
    this.status = status;
    this.leading = leading;
    this.executor = executor;
    this.timeout = timeout;
    peers.onRequest(Peers.Topic.READ_INDEX, this::respond);
  }

  CompletableFuture<State> read() {
    if (status.get().configuration().isQuorum(List.of(peers.self()))
        && leading.get().getNow(false)) {
      return CompletableFuture.completedFuture(store.local());
    }
    Reads joined;
    boolean startsRound;
    synchronized (this) {
      joined = next = Objects.requireNonNullElseGet(next, this::newReads);
      startsRound = !running;
      running = true;
    }
    if (startsRound) {
      startNextRound();
    }
    return joined.state.copy();
  }

  private Reads newReads() {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    CompletableFuture<Long> revision = new CompletableFuture<>();
    return new Reads(
        revision,
        revision
            .whenComplete((confirmed, failure) -> startNextRound())
            .thenCompose(confirmed -> withinRoundTimeout(store.at(confirmed)))
            .exceptionallyCompose(unconfirmed -> barrier(deadlineNanos)));
  }

  private CompletableFuture<State> barrier(long deadlineNanos) {
    return store
        .barrier()
        .orTimeout(deadlineNanos - System.nanoTime(), NANOSECONDS)
        .exceptionally(failure -> {
          throw new UnavailableException(
              UnavailableException.Outcome.NOT_DONE, "No leader with a quorum confirmed the read.");
        });
  }

  private void startNextRound() {
    Reads reads;
    synchronized (this) {
      reads = next;
      next = null;
      running = reads != null;
    }
    if (reads != null) {
      new Round(reads.revision).start();
    }
  }

  /** Completes a future with the leader's revision once a majority agrees, or cancels it. */
  private final class Round {
    private final RaftStatus own = status.get();
    private final String leader = Objects.requireNonNullElse(own.leaderId(), own.raftId());
    private final byte[] request = encodeRequest(own);
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Set<String> candidates = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> agreed = new ConcurrentHashMap<>();
    private final CompletableFuture<Long> revision;

    Round(CompletableFuture<Long> revision) {
      this.revision = revision;
    }

    void start() {
      // An abstaining member needs the barrier, so that it is not ready before it has caught up.
      List<String> voters = own.abstaining() ? List.of() : own.configuration().voters();
      candidates.addAll(voters);
      CompletableFuture.delayedExecutor(HEDGE_MILLIS, MILLISECONDS, Runnable::run)
          .execute(() -> hedge(voters));
      List.of(own.raftId(), leader).forEach(this::ask);
      fastest.forEach(this::ask);
    }

    /** Only a round that is this slow gets a timeout, because a timer costs two thread switches. */
    private void hedge(List<String> voters) {
      var _ = withinRoundTimeout(revision);
      voters.forEach(this::ask);
    }

    private void ask(String member) {
      if (revision.isDone() || !asked.add(member)) {
        return;
      }
      boolean isSelf = member.equals(own.raftId());
      CompletableFuture<byte[]> response =
          isSelf
              ? respond(request)
              : peers.request(member, Peers.Topic.READ_INDEX, request, ROUND_TIMEOUT);
      // Our own response may complete on the Raft thread, which must not run the reads' callbacks.
      var _ =
          response.whenCompleteAsync(
              (bytes, failure) ->
                  count(member, bytes == null ? DISAGREES : ByteBuffer.wrap(bytes).getLong()),
              isSelf && !response.isDone() ? executor : Runnable::run);
    }

    private void count(String member, long response) {
      if (response >= (member.equals(leader) ? 0 : AGREES)) {
        agreed.put(member, response);
      } else {
        candidates.remove(member);
      }
      if (!revision.isDone() && isEnough(agreed.keySet())) {
        fastest = Set.copyOf(agreed.keySet());
        revision.complete(agreed.get(leader));
      } else if (!isEnough(candidates)) {
        revision.cancel(false);
      }
    }

    private boolean isEnough(Set<String> members) {
      return members.contains(leader) && own.configuration().isQuorum(members);
    }
  }

  private CompletableFuture<byte[]> respond(byte[] request) {
    RaftStatus own = status.get();
    CompletableFuture<Long> response =
        own.abstaining() || !Arrays.equals(request, encodeRequest(own))
            ? CompletableFuture.completedFuture(DISAGREES)
            : leading.get().thenApply(leads -> leads ? store.local().revision() : AGREES);
    return response.thenApply(value -> ByteBuffer.allocate(Long.BYTES).putLong(value).array());
  }

  private static byte[] encodeRequest(RaftStatus status) {
    return (status.term() + " " + status.configuration().encode()).getBytes(UTF_8);
  }

  private static <T> CompletableFuture<T> withinRoundTimeout(CompletableFuture<T> future) {
    return future.orTimeout(ROUND_TIMEOUT.toMillis(), MILLISECONDS);
  }
}
