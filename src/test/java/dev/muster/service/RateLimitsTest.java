package dev.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.ratelimit.ClusterSettings;
import dev.muster.access.ratelimit.RateLimiter;
import dev.muster.access.ratelimit.RequestRate;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.namespace.Namespaces;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RateLimitsTest {
  private static final Precondition ANY = new Precondition.None();

  @Test
  void unverifiedPushNotificationsDoNotUseUpTheNamespacesLimit() {
    try (var store = new LocalStore()) {
      new Namespaces(store).put("shop", "", ANY).join();
      new ClusterSettings(new OptimisticWriter(store, new WriteQueues()))
          .put(
              new ClusterSettings.Update(null, Map.of(RequestRate.NAMESPACE_WRITES, 1L)),
              ANY,
              new AuditedOperation("test", "cluster/settings", "", "", "", Map.of()))
          .join();
      var limiter = new RateLimiter();
      var limits = new RateLimits(AuthenticationMode.TOKENS, limiter, new SimpleMeterRegistry());
      Caller anonymous = Caller.unauthenticated("127.0.0.1", "");
      for (int i = 0; i < 100; i++) {
        limits.check(
            store.local(), anonymous, Action.SOURCE_SYNC, Addresses.namespace("shop", "source"));
      }
      assertEquals(0, limiter.tryAcquire(store.local(), RequestRate.NAMESPACE_WRITES, "shop"));
    }
  }
}
