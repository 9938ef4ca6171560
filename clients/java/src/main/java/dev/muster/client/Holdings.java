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
 * What one session holds, as far as the client knows, and how many times; and whose turn it is to
 * ask for more: of one lock one at a time, as a session has one place in its queue, which whoever
 * gives up leaves. Thread-safe; all by key, {@code shop/locks/orders}.
 */
final class Holdings {
  /**
   * What is held.
   *
   * @param claim by which it was got
   * @param times that it was got and not given back
   */
  private record Holding(long token, Claim claim, int times) {
    Holding with(int more) {
      return new Holding(token, claim, times + more);
    }
  }

  private final Map<String, Holding> holdings = new HashMap<>();
  private final Map<String, CompletableFuture<@Nullable Void>> lastTurns = new HashMap<>();

  /** The newest token that was given back, as long as an answer may come that still tells it. */
  private final Map<String, Long> returned = new HashMap<>();

  /** How many requests are under way that give one back. */
  private final Map<String, Integer> returning = new HashMap<>();

  /**
   * A turn to ask for something.
   *
   * @param ready completes when it has come
   * @param done ends it, also before it came
   */
  record Turn(CompletableFuture<@Nullable Void> ready, Runnable done) {}

  /** Stands in line, of all of these at once: so nobody waits for somebody who waits for it. */
  synchronized Turn turn(Collection<String> keys) {
    List<CompletableFuture<?>> before = new ArrayList<>();
    CompletableFuture<@Nullable Void> over = new CompletableFuture<>();
    for (String key : keys) {
      CompletableFuture<?> last = lastTurns.put(key, over);
      if (last != null) {
        before.add(last);
      }
    }
    CompletableFuture<@Nullable Void> ready =
        CompletableFuture.allOf(before.toArray(CompletableFuture<?>[]::new));
    return new Turn(
        ready,
        () -> {
          var unused = ready.whenComplete((come, failure) -> end(keys, over));
        });
  }

  private void end(Collection<String> keys, CompletableFuture<@Nullable Void> over) {
    synchronized (this) {
      for (String key : keys) {
        if (lastTurns.remove(key, over)) {
          forgetReturned(key);
        }
      }
    }
    over.complete(null); // not under the lock: the next one begins there and then
  }

  private void forgetReturned(String key) {
    if (!lastTurns.containsKey(key) && !returning.containsKey(key)) {
      returned.remove(key);
    }
  }

  /**
   * Demands that the session may get this, as far as it is known here.
   *
   * @throws MusterException {@link MusterException#CLAIM_DIFFERS} if it has what can be had once
   */
  void demandMayGet(Claim claim) {
    if (!claim.kind().isReentrant() && hasAny(claim.keys())) {
      throw new MusterException(
          MusterException.CLAIM_DIFFERS,
          "the session already holds or awaits part of " + claim + "; release it first");
    }
  }

  /**
   * Holds once more what is held in just this way, without asking anybody.
   *
   * @return its tokens; empty if the servers have to be asked
   */
  synchronized Optional<SortedMap<String, Long>> again(Claim claim) {
    SortedMap<String, Long> tokens = new TreeMap<>();
    for (String key : claim.keys()) {
      Holding holding = holdings.get(key);
      if (holding == null || !holding.claim().equals(claim)) {
        return Optional.empty();
      }
      tokens.put(key, holding.token());
    }
    tokens.forEach((key, token) -> holdings.computeIfPresent(key, (k, held) -> held.with(1)));
    return Optional.of(tokens);
  }

  /**
   * A server has granted this; it is held once more, whether or not it was held already.
   *
   * @return false if it was given back meanwhile: then nothing is held by this
   */
  synchronized boolean grant(Claim claim, Map<String, Long> granted) {
    for (Map.Entry<String, Long> each : granted.entrySet()) {
      if (each.getValue() <= returned.getOrDefault(each.getKey(), -1L)) {
        return false;
      }
    }
    granted.forEach(
        (key, token) -> {
          Holding held = holdings.get(key);
          holdings.put(
              key,
              held != null && held.token() == token ? held.with(1) : new Holding(token, claim, 1));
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

  synchronized boolean hasAny(Collection<String> keys) {
    return keys.stream().anyMatch(holdings::containsKey);
  }

  /**
   * Holds what has these tokens once less.
   *
   * @return what is not held any more by that: it is to be released
   */
  synchronized Map<String, Long> giveBack(Map<String, Long> held) {
    Map<String, Long> given = new HashMap<>();
    held.forEach(
        (key, token) -> {
          Holding holding = holdings.get(key);
          if (holding == null || holding.token() != token) {
            return;
          }
          if (holding.times() > 1) {
            holdings.put(key, holding.with(-1));
            return;
          }
          holdings.remove(key);
          returned.merge(key, token, Math::max);
          returning.merge(key, 1, Integer::sum);
          given.put(key, token);
        });
    return given;
  }

  /** A server has heard of it. */
  synchronized void givenBack(Collection<String> keys) {
    for (String key : keys) {
      returning.computeIfPresent(key, (k, count) -> count == 1 ? null : count - 1);
      forgetReturned(key);
    }
  }

  /** The servers say that these are not held any more. */
  synchronized void lost(Map<String, Long> held) {
    held.forEach(
        (key, token) -> {
          if (isHeld(key, token)) {
            holdings.remove(key);
          }
        });
  }
}
