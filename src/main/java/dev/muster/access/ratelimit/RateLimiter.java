package dev.muster.access.ratelimit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.AccessLimits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.github.bucket4j.local.LocalBucket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Enforces each {@link RequestRate} on this node with token buckets that allow bursts of {@link
 * AccessLimits#BURST_SECONDS}. Thread-safe.
 */
public final class RateLimiter {
  private volatile Buckets buckets = new Buckets(null);

  private record Key(RequestRate rate, Object subject) {}

  /** The buckets for one version of the settings. They are replaced when the settings change. */
  private record Buckets(@Nullable Node settings, Cache<Key, Bucket> byKey) {
    Buckets(@Nullable Node settings) {
      this(
          settings,
          Caffeine.newBuilder()
              .executor(Runnable::run)
              .maximumSize(Heap.scaled(AccessLimits.RATE_BUCKETS_MAX))
              .build());
    }

    Bucket of(Key key) {
      return byKey.get(key, each -> newBucket(each.rate.perSecond(settings)));
    }
  }

  static LocalBucket newBucket(long perSecond) {
    return Bucket.builder()
        .withNanosecondPrecision() // The default is the wall clock.
        .addLimit(limit ->
            limit
                .capacity(perSecond * AccessLimits.BURST_SECONDS)
                .refillGreedy(perSecond, Duration.ofSeconds(1)))
        .build();
  }

  /**
   * Counts a request.
   *
   * @param subject the identity, address or namespace; equal values share a bucket
   * @return 0 if the request is allowed, otherwise the nanoseconds until it would be
   */
  public long tryAcquire(State state, RequestRate rate, Object subject) {
    Node settings = ClusterSettings.find(state);
    Buckets current = buckets;
    if (current.settings != settings) {
      current = new Buckets(settings);
      buckets = current;
    }
    ConsumptionProbe probe = current.of(new Key(rate, subject)).tryConsumeAndReturnRemaining(1);
    return probe.isConsumed() ? 0 : Math.max(1, probe.getNanosToWaitForRefill());
  }
}
