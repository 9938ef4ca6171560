package dev.muster.supervision.controller.evidence;

import java.util.EnumMap;
import java.util.Map;

/**
 * The starts and exits of a cohort's processes, in the order in which the leader saw them. Only the
 * latest event of each kind is kept, because no question needs an earlier one. Not thread-safe.
 */
final class StartsAndExits {
  private enum Kind {
    START_WITH_CHANGE,
    START_WITHOUT_CHANGE,
    FAILED_START_WITH_CHANGE,
    FAILED_START_WITHOUT_CHANGE,
    /** The beginning of a start with the change that was expected to succeed, and failed. */
    BEGINNING_OF_FAILED_START,
    SINGLE_EXIT,
    EXIT_IN_CRASH_LOOP,
    EXIT_FOR_RESTART,
    EXIT_WITHOUT_CHANGE,
    WITHDRAWAL_OF_CHANGE
  }

  /** An event's number orders it among the others of its round, which have the same time. */
  private record Event(long number, long atMillis) {}

  /** Stands for an event that has not happened, and is earlier than every start and exit. */
  private static final Event NONE = new Event(0, -1);

  private final Map<Kind, Event> latest = new EnumMap<>(Kind.class);
  private long count;

  /** The time for which the leader has watched the cohort. It dates the events. */
  private long nowMillis;

  void advance(long elapsedMillis) {
    nowMillis += elapsedMillis;
  }

  long nowMillis() {
    return nowMillis;
  }

  void started(boolean withChange) {
    add(withChange ? Kind.START_WITH_CHANGE : Kind.START_WITHOUT_CHANGE, nowMillis);
  }

  void failedToStartWithChange(long waitedMillis, boolean wasExpected) {
    add(Kind.FAILED_START_WITH_CHANGE, nowMillis);
    if (!wasExpected) {
      add(Kind.BEGINNING_OF_FAILED_START, nowMillis - waitedMillis);
    }
  }

  void failedToStartWithoutChange() {
    add(Kind.FAILED_START_WITHOUT_CHANGE, nowMillis);
  }

  /**
   * A crash loop begins with an exit, a start and another exit. It lasts while each exit follows
   * the previous one within a supervisor's longest backoff.
   */
  void exitedWithChange() {
    long previous = Math.max(millisOf(Kind.SINGLE_EXIT), millisOf(Kind.EXIT_IN_CRASH_LOOP));
    boolean followsSoon = previous >= 0 && nowMillis - previous < TrialTimes.BACKOFF_MILLIS_MAX;
    boolean isLoop = followsSoon && (isCrashLoop() || lastStartMillis() > previous);
    add(isLoop ? Kind.EXIT_IN_CRASH_LOOP : Kind.SINGLE_EXIT, nowMillis);
  }

  void exitedForRestart() {
    add(Kind.EXIT_FOR_RESTART, nowMillis);
  }

  void exitedWithoutChange() {
    add(Kind.EXIT_WITHOUT_CHANGE, nowMillis);
  }

  void changeWithdrawn() {
    add(Kind.WITHDRAWAL_OF_CHANGE, nowMillis);
  }

  /** Returns whether the latest exit with the change was part of a crash loop. */
  boolean isCrashLoop() {
    return follows(Kind.EXIT_IN_CRASH_LOOP, Kind.SINGLE_EXIT);
  }

  boolean hasStartSince(long millis) {
    return lastStartMillis() >= millis;
  }

  /** Returns whether a process has come up with the change since the change was last withdrawn. */
  boolean hasStartedWithChange() {
    return follows(Kind.START_WITH_CHANGE, Kind.WITHDRAWAL_OF_CHANGE);
  }

  /** Returns whether the latest start with the change has failed. */
  boolean hasFailedToStartWithChange() {
    return follows(Kind.FAILED_START_WITH_CHANGE, Kind.START_WITH_CHANGE);
  }

  /**
   * Returns whether a process has come up without the change since the latest failed start began. A
   * start that leaves no report may be seen to fail only after its replacement is up.
   */
  boolean hasStartedWithoutChange() {
    long sinceMillis =
        latest.containsKey(Kind.BEGINNING_OF_FAILED_START)
            ? millisOf(Kind.BEGINNING_OF_FAILED_START)
            : 0;
    return millisOf(Kind.START_WITHOUT_CHANGE) >= sinceMillis;
  }

  /**
   * Returns whether a start without the change has failed recently, and none has succeeded since.
   */
  boolean failsToStartWithoutChange() {
    return follows(Kind.FAILED_START_WITHOUT_CHANGE, Kind.START_WITH_CHANGE)
        && follows(Kind.FAILED_START_WITHOUT_CHANGE, Kind.START_WITHOUT_CHANGE)
        && nowMillis - millisOf(Kind.FAILED_START_WITHOUT_CHANGE) <= TrialTimes.START_MILLIS_MAX;
  }

  /**
   * Returns for how long a process that has exited for a restart has had no successor, which is at
   * least 1, or else 0. A later exit without the change means scaling down, so none is awaited.
   */
  long successorAwaitedMillis() {
    long exitMillis = millisOf(Kind.EXIT_FOR_RESTART);
    return follows(Kind.EXIT_FOR_RESTART, Kind.EXIT_WITHOUT_CHANGE) && !hasStartSince(exitMillis)
        ? 1 + nowMillis - exitMillis
        : 0;
  }

  private long lastStartMillis() {
    return Math.max(millisOf(Kind.START_WITH_CHANGE), millisOf(Kind.START_WITHOUT_CHANGE));
  }

  private void add(Kind kind, long atMillis) {
    latest.put(kind, new Event(++count, atMillis));
  }

  /** Returns whether one kind of event has happened, and the other has not happened since. */
  private boolean follows(Kind later, Kind earlier) {
    return latest.getOrDefault(later, NONE).number > latest.getOrDefault(earlier, NONE).number;
  }

  private long millisOf(Kind kind) {
    return latest.getOrDefault(kind, NONE).atMillis;
  }
}
