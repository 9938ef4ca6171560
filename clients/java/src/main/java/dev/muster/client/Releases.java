package dev.muster.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Gives back what a session holds, and goes on until the servers have heard. Thread-safe. */
final class Releases {
  private final KeptSession session;
  private final Muster.Parts parts;

  Releases(KeptSession session, Muster.Parts parts) {
    this.session = session;
    this.parts = parts;
  }

  /**
   * Holds once less what has these tokens, and releases what is not held any more by that;
   * completes once the servers have heard.
   */
  CompletableFuture<@Nullable Void> giveBack(Claim claim, Map<String, Long> tokens) {
    Runnable heard = turn(claim);
    SortedMap<Long, List<String>> byToken = new TreeMap<>();
    session
        .holdings()
        .giveBack(tokens)
        .forEach((key, token) -> byToken.computeIfAbsent(token, t -> new ArrayList<>()).add(key));
    return all(byToken.entrySet().stream()
            .map(each -> release(claim, each.getValue(), each.getKey()))
            .toList())
        .whenComplete((done, failure) -> heard.run());
  }

  private CompletableFuture<@Nullable Void> release(Claim claim, List<String> keys, long token) {
    List<String> names = keys.stream().map(Claim::name).sorted().toList();
    return releaseAll(claim, names, token)
        .handle(
            (done, sessionOver) -> {
              session.holdings().givenBack(keys);
              return null;
            });
  }

  /**
   * All at once; where that is refused, one by one: an operator may have released some of them, and
   * the others are held still.
   */
  private CompletableFuture<@Nullable Void> releaseAll(
      Claim claim, List<String> names, long token) {
    return session
        .persist(claim.release(names, session.id(), token))
        .thenCompose(
            answer ->
                answer.isDone() || names.size() == 1
                    ? CompletableFuture.completedFuture(null)
                    : all(
                        names.stream()
                            .map(name -> releaseAll(claim, List.of(name), token))
                            .toList()));
  }

  private static CompletableFuture<@Nullable Void> all(List<? extends CompletableFuture<?>> each) {
    return CompletableFuture.allOf(each.toArray(CompletableFuture<?>[]::new));
  }

  /**
   * What can be had once is asked for again only when the servers have heard that it was given
   * back: late, that could end what was got since.
   *
   * @return to be run when they have
   */
  private Runnable turn(Claim claim) {
    return claim.kind().isReentrant() ? () -> {} : session.holdings().turn(claim.keys()).done();
  }

  /** Gives back what has these tokens by a call that does more than that. */
  CompletableFuture<Answer> end(Claim claim, Map<String, Long> tokens, Call call) {
    Holdings holdings = session.holdings();
    Runnable heard = turn(claim);
    Set<String> keys = holdings.giveBack(tokens).keySet();
    return session
        .persist(call)
        .whenComplete(
            (done, sessionOver) -> {
              holdings.givenBack(keys);
              heard.run();
            });
  }

  /**
   * Waits until it is given back.
   *
   * @throws MusterException {@link MusterException#UNAVAILABLE} if that takes longer than the
   *     operation time-out; it goes on then
   */
  <T> T await(Object what, CompletableFuture<T> done) {
    return parts.join(
        done,
        parts.operationTimeoutMillis(),
        () -> what + " is still being released: no server responded");
  }
}
