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
 * Enforces each {@link Rate} on this node with token buckets that allow bursts of {@link
 * AccessLimits#BURST_SECONDS}. Thread-safe.
 */
public final class RateLimiter {
  private volatile Buckets buckets = new Buckets(null);

  private record Key(Rate rate, Object whose) {}

  /** The buckets for one version of the settings. They are replaced when the settings change. */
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
   * @param whose the identity, address or namespace; equal values share a bucket
   * @return 0 if the request is allowed, otherwise the nanoseconds until it would be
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
