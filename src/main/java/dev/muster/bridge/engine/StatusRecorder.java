package dev.muster.bridge.engine;

import dev.muster.bridge.engine.BridgeStatus.Failure;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.outbox.EventType;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Stores a bridge's status when it changes. Emits {@code bridge.failed} once a failure has lasted
 * for some time, and {@code bridge.recovered} when that failure ends. Writes block.
 */
final class StatusRecorder {
  /** How long a bridge must fail before webhooks are notified. */
  static final long NOTIFY_MILLIS = 10_000;

  /**
   * How often the stored message of a continuing failure is replaced. The message may differ in
   * every pass, and storing each one would write to the Raft log every second.
   */
  static final long ERROR_REFRESH_MILLIS = 60_000;

  private static final Logger LOG = Logger.getLogger(StatusRecorder.class);

  private final SyncContext context;
  private final Bridge bridge;
  private @Nullable Long lastSuccessMillis;
  private long errorStoredMillis;

  StatusRecorder(SyncContext context, Bridge bridge) {
    this.context = context;
    this.bridge = bridge;
  }

  /** Returns the status in this node's latest state. */
  BridgeStatus stored() {
    Bridge current = Bridge.find(context.store().local(), bridge.namespace(), bridge.name());
    return current == null ? BridgeStatus.NEW : current.status();
  }

  /**
   * Records that the current registry may hold copies, so that they are removed when the registry
   * is retired. This must succeed before the first export.
   *
   * @return false if the leader has been deposed or the definition has changed
   */
  boolean recordExport() {
    BridgeStatus before = stored();
    int generation = bridge.definition().target().generation();
    if (before.exportGeneration() == generation) {
      return true;
    }
    return context.commit(
        bridge, List.of(bridge.putStatus(before.withExportGeneration(generation))));
  }

  /**
   * Stores the result of a pass unless it equals the stored status. An event for webhooks commits
   * together with the status. Has no effect if the leader has been deposed or the definition has
   * changed.
   *
   * @param error why the pass failed, or null if it succeeded
   * @param retainedSinceMillis since when the registry has been unreadable, or null if the pass
   *     read it
   */
  void record(
      int imported,
      int exported,
      List<Problem> problems,
      @Nullable String error,
      @Nullable Long retainedSinceMillis) {
    long now = context.clock().millis();
    BridgeStatus before = stored();
    Failure failure = error == null ? null : failure(before, error, retainedSinceMillis);
    if (error == null) {
      lastSuccessMillis = now;
    }
    boolean isNewPhase = before.revision() == 0 || (before.failure() == null) != (failure == null);
    BridgeStatus after =
        new BridgeStatus(
            bridge.revision(),
            isNewPhase ? now : before.sinceMillis(),
            failure,
            imported,
            exported,
            problems.stream()
                .sorted(Comparator.comparing(Problem::service).thenComparing(Problem::id))
                .limit(BridgeStatus.PROBLEMS_MAX)
                .map(StatusRecorder::shorten)
                .toList(),
            problems.size(),
            before.exportGeneration());
    if (after.equals(before)) {
      return;
    }
    List<Change> changes = new ArrayList<>(List.of(bridge.putStatus(after)));
    Notification event = isNotified(before) == isNotified(after) ? null : event(failure);
    if (event != null) {
      changes.addAll(Outbox.emit(context.store().local(), event));
    }
    boolean isStored = context.commit(bridge, changes);
    if (isStored && event != null) {
      LOG.warnf("Namespace '%s': %s", bridge.namespace(), event.summary());
    }
  }

  /**
   * Returns a new failure, or the stored one brought up to date if the bridge was already failing.
   */
  private Failure failure(BridgeStatus status, String error, @Nullable Long retainedSinceMillis) {
    long now = context.monotonicMillis();
    Failure before = status.failure();
    if (before == null) {
      errorStoredMillis = now;
      return new Failure(error, lastSuccessMillis, retainedSinceMillis, false);
    }
    boolean refresh =
        status.revision() != bridge.revision() || now - errorStoredMillis >= ERROR_REFRESH_MILLIS;
    if (refresh) {
      errorStoredMillis = now;
    }
    return new Failure(
        refresh ? error : before.error(),
        before.lastSuccessMillis(),
        retainedSinceMillis,
        before.notified() || context.clock().ageMillis(status.sinceMillis()) >= NOTIFY_MILLIS);
  }

  private static boolean isNotified(BridgeStatus status) {
    return status.failure() != null && status.failure().notified();
  }

  private Notification event(@Nullable Failure failure) {
    String subject = "The bridge " + bridge.name();
    return failure == null
        ? new Notification(
            EventType.BRIDGE_RECOVERED,
            bridge.namespace(),
            subject + " works again",
            Map.of("bridge", bridge.name()))
        : new Notification(
            EventType.BRIDGE_FAILED,
            bridge.namespace(),
            subject + " is failing: " + failure.error(),
            Map.of("bridge", bridge.name(), "error", failure.error()));
  }

  private static Problem shorten(Problem problem) {
    return new Problem(
        SyncContext.shorten(problem.service()),
        SyncContext.shorten(problem.id()),
        SyncContext.shorten(problem.detail()));
  }
}
