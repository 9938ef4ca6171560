package dev.muster.protocol.http;

import dev.muster.error.MusterException;
import dev.muster.service.Errors;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.UnavailableException;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the memory of large request bodies on a node, from arrival until response. */
public final class BodyBudget {
  /** Smaller bodies, such as heartbeats, registrations and most items, are never rejected. */
  static final int EXEMPT_BYTES = 16 << 10;

  private static final String KEY = BodyBudget.class.getName();
  private static final AtomicLong TOTAL_RESERVED_BYTES = new AtomicLong();

  private final AtomicLong reservedBytes = new AtomicLong();

  /** Tries to grow the reservation to the body's size, capped at half of the budget. */
  boolean reserve(RoutingContext context, long bytes) {
    long additionalBytes = Math.min(bytes, Heap.REQUEST_BODY_BYTES / 2) - reservedBytes.get();
    if (bytes <= EXEMPT_BYTES || additionalBytes <= 0) {
      return true;
    }
    if (context.response().closed()) {
      return false;
    }
    if (reservedBytes.getAndAdd(additionalBytes) == 0) {
      context.put(KEY, this).addEndHandler(ended -> release());
    }
    if (TOTAL_RESERVED_BYTES.addAndGet(additionalBytes) <= Heap.REQUEST_BODY_BYTES) {
      return true;
    }
    release();
    return false;
  }

  /** Releases early, for a long poll that does not keep its body while it waits. */
  public static void release(RoutingContext context) {
    BodyBudget budget = context.get(KEY);
    if (budget != null) {
      budget.release();
    }
  }

  private void release() {
    TOTAL_RESERVED_BYTES.addAndGet(-reservedBytes.getAndSet(0));
  }

  static MusterException exhausted() {
    return Errors.of(
        new UnavailableException(
            UnavailableException.Outcome.NOT_DONE,
            "This node is handling too many large requests. Try again."));
  }
}
