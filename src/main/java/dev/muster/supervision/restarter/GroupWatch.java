package dev.muster.supervision.restarter;

import dev.muster.config.application.process.Contacts;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.RestartRecord.Past;
import dev.muster.config.restart.Target;
import dev.muster.config.restart.Update;
import dev.muster.config.restart.Update.Goal;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.supervision.controller.evidence.TrialTimes;
import dev.muster.supervision.controller.signal.Signals;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows one application and profile from round to round, and keeps its {@link Update} current.
 * Not thread-safe.
 */
final class GroupWatch {

  /** A change that is noticed later than this is compared with the time just before that. */
  private static final long NOTICE_MILLIS_MAX = 60_000;

  private final Signals signals;
  private final ClusterClock clock;
  private final String namespace;
  private final ServiceWatch service;
  private @Nullable CountWatch counts;

  /** How long no process has needed a restart, and no permit has been out. */
  private long quietMillis;

  /** The stored update that the previous round has meant to replace, or null. */
  private @Nullable Update replaced;

  GroupWatch(Signals signals, Contacts contacts, String namespace, Cohort cohort) {
    this.signals = signals;
    this.clock = signals.clock();
    this.namespace = namespace;
    this.service =
        new ServiceWatch(namespace, signals.recentRequests(namespace, cohort), contacts, clock);
  }

  /** Takes the runs of one round, which stands for the time since the previous one. */
  Ledger observe(RestartRecord record, GroupReader.Reading reading, long elapsedMillis) {
    Goal stored = record.update() == null ? null : record.update().goal();
    Need urgent = reading.urgent();
    boolean judgesRequests =
        urgent != null ? urgent.judgesRequests() : stored == null || stored.judgesRequests();
    // No later state shows who has left, so that counts again if the round's write was lost.
    if (replaced == null || !replaced.equals(record.update())) {
      service.forgetLeavers();
    }
    service.observe(reading.uptakes(), record.permits(), judgesRequests, elapsedMillis);

    Update update =
        record.update() == null
            ? Update.ofSize(service.serving())
            : record.update().withSize(service.size(record.update().size()));
    boolean isOutdated = service.runs().stream().anyMatch(each -> each.need() != null);
    Goal goal =
        urgent != null && isOutdated
            ? new Goal(urgent.target(), reading.values(), judgesRequests)
            : update.goal();
    quietMillis = isOutdated || !update.permits().isEmpty() ? 0 : quietMillis + elapsedMillis;
    if (!isOutdated && update.permits().isEmpty() && !awaitsReports()) {
      goal = null;
    }
    Past past = goal == null ? null : past(record, update, goal.target());
    var group = new Group(record, reading, service.runs(), service.leavers(), goal, past, null);
    Ledger ledger = Ledger.after(update, judge(group, update, elapsedMillis), clock);

    // No timeout ends restarts, or a failure: a deleted pod looks like one that cannot be
    // scheduled.
    boolean isShort = service.serving() < update.size() || !update.permits().isEmpty();
    OptionalInt accepted =
        service.accept(isShort && !isOutdated && !ledger.isUnproven(), elapsedMillis);
    Ledger next = accepted.isPresent() ? ledger.accepting(accepted.getAsInt()) : ledger;
    replaced = next.update().equals(record.update()) ? null : record.update();
    return next;
  }

  /** Just after a write, no process seems outdated, because none has reported on it yet. */
  private boolean awaitsReports() {
    return quietMillis < TrialTimes.CONFIRM_MILLIS
        && service.runs().stream()
            .anyMatch(
                each -> each.isRunning() && each.uptake().result() == Uptake.Result.UNREPORTED);
  }

  /**
   * A newer change gets a new baseline, so that older failures do not count against it. That waits
   * while a successor is missing or broken, or it would set the standard for the next one.
   */
  private Past past(RestartRecord record, Update update, Target target) {
    Past stored = record.past();
    boolean isSettled = update.permits().isEmpty() && update.broken().isEmpty();
    if (stored != null && (!isSettled || stored.revision() == target.revision())) {
      return stored;
    }
    long millis = Math.max(target.millis(), record.excusedMillis());
    return new Past(
        target.revision(),
        clock.ageMillis(millis) < NOTICE_MILLIS_MAX ? millis : clock.millis(),
        new TreeMap<>());
  }

  private Group judge(Group group, Update update, long elapsedMillis) {
    Goal goal = group.goal();
    Past past = group.past();
    if (goal == null || past == null || !goal.judgesRequests()) {
      counts = null;
      return group;
    } else if (counts == null || !counts.comparesWith(past)) {
      counts = new CountWatch(signals, namespace, past);
    }
    boolean hasPassed = update.passedRevision() == goal.target().revision();
    boolean isDue =
        group.runs().stream()
            .filter(each -> group.isUser(each) && each.isAvailable())
            .anyMatch(each -> !hasPassed || Ledger.isSuccessor(each, update));
    return counts.judge(group, isDue, elapsedMillis);
  }
}
