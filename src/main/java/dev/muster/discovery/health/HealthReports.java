package dev.muster.discovery.health;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.DiscoveryErrors;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the health that instances report in their heartbeats. Thread-safe and non-blocking.
 * Futures fail like those of {@link ReplicatedStore}, or with a {@link MusterException}.
 */
public final class HealthReports {
  private final ReplicatedStore store;
  private final InstanceStatusWriter statusWriter;
  private final LongSupplier clockMillis;

  public HealthReports(
      ReplicatedStore store, InstanceStatusWriter statusWriter, LongSupplier clockMillis) {
    this.store = store;
    this.statusWriter = statusWriter;
    this.clockMillis = clockMillis;
  }

  /**
   * A heartbeat's report.
   *
   * @param replacesOutput whether to store the output even if the health stays the same
   */
  public record HealthReport(Health health, String output, boolean replacesOutput) {
    public HealthReport(Health health, String output) {
      this(health, output, false);
    }

    /**
     * Parses a report. Long output is truncated later rather than rejected, so that it cannot make
     * a heartbeat fail.
     *
     * @throws InvalidInstanceException if the status is unknown
     */
    public static HealthReport of(@Nullable String status, @Nullable String output) {
      Health health =
          switch (status == null ? "" : status) {
            case "pass" -> Health.PASSING;
            case "warn" -> Health.WARNING;
            case "fail" -> Health.CRITICAL;
            default ->
                throw new InvalidInstanceException("status", "must be 'pass', 'warn' or 'fail'");
          };
      return new HealthReport(health, output == null ? "" : output);
    }
  }

  /**
   * The effect of a report.
   *
   * @param changed whether the report changed the status
   * @param heldBackMillis how much longer {@link FlapDamping} delays the recovery. The instance
   *     must report it again after that time.
   */
  public record ReportResult(boolean changed, long heldBackMillis) {}

  /** Records a report. A report that changes nothing writes nothing. */
  public CompletableFuture<ReportResult> record(InstanceKey key, HealthReport report) {
    return record(key, report, any -> true)
        .thenApply(result -> {
          if (result == null) {
            throw DiscoveryErrors.unknownInstance(key);
          }
          return result;
        });
  }

  /** Records a report for one registration. Yields null if that has been removed or replaced. */
  public CompletableFuture<@Nullable ReportResult> record(
      InstanceKey key, HealthReport report, LongPredicate isCreatedRevision) {
    AtomicLong heldBackMillis = new AtomicLong();
    Supplier<CompletableFuture<InstanceStatusWriter.UpdateOutcome>> attempt =
        () -> {
          Node node = store.local().tree().find(key.path());
          return node == null || !isCreatedRevision.test(node.stat().createdRevision())
              ? CompletableFuture.completedFuture(InstanceStatusWriter.UpdateOutcome.GONE)
              : statusWriter.update(
                  key,
                  node.stat().createdRevision(),
                  status -> applyReport(key, status, report, Safeguards.of(node), heldBackMillis));
        };
    return attempt
        .get()
        .thenCompose(outcome ->
            outcome == InstanceStatusWriter.UpdateOutcome.WRITTEN
                ? CompletableFuture.completedFuture(outcome)
                // The local state may lack a report that another node just wrote.
                : store.linearizable().thenCompose(latest -> attempt.get()))
        .thenApply(outcome ->
            switch (outcome) {
              case WRITTEN -> new ReportResult(heldBackMillis.get() == 0, heldBackMillis.get());
              case UNCHANGED -> new ReportResult(false, heldBackMillis.get());
              case GONE -> null;
            });
  }

  /**
   * Returns the status after a report, which also restores the lease. Flap damping may ignore it,
   * and then sets {@code heldBackMillis} to the delay.
   */
  private InstanceStatus applyReport(
      InstanceKey key,
      InstanceStatus status,
      HealthReport report,
      Safeguards safeguards,
      AtomicLong heldBackMillis) {
    long now = clockMillis.getAsLong();
    InstanceStatus updated =
        status
            .withComponentHealth(InstanceStatus.HEARTBEAT, report.health(), report.output(), now)
            .withComponentHealth(
                InstanceStatus.LEASE, Health.PASSING, InstanceStatus.HEARTBEATS_RESUMED, now);
    if (report.replacesOutput()) {
      updated = updated.withComponentOutput(InstanceStatus.HEARTBEAT, report.output(), now);
    }
    boolean isBetter = updated.health().compareTo(status.health()) < 0;
    long hold =
        isBetter
                && status.protectedBy() == null
                && safeguards.flapDamping()
                && FlapDamping.isFlapping(status.history(), now)
                && FlapDamping.hasSubstitute(key, store.local())
            ? FlapDamping.remainingMillis(status.history(), now)
            : 0;
    heldBackMillis.set(hold);
    if (hold > 0) {
      return status;
    }
    return updated.protectedBy() == null ? updated : updated.withProtection(null);
  }
}
