package dev.muster.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A subscription to an effective configuration. */
public interface EffectiveWatch extends Subscription {
  /**
   * Completes when the listener has been offered the initial configuration and, if it rejected
   * that, the cached one. Stays pending while neither a server nor the cache can provide one.
   *
   * <p>Fails with a {@link MusterException} if the items cannot be merged (status 422), or if the
   * query is invalid (400) and nothing is cached. The watch continues in either case.
   */
  CompletableFuture<@Nullable Void> ready();
}
