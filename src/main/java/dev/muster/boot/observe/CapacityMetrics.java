package dev.muster.boot.observe;

import dev.muster.config.history.EvictingStore;
import dev.muster.store.leader.ReportingStore;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;

/** Exports the counters of evicted history and rejected leader tasks. */
public final class CapacityMetrics {
  private CapacityMetrics() {}

  public static void register(
      MeterRegistry registry, EvictingStore store, ReportingStore leaderTasks) {
    FunctionCounter.builder("muster.history.evictions", store, EvictingStore::evictions)
        .description("Item histories that this node removed or shortened to free space")
        .register(registry);
    for (ReportingStore.Reason reason : ReportingStore.Reason.values()) {
      FunctionCounter.builder(
              "muster.leader.task.rejections", leaderTasks, tasks -> tasks.rejections(reason))
          .description("Commands of leader tasks that were rejected")
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }
}
