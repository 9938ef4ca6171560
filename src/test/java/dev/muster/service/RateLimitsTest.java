package dev.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.access.ratelimit.ClusterSettings;
import dev.muster.access.ratelimit.RateLimiter;
import dev.muster.access.ratelimit.RequestRate;
import dev.muster.audit.AuditedOperation;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteQueues;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RateLimitsTest {
  private static final Precondition ANY = new Precondition.None();

  private final LocalStore store = new LocalStore();
  private final RateLimiter limiter = new RateLimiter();
  private final RateLimits limits =
      new RateLimits(AuthenticationMode.TOKENS, limiter, new SimpleMeterRegistry());

  @BeforeEach
  void allowOneRequestPerSecond() {
    new Namespaces(store).put("shop", "", ANY).join();
    new ClusterSettings(new OptimisticWriter(store, new WriteQueues()))
        .put(
            new ClusterSettings.Update(
                null, Map.of(RequestRate.NAMESPACE_WRITES, 1L, RequestRate.NAMESPACE_READS, 1L)),
            ANY,
            new AuditedOperation("test", "cluster/settings", "", "", "", Map.of()))
        .join();
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void unverifiedPushNotificationsDoNotUseUpTheNamespacesLimit() {
    Call anonymous = new Call(null, Caller.unauthenticated("127.0.0.1", ""));
    for (int i = 0; i < 100; i++) {
      limits.check(
          store.local(), anonymous, Action.SOURCE_SYNC, Addresses.namespace("shop", "source"));
    }
    assertEquals(0, limiter.tryAcquire(store.local(), RequestRate.NAMESPACE_WRITES, "shop"));
  }

  @Test
  void theEntriesOfARequestCountOnceTowardsTheirNamespace() {
    Call request =
        new Call(null, Caller.unauthenticated("127.0.0.1", "")).authenticate(() -> Identity.ANYONE);
    Consumer<CallGroup> read =
        group ->
            limits.check(store.local(), group.newEntry(), Action.READ, Addresses.services("shop"));
    CallGroup one = new CallGroup(request);
    IntStream.range(0, 100).forEach(i -> read.accept(one));

    assertThrows(
        MusterException.class,
        () -> IntStream.range(0, 100).forEach(i -> read.accept(new CallGroup(request))));
  }
}
