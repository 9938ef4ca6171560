package dev.muster.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.AccessLimits;
import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Address;
import dev.muster.access.ratelimit.ClusterSettings;
import dev.muster.access.ratelimit.RateLimiter;
import dev.muster.access.ratelimit.RequestRate;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/** Applies this node's request rate limits per identity and per namespace. */
@Singleton
public class RateLimits {
  private static final Logger LOG = Logger.getLogger("muster");

  private final AuthenticationMode authenticationMode;
  private final RateLimiter limiter;
  private final MeterRegistry metrics;
  private final Cache<Object, Boolean> recentlyLogged =
      Caffeine.newBuilder()
          .maximumSize(Heap.scaled(AccessLimits.RATE_BUCKETS_MAX))
          .expireAfterWrite(Duration.ofMillis(AccessLimits.RATE_LOG_INTERVAL_MILLIS))
          .build();

  public RateLimits(
      AuthenticationMode authenticationMode, RateLimiter limiter, MeterRegistry metrics) {
    this.authenticationMode = authenticationMode;
    this.limiter = limiter;
    this.metrics = metrics;
    for (RequestRate rate : RequestRate.values()) {
      rejections(rate); // Exports 0 before the first rejection.
    }
  }

  /** Counts an operation, and fails with {@link ErrorCode#TOO_MANY_REQUESTS} above a limit. */
  void check(State state, Call call, Action action, Address resource) {
    Caller caller = call.caller();
    Identity identity = caller.identity();
    boolean anonymous = identity.kind() == Identity.Kind.ANYONE;
    // Loopback clients share one address, so a limit could not tell them apart.
    if (!action.isRateLimited()
        || (anonymous && authenticationMode == AuthenticationMode.THIS_MACHINE)) {
      return;
    }
    boolean write = action.countsAsWrite();
    if (!call.isEntry()) {
      acquireOrThrow(
          state,
          write ? RequestRate.IDENTITY_WRITES : RequestRate.IDENTITY_READS,
          anonymous ? Caller.network(caller.address()) : identity,
          anonymous ? caller.address() : identity.name());
    }
    String namespace = Addresses.namespaceOf(resource);
    // Anyone can send a push notification, which must not use up the limit of the real writers.
    if (namespace != null
        && identity != Caller.UNAUTHENTICATED
        && NamespaceNodes.isName(namespace)
        && NamespaceNodes.exists(state, namespace)
        && call.countsTowards(namespace)) {
      acquireOrThrow(
          state,
          write ? RequestRate.NAMESPACE_WRITES : RequestRate.NAMESPACE_READS,
          namespace,
          namespace);
    }
  }

  private void acquireOrThrow(State state, RequestRate rate, Object key, String name) {
    long waitNanos = limiter.tryAcquire(state, rate, key);
    if (waitNanos == 0) {
      return;
    }
    rejections(rate).increment();
    long perSecond = ClusterSettings.perSecond(state, rate);
    String detail =
        "'%s' exceeded the rate limit of %d %s per second".formatted(name, perSecond, rate.text());
    if (recentlyLogged.asMap().putIfAbsent(List.of(rate, key), true) == null) {
      LOG.warn(detail);
    }
    throw new MusterException(
            ErrorCode.TOO_MANY_REQUESTS,
            detail + ". Send fewer requests or raise the limit at /api/v1/cluster/settings.")
        .with("limit", rate.text())
        .with("max", perSecond)
        .header("Retry-After", Long.toString(1 + TimeUnit.NANOSECONDS.toSeconds(waitNanos)));
  }

  private Counter rejections(RequestRate rate) {
    return Counter.builder("muster.requests.limited")
        .description("Requests rejected by a rate limit; the log identifies the callers")
        .tag("limit", rate.text())
        .register(metrics);
  }
}
