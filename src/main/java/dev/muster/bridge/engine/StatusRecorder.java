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

/** Stores a bridge's status when it changes, and notifies webhooks of failures that last. */
final class StatusRecorder {
  /** How long a bridge must fail before webhooks are notified. */
  static final long NOTIFY_MILLIS = 10_000;

  /** How often the text of a lasting error is replaced. It may differ in every pass. */
  static final long ERROR_REFRESH_MILLIS = 60_000;

  private static final Logger LOG = Logger.getLogger(StatusRecorder.class);

  private final SyncContext context;
  private final Bridge bridge;
  private @Nullable Long lastSuccessMillis;
  private long errorMillis;

  StatusRecorder(SyncContext context, Bridge bridge) {
    this.context = context;
    this.bridge = bridge;
  }

  BridgeStatus stored() {
    Bridge current = Bridge.find(context.store().local(), bridge.namespace(), bridge.name());
    return current == null ? BridgeStatus.NEW : current.status();
  }

  /** Records that the registry may have copies, so that they are removed when it is retired. */
  boolean recordExport() {
    BridgeStatus before = stored();
    int generation = bridge.definition().target().generation();
    return before.exportGeneration() == generation
        || context.commit(
            bridge, List.of(bridge.putStatus(before.withExportGeneration(generation))));
  }

  /**
   * Records the result of a pass.
   *
   * @param error null if the pass succeeded
   * @param retainedSinceMillis null if the registry was listed
   */
  void record(
      int imported,
      int exported,
      List<Problem> problems,
      @Nullable String error,
      @Nullable Long retainedSinceMillis) {
    long now = context.nowMillis();
    BridgeStatus before = stored();
    Failure failure = error == null ? null : failure(before, error, retainedSinceMillis);
    if (error == null) {
      lastSuccessMillis = now;
    }
    boolean turned = before.revision() == 0 || (before.failure() == null) != (failure == null);
    BridgeStatus after =
        new BridgeStatus(
            bridge.revision(),
            turned ? now : before.sinceMillis(),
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
    if (context.commit(bridge, changes) && event != null) {
      LOG.warnf("Namespace '%s': %s", bridge.namespace(), event.summary());
    }
  }

  private Failure failure(BridgeStatus status, String error, @Nullable Long retainedSinceMillis) {
    long now = context.nowMillis();
    Failure before = status.failure();
    if (before == null) {
      errorMillis = now;
      return new Failure(error, lastSuccessMillis, retainedSinceMillis, false);
    }
    boolean refresh =
        status.revision() != bridge.revision() || now - errorMillis >= ERROR_REFRESH_MILLIS;
    if (refresh) {
      errorMillis = now;
    }
    return new Failure(
        refresh ? error : before.error(),
        before.lastSuccessMillis(),
        retainedSinceMillis,
        before.notified() || now - status.sinceMillis() >= NOTIFY_MILLIS);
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
