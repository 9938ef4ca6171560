package dev.muster.discovery;

import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the health that instances report in their heartbeats. Thread-safe and non-blocking.
 * Futures fail like those of {@link ReplicatedStore}, or with a {@link MusterException}.
 */
public final class LeaseReports {
  private final ReplicatedStore store;
  private final Verdicts verdicts;
  private final LongSupplier clockMillis;

  public LeaseReports(ReplicatedStore store, Verdicts verdicts, LongSupplier clockMillis) {
    this.store = store;
    this.verdicts = verdicts;
    this.clockMillis = clockMillis;
  }

  /** The health that an instance reports. */
  public record Told(Health health, String output) {
    /**
     * Parses a report. Long output is truncated later rather than rejected, so that it cannot make
     * a heartbeat fail.
     *
     * @throws InvalidInstanceException if the status is unknown
     */
    public static Told of(@Nullable String status, @Nullable String output) {
      return new Told(health(status), output == null ? "" : output);
    }

    private static Health health(@Nullable String status) {
      return switch (status == null ? "" : status) {
        case "pass" -> Health.PASSING;
        case "warn" -> Health.WARNING;
        case "fail" -> Health.CRITICAL;
        default -> throw new InvalidInstanceException("status", "must be 'pass', 'warn' or 'fail'");
      };
    }
  }

  /**
   * The effect of a report.
   *
   * @param isNews whether the report changed the status
   * @param heldBackMillis how much longer {@link FlapDamping} delays the recovery. The instance
   *     must report it again after that time.
   */
  public record Heard(boolean isNews, long heldBackMillis) {}

  /** Records a report. A report that does not change the health writes nothing. */
  public CompletableFuture<Heard> tell(InstanceKey key, Told told) {
    AtomicLong heldBackMillis = new AtomicLong();
    return tellOnce(key, told, heldBackMillis)
        .thenCompose(
            outcome ->
                outcome == Verdicts.Outcome.WRITTEN
                    ? CompletableFuture.completedFuture(outcome)
                    // The local state may lack a report that another node just wrote.
                    : store
                        .linearizable()
                        .thenCompose(fresh -> tellOnce(key, told, heldBackMillis)))
        .thenApply(
            outcome ->
                switch (outcome) {
                  case WRITTEN -> new Heard(heldBackMillis.get() == 0, heldBackMillis.get());
                  case UNCHANGED -> new Heard(false, heldBackMillis.get());
                  case GONE -> throw DiscoveryErrors.unknownInstance(key);
                });
  }

  /**
   * Applies the report to the local state, and sets {@code heldBackMillis} to the resulting delay.
   */
  private CompletableFuture<Verdicts.Outcome> tellOnce(
      InstanceKey key, Told told, AtomicLong heldBackMillis) {
    Node node = store.local().tree().find(key.path());
    return node == null
        ? CompletableFuture.completedFuture(Verdicts.Outcome.GONE)
        : verdicts.update(
            key,
            node.stat().createdRevision(),
            status -> told(status, told, Safeguards.of(node), heldBackMillis));
  }

  /**
   * Returns the status after a report, which also restores the lease. Flap damping may ignore it.
   */
  private InstanceStatus told(
      InstanceStatus status, Told told, Safeguards safeguards, AtomicLong heldBackMillis) {
    long now = clockMillis.getAsLong();
    InstanceStatus heard =
        status
            .with(InstanceStatus.HEARTBEAT, told.health(), told.output(), now)
            .with(InstanceStatus.LEASE, Health.PASSING, StatusWording.HEARTBEATS_RESUMED, now);
    boolean isBetter = heard.health().compareTo(status.health()) < 0;
    long hold =
        isBetter && status.kept() == null && safeguards.flapDamping()
            ? FlapDamping.leftMillis(status.history(), now)
            : 0;
    heldBackMillis.set(hold);
    if (hold > 0) {
      return status;
    }
    return heard.kept() == null ? heard : heard.withKept(null);
  }
}
