package dev.muster.client;

import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Releases a session's claims, retrying until a server acknowledges. Thread-safe. */
final class SessionReleases {
  private final DefaultSession session;
  private final Muster.ClientContext context;

  SessionReleases(DefaultSession session, Muster.ClientContext context) {
    this.session = session;
    this.context = context;
  }

  /**
   * Decrements the hold counts and releases the tokens that reach zero. The result completes when a
   * server has acknowledged the release.
   */
  CompletableFuture<@Nullable Void> releaseAsync(Claim claim, Map<String, Long> tokens) {
    Runnable unblock = blockReacquisition(claim);
    SortedMap<Long, List<String>> byToken = new TreeMap<>();
    session
        .holdings()
        .release(tokens)
        .forEach((key, token) -> byToken.computeIfAbsent(token, t -> new ArrayList<>()).add(key));
    return all(byToken.entrySet().stream()
            .map(each -> release(claim, each.getValue(), each.getKey()))
            .toList())
        .whenComplete((done, failure) -> unblock.run());
  }

  private CompletableFuture<@Nullable Void> release(Claim claim, List<String> keys, long token) {
    List<String> names = keys.stream().map(Claim::name).sorted().toList();
    return releaseAll(claim, names, token)
        .handle((done, sessionEnded) -> {
          session.holdings().onReleased(keys);
          return null;
        });
  }

  /**
   * Releases the names together, or individually if that is rejected: an operator may have released
   * some of them while the others are still held.
   */
  private CompletableFuture<@Nullable Void> releaseAll(
      Claim claim, List<String> names, long token) {
    return session
        .sendUntilAcknowledged(claim.release(names, session.id(), token))
        .thenCompose(response ->
            response.isSuccess() || names.size() == 1
                ? CompletableFuture.completedFuture(null)
                : all(
                    names.stream().map(name -> releaseAll(claim, List.of(name), token)).toList()));
  }

  private static CompletableFuture<@Nullable Void> all(List<? extends CompletableFuture<?>> each) {
    return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Blocks reacquisition of a non-reentrant claim until its release is acknowledged, because a late
   * release could otherwise free the new grant.
   *
   * @return the action to run after the acknowledgement
   */
  private Runnable blockReacquisition(Claim claim) {
    return claim.primitive().isReentrant()
        ? () -> {}
        : session.holdings().enqueue(claim.keys()).done();
  }

  /** Releases tokens with a custom call, such as the acknowledgement of a queue item. */
  CompletableFuture<ApiResponse> releaseWith(Claim claim, Map<String, Long> tokens, Call call) {
    SessionHoldings holdings = session.holdings();
    Runnable unblock = blockReacquisition(claim);
    Set<String> keys = holdings.release(tokens).keySet();
    return session
        .sendUntilAcknowledged(call)
        .whenComplete((done, sessionEnded) -> {
          holdings.onReleased(keys);
          unblock.run();
        });
  }

  /**
   * Waits for a release.
   *
   * @throws MusterException {@link MusterException#UNAVAILABLE} after the operation timeout; the
   *     release continues in the background
   */
  <T> T await(Object subject, CompletableFuture<T> done) {
    return context.join(
        done,
        context.operationTimeoutMillis(),
        () -> subject + " is still being released: no server responded");
  }
}
