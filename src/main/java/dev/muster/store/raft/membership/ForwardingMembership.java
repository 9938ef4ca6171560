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
import java.util.concurrent.locks.LockSupport;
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
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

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
  public void add(String name, String address, Role role) {
    switch (role) {
      case LEARNER -> submit(ChangeType.ADD_LEARNER, name, address);
      case REPLICA -> submit(ChangeType.ADD_REPLICA, name, address);
      case VOTER ->
          throw new MembershipException(
              Reason.INVALID, "Add the member as a learner, then make it a voter.");
    }
  }

  @Override
  public void promote(String name) {
    submit(ChangeType.PROMOTE, name, "");
  }

  @Override
  public void remove(String name) {
    submit(ChangeType.REMOVE, name, "");
  }

  @Override
  public void replace(String voter, String learner) {
    submit(ChangeType.PROMOTE_REPLACEMENT, learner, voter);
    try {
      remove(voter);
    } catch (RuntimeException failure) {
      if (failure instanceof MembershipException rejected
          && rejected.reason() == Reason.UNKNOWN_MEMBER) {
        return;
      }
      // The promotion has committed, so the request as a whole has an unknown outcome.
      throw new UnavailableException(
          Outcome.UNKNOWN,
          "%s is now a voter, but %s may still be a voter. Repeat the request. The removal failed with: %s"
              .formatted(learner, voter, failure.getMessage()));
    }
  }

  @Override
  public String transferLeadership(@Nullable String target) {
    String name = Objects.requireNonNullElse(target, "");
    submit(ChangeType.TRANSFER, name, "");
    awaitOrUnknown(store.barrier()); // The old leader has stepped down, so a new one commits it.
    String leader = store.status().leader();
    if (leader == null || !(name.isEmpty() || name.equals(leader))) {
      throw ChangeFailures.outcomeUnknown();
    }
    return leader;
  }

  /** Retries while the change is known not to have been applied, as during an election. */
  private void submit(ChangeType kind, String name, String argument) {
    var change = new MembershipChange(kind, name, argument);
    long deadlineNanos = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    while (true) {
      try {
        sendToLeader(String.join(" ", change.kind().name(), change.name(), change.argument()));
        return;
      } catch (UnavailableException failure) {
        if (failure.outcome() != Outcome.NOT_DONE || System.nanoTime() - deadlineNanos >= 0) {
          throw failure;
        }
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  private void sendToLeader(String request) {
    String leader = store.status().leader();
    if (leader == null || !peers.reachable().contains(leader)) {
      throw ChangeFailures.notApplied();
    }
    var response =
        peers.request(leader, Peers.Topic.MEMBERSHIP, request.getBytes(UTF_8), CHANGE_TIMEOUT);
    requireSuccess(new String(awaitOrUnknown(response), UTF_8));
  }

  /** Waits for a step whose failure leaves it open whether the change was applied. */
  private static <T> T awaitOrUnknown(CompletableFuture<T> step) {
    try {
      return step.join();
    } catch (RuntimeException _) {
      throw ChangeFailures.outcomeUnknown();
    }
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
