package dev.muster.bridge.engine;

import dev.muster.bridge.engine.CopyPlan.Put;
import dev.muster.bridge.engine.RegionExport.Exported;
import dev.muster.bridge.engine.RegionExport.RemovedCopy;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.core.LimitExceededException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends a bridge's writes to another region, with at most one request per pass, and blocks until it
 * has been answered. An idle bridge only renews the lease of its copies.
 */
final class RegionExporter {
  private static final long RENEW_MILLIS = RegionMonitor.SILENCE_MILLIS / 5;
  private static final int BATCH_BYTES_MAX = 1 << 20;

  private final SyncContext context;
  private final Bridge bridge;
  private final RemoteRegion region;
  private final Map<Attempt, Rejection> rejections = new HashMap<>();
  private @Nullable Long renewedMillis;

  /** A put. A changed original has a new mark, so its put is not mistaken for a repetition. */
  private record Attempt(String service, String id, OriginMark mark) {}

  private record Rejection(Problem problem, long repeatMillis) {}

  RegionExporter(SyncContext context, Bridge bridge, RemoteRegion region) {
    this.context = context;
    this.bridge = bridge;
    this.region = region;
  }

  /**
   * Sends as much of the plans as fits into a request, and leaves the rest to the next pass.
   * Removals and updates go first, so that a large export does not delay a change of health.
   */
  SyncResult write(Map<String, CopyPlan> plans) {
    long now = context.monotonicMillis();
    rejections.values().removeIf(rejection -> now >= rejection.repeatMillis);
    Batch batch = new Batch();
    SyncResult result = batch.result;
    plans.forEach((service, plan) -> {
      result.copies += plan.unchanged();
      result.addUnplaced(service, plan);
      // The other region removes a registration that is left behind once it gets the put.
      plan.removals().stream()
          .filter(entry -> !entry.isKept())
          .forEach(copy -> batch.remove(service, copy));
      plan.updates().forEach(put -> batch.put(service, put));
    });
    plans.forEach((service, plan) -> plan.additions().forEach(put -> batch.put(service, put)));
    boolean isRenewalDue =
        result.copies > 0 && (renewedMillis == null || now - renewedMillis >= RENEW_MILLIS);
    if (batch.size() > 0 || isRenewalDue) {
      send(batch, now);
    }
    return result;
  }

  private void send(Batch batch, long nowMillis) {
    Exported exported;
    try {
      exported =
          region.export(
              new RegionExport(
                  bridge.definition().id(),
                  bridge.settings().exportRetainSeconds(),
                  batch.puts,
                  batch.removals));
    } catch (RuntimeException failure) {
      batch.result.error = SyncContext.describe(failure);
      batch.result.hasBacklog = false;
      renewedMillis = null; // The error must not clear before a request has succeeded.
      return;
    }
    renewedMillis = nowMillis;
    batch.result.copies += exported.copies();
    batch.result.problems.addAll(exported.problems());
    for (Problem problem : exported.problems()) {
      Attempt attempt = batch.attempts.get(List.of(problem.service(), problem.id()));
      if (attempt != null) {
        rejections.put(
            attempt, new Rejection(problem, nowMillis + ExportWriter.REJECTED_RETRY_MILLIS));
      }
    }
  }

  /** The writes of one request. */
  private final class Batch {
    final SyncResult result = new SyncResult();
    final List<RegionInstance> puts = new ArrayList<>();
    final List<RemovedCopy> removals = new ArrayList<>();

    /** The puts by the service and the id of their originals. */
    final Map<List<String>, Attempt> attempts = new HashMap<>();

    private long bytes;

    int size() {
      return puts.size() + removals.size();
    }

    void remove(String service, Entry copy) {
      if (hasRoom()) {
        removals.add(new RemovedCopy(service, copy.id()));
      }
    }

    void put(String service, Put put) {
      Entry original = put.original();
      Attempt attempt = new Attempt(service, original.id(), put.mark());
      Rejection rejection = rejections.get(attempt);
      if (rejection != null) {
        result.problems.add(rejection.problem);
      } else if (hasRoom()) {
        try {
          Entry marked = original.withInstance(put.mark().addTo(original.instance()));
          puts.add(RegionInstance.of(service, marked));
          attempts.put(List.of(service, original.id()), attempt);
          bytes += marked.toRemote(service).heapBytes();
        } catch (LimitExceededException noRoomForMark) {
          result.problems.add(
              new Problem(service, original.id(), String.valueOf(noRoomForMark.getMessage())));
          if (put.replaced() != null) {
            // The old copy can no longer follow the original's health, so it must not stay.
            remove(service, put.replaced());
          }
        }
      }
    }

    private boolean hasRoom() {
      result.hasBacklog |= size() == RegionExport.COPIES_MAX || bytes >= BATCH_BYTES_MAX;
      return !result.hasBacklog;
    }
  }
}
