package dev.muster.webhook;

import dev.muster.outbox.Delivery;
import dev.muster.outbox.Webhook;
import dev.muster.store.core.State;
import java.util.concurrent.CompletableFuture;

/** Makes one attempt at a delivery. */
@FunctionalInterface
public interface Sender {
  /** Does not block. The result arrives within a timeout, and reports any failure as a value. */
  CompletableFuture<Delivery.Attempt> send(State state, Webhook webhook, Delivery delivery);
}
