package dev.muster.store.raft.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.store.raft.membership.MembershipChange.ChangeType;
import dev.muster.store.replicated.ClusterMembership;
import dev.muster.store.replicated.MembershipException;
import dev.muster.store.replicated.MembershipException.Reason;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.replicated.UnavailableException.Outcome;
import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Forwards membership requests to the leader, and serves them when this node leads.
 *
 * <p>A request is {@code kind name argument}. A response is {@code OK}, {@code REJECTED reason
 * message} or {@code UNAVAILABLE outcome message}.
 */
public final class ForwardingMembership implements ClusterMembership {
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(5);
  private static final long RETRY_PAUSE_MILLIS = 50;

  private final ReplicatedStore store;
  private final Peers peers;
  private final Function<MembershipChange, CompletableFuture<Void>> raft;

  /**
   * Starts serving other nodes' requests.
   *
   * @param raft executes a change if this node is the leader
   */
  public ForwardingMembership(
      ReplicatedStore store,
      Peers peers,
      Function<MembershipChange, CompletableFuture<Void>> raft) {
    this.store = store;
    this.peers = peers;
    this.raft = raft;
    peers.onRequest(
        Peers.Topic.MEMBERSHIP,
        request -> serve(new String(request, UTF_8)).thenApply(text -> text.getBytes(UTF_8)));
  }

  @Override
  public CompletableFuture<Void> add(String name, String address, Role role) {
    return switch (role) {
      case LEARNER -> submit(ChangeType.ADD_LEARNER, name, address);
      case REPLICA -> submit(ChangeType.ADD_REPLICA, name, address);
      case VOTER ->
          CompletableFuture.failedFuture(
              new MembershipException(
                  Reason.INVALID, "Add the member as a learner, then make it a voter."));
    };
  }

  @Override
  public CompletableFuture<Void> promote(String name) {
    return submit(ChangeType.PROMOTE, name, "");
  }

  @Override
  public CompletableFuture<Void> remove(String name) {
    return submit(ChangeType.REMOVE, name, "");
  }

  @Override
  public CompletableFuture<Void> replace(String voter, String learner) {
    return submit(ChangeType.PROMOTE_REPLACEMENT, learner, voter)
        .thenCompose(promoted -> removeReplaced(voter, learner));
  }

  /** Removes the old voter. The promotion has committed, so a failure has an unknown outcome. */
  private CompletableFuture<Void> removeReplaced(String voter, String learner) {
    return remove(voter)
        .exceptionally(failure -> {
          if (unwrap(failure) instanceof MembershipException rejected
              && rejected.reason() == Reason.UNKNOWN_MEMBER) {
            return null;
          }
          throw new UnavailableException(
              Outcome.UNKNOWN,
              "%s is now a voter, but %s may still be a voter. Repeat the request. The removal failed with: %s"
                  .formatted(learner, voter, unwrap(failure).getMessage()));
        });
  }

  @Override
  public CompletableFuture<String> transferLeadership(@Nullable String target) {
    String name = Objects.requireNonNullElse(target, "");
    return submit(ChangeType.TRANSFER, name, "")
        .thenCompose(steppedDown -> store.barrier().handle((state, failure) -> failure == null))
        .thenApply(committedByNewLeader -> {
          String leader = committedByNewLeader ? store.status().leader() : null;
          if (leader == null || !(name.isEmpty() || name.equals(leader))) {
            throw ChangeFailures.outcomeUnknown();
          }
          return leader;
        });
  }

  private CompletableFuture<Void> submit(ChangeType kind, String name, String argument) {
    try {
      return submit(
          new MembershipChange(kind, name, argument), System.nanoTime() + RETRY_TIMEOUT.toNanos());
    } catch (MembershipException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }

  /** Retries while the change is known not to have been applied, as during an election. */
  private CompletableFuture<Void> submit(MembershipChange change, long deadlineNanos) {
    return sendToLeader(String.join(" ", change.kind().name(), change.name(), change.argument()))
        .exceptionallyComposeAsync(
            failure ->
                unwrap(failure) instanceof UnavailableException unavailable
                        && unavailable.outcome() == Outcome.NOT_DONE
                        && System.nanoTime() - deadlineNanos < 0
                    ? submit(change, deadlineNanos)
                    : CompletableFuture.failedFuture(failure),
            CompletableFuture.delayedExecutor(RETRY_PAUSE_MILLIS, TimeUnit.MILLISECONDS));
  }

  private CompletableFuture<Void> sendToLeader(String request) {
    String leader = store.status().leader();
    if (leader == null || !peers.reachable().contains(leader)) {
      return CompletableFuture.failedFuture(ChangeFailures.notApplied());
    }
    return peers
        .request(leader, Peers.Topic.MEMBERSHIP, request.getBytes(UTF_8), CHANGE_TIMEOUT)
        .exceptionally(failure -> {
          throw ChangeFailures.outcomeUnknown();
        })
        .thenAccept(response -> requireSuccess(new String(response, UTF_8)));
  }

  private CompletableFuture<String> serve(String request) {
    String[] words = request.split(" ", -1);
    return raft.apply(new MembershipChange(ChangeType.valueOf(words[0]), words[1], words[2]))
        .handle((done, failure) -> failure == null ? "OK" : encodeFailure(unwrap(failure)));
  }

  private static String encodeFailure(Throwable failure) {
    if (failure instanceof MembershipException rejected) {
      return "REJECTED " + rejected.reason() + " " + rejected.getMessage();
    }
    if (failure instanceof UnavailableException unavailable) {
      return "UNAVAILABLE " + unavailable.outcome() + " " + unavailable.getMessage();
    }
    throw new CompletionException(failure);
  }

  private static void requireSuccess(String response) {
    String[] words = response.split(" ", 3);
    switch (words[0]) {
      case "OK" -> {}
      case "REJECTED" -> throw new MembershipException(Reason.valueOf(words[1]), words[2]);
      case "UNAVAILABLE" -> throw new UnavailableException(Outcome.valueOf(words[1]), words[2]);
      default -> throw ChangeFailures.outcomeUnknown();
    }
  }

  private static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
