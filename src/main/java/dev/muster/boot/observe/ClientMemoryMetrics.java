package dev.muster.boot.observe;

import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.util.Locale;

/** Exports the use of this node's {@link ClientMemory}. */
@Singleton
class ClientMemoryMetrics implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("muster.clients.memory.budget.bytes", Heap.CLIENTS, ClientMemory::budgetBytes)
        .description("The part of the heap that clients may occupy")
        .register(registry);
    for (ClientMemory.Use use : ClientMemory.Use.values()) {
      String tag = use.name().toLowerCase(Locale.ROOT);
      FunctionCounter.builder(
              "muster.clients.rejected", Heap.CLIENTS, memory -> memory.rejections(use))
          .description("Reservations that were rejected because the heap is too small")
          .tag("use", tag)
          .register(registry);
      if (use.isBudgeted()) {
        Gauge.builder("muster.clients.memory.bytes", Heap.CLIENTS, memory -> memory.usedBytes(use))
            .description("The estimated heap that is reserved for clients")
            .tag("use", tag)
            .register(registry);
      }
    }
  }
}
