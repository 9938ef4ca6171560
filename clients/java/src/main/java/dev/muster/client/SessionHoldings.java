package dev.muster.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what a session holds and how many times, by keys such as {@code shop/locks/orders}. Also
 * serializes acquisitions of the same key: the session has only one position in a wait queue, and
 * an attempt that gives up removes it. Thread-safe.
 */
final class SessionHoldings {
  /**
   * A held claim.
   *
   * @param holdCount the number of acquisitions that have not been released
   */
  private record Holding(long token, Claim claim, int holdCount) {
    Holding plus(int delta) {
      return new Holding(token, claim, holdCount + delta);
    }
  }

  private final Map<String, Holding> holdings = new HashMap<>();
  private final Map<String, CompletableFuture<@Nullable Void>> lastTurns = new HashMap<>();

  /** The newest released token, retained while a late response could still grant it. */
  private final Map<String, Long> releasedTokens = new HashMap<>();

  /** The number of in-flight release requests. */
  private final Map<String, Integer> pendingReleases = new HashMap<>();

  /**
   * The exclusive right to send requests for some keys.
   *
   * @param ready completes when the earlier turns have ended
   * @param done ends the turn, and may run before it is ready
   */
  record Turn(CompletableFuture<@Nullable Void> ready, Runnable done) {}

  /** Queues for all keys atomically, so that turns cannot deadlock. */
  synchronized Turn enqueue(Collection<String> keys) {
    List<CompletableFuture<?>> before = new ArrayList<>();
    CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
    for (String key : keys) {
      CompletableFuture<?> last = lastTurns.put(key, finished);
      if (last != null) {
        before.add(last);
      }
    }
    CompletableFuture<@Nullable Void> ready =
        CompletableFuture.allOf(before.toArray(CompletableFuture<?>[]::new));
    return new Turn(
        ready,
        () -> {
          var unused = ready.whenComplete((ignored, failure) -> endTurn(keys, finished));
        });
  }

  private void endTurn(Collection<String> keys, CompletableFuture<@Nullable Void> finished) {
    synchronized (this) {
      for (String key : keys) {
        if (lastTurns.remove(key, finished)) {
          pruneReleasedToken(key);
        }
      }
    }
    finished.complete(null); // Outside the lock, because the next turn runs synchronously.
  }

  private void pruneReleasedToken(String key) {
    if (!lastTurns.containsKey(key) && !pendingReleases.containsKey(key)) {
      releasedTokens.remove(key);
    }
  }

  /**
   * Checks locally that the session may acquire this claim.
   *
   * @throws MusterException {@link MusterException#CLAIM_DIFFERS} if it is held and not reentrant
   */
  void checkCanAcquire(Claim claim) {
    if (!claim.primitive().isReentrant() && hasAny(claim.keys())) {
      throw new MusterException(
          MusterException.CLAIM_DIFFERS,
          "the session already holds or awaits part of " + claim + "; release it first");
    }
  }

  /**
   * Reacquires an identical claim without a request.
   *
   * @return the tokens, or empty if a request is needed
   */
  synchronized Optional<SortedMap<String, Long>> reacquire(Claim claim) {
    SortedMap<String, Long> tokens = new TreeMap<>();
    for (String key : claim.keys()) {
      Holding holding = holdings.get(key);
      if (holding == null || !holding.claim().equals(claim)) {
        return Optional.empty();
      }
      tokens.put(key, holding.token());
    }
    tokens.forEach((key, token) -> holdings.computeIfPresent(key, (k, held) -> held.plus(1)));
    return Optional.of(tokens);
  }

  /**
   * Records a grant from a server, and increments the hold count.
   *
   * @return false if the token has been released since, in which case nothing is recorded
   */
  synchronized boolean grant(Claim claim, Map<String, Long> granted) {
    for (Map.Entry<String, Long> each : granted.entrySet()) {
      if (each.getValue() <= releasedTokens.getOrDefault(each.getKey(), -1L)) {
        return false;
      }
    }
    granted.forEach((key, token) -> {
      Holding held = holdings.get(key);
      holdings.put(
          key, held != null && held.token() == token ? held.plus(1) : new Holding(token, claim, 1));
    });
    return true;
  }

  synchronized boolean has(Map<String, Long> held) {
    return held.entrySet().stream().allMatch(each -> isHeld(each.getKey(), each.getValue()));
  }

  private boolean isHeld(String key, long token) {
    Holding holding = holdings.get(key);
    return holding != null && holding.token() == token;
  }

  /** Returns whether the session holds a lock, a permit or leadership: the reentrant claims. */
  synchronized boolean holdsLocks() {
    return holdings.values().stream().anyMatch(held -> held.claim().primitive().isReentrant());
  }

  synchronized boolean hasAny(Collection<String> keys) {
    return keys.stream().anyMatch(holdings::containsKey);
  }

  /**
   * Decrements the hold count of these tokens.
   *
   * @return the tokens whose count reached zero, which the caller must release on the servers
   */
  synchronized Map<String, Long> release(Map<String, Long> held) {
    Map<String, Long> freed = new HashMap<>();
    held.forEach((key, token) -> {
      Holding holding = holdings.get(key);
      if (holding == null || holding.token() != token) {
        return;
      }
      if (holding.holdCount() > 1) {
        holdings.put(key, holding.plus(-1));
        return;
      }
      holdings.remove(key);
      releasedTokens.merge(key, token, Math::max);
      pendingReleases.merge(key, 1, Integer::sum);
      freed.put(key, token);
    });
    return freed;
  }

  /** Records that a server has acknowledged the release. */
  synchronized void onReleased(Collection<String> keys) {
    for (String key : keys) {
      pendingReleases.computeIfPresent(key, (k, count) -> count == 1 ? null : count - 1);
      pruneReleasedToken(key);
    }
  }

  /** Drops tokens that the servers reported as stale. */
  synchronized void markLost(Map<String, Long> held) {
    held.forEach((key, token) -> {
      if (isHeld(key, token)) {
        holdings.remove(key);
      }
    });
  }
}
