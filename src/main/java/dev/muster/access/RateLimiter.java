package dev.muster.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Counts what this node is asked for against each {@link Rate}, with room for bursts of {@link
 * AccessLimits#BURST_SECONDS}. From any thread.
 */
public final class RateLimiter {
  private volatile Buckets buckets = new Buckets(null);

  private record Key(Rate rate, Object whose) {}

  /** All of them, for as long as the settings are the same. */
  private record Buckets(@Nullable Node settings, Cache<Key, Bucket> byKey) {
    Buckets(@Nullable Node settings) {
      this(
          settings,
          Caffeine.newBuilder()
              .executor(Runnable::run)
              .maximumSize(Heap.scaled(AccessLimits.RATED_MAX))
              .build());
    }

    Bucket of(Key key) {
      return byKey.get(key, each -> full(each.rate.perSecond(settings)));
    }

    private static Bucket full(long perSecond) {
      return Bucket.builder()
          .addLimit(
              limit ->
                  limit
                      .capacity(perSecond * AccessLimits.BURST_SECONDS)
                      .refillGreedy(perSecond, Duration.ofSeconds(1)))
          .build();
    }
  }

  /**
   * Counts a request.
   *
   * @param whose the identity, address or namespace; what is equal shares
   * @return 0 if there is room for it; else how many nanoseconds later there is
   */
  public long take(State state, Rate rate, Object whose) {
    Node settings = ClusterSettings.find(state);
    Buckets current = buckets;
    if (current.settings != settings) {
      current = new Buckets(settings);
      buckets = current;
    }
    ConsumptionProbe probe = current.of(new Key(rate, whose)).tryConsumeAndReturnRemaining(1);
    return probe.isConsumed() ? 0 : Math.max(1, probe.getNanosToWaitForRefill());
  }
}
