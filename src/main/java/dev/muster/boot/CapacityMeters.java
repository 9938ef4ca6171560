package dev.muster.boot;

import dev.muster.config.history.EvictingLedger;
import dev.muster.duty.ReportingLedger;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;

/** Exports the counters of evicted history and rejected leader tasks. */
final class CapacityMeters {
  private CapacityMeters() {}

  static void register(MeterRegistry registry, EvictingLedger store, ReportingLedger leaderTasks) {
    FunctionCounter.builder("muster.history.evictions", store, EvictingLedger::evictions)
        .description("Item histories that this node removed or shortened to free space")
        .register(registry);
    for (ReportingLedger.Reason reason : ReportingLedger.Reason.values()) {
      FunctionCounter.builder(
              "muster.leader.task.rejections", leaderTasks, tasks -> tasks.rejections(reason))
          .description("Commands of leader tasks that were rejected")
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }
}
