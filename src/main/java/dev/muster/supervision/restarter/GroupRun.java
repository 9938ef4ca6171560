package dev.muster.supervision.restarter;

import dev.muster.config.reason.Reason;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Target;
import dev.muster.supervision.run.Run;
import org.jspecify.annotations.Nullable;

/**
 * A run of a group, with what the leader has seen of it over time.
 *
 * @param servingMillis how long it has served; null if it does not
 * @param failure how its requests or sources are worse than before the change; may be empty
 */
record GroupRun(Uptake uptake, Presence presence, @Nullable Long servingMillis, Reason failure) {

  /** A process is available once it has served for this long. A crash is noticed sooner. */
  static final long AVAILABLE_MILLIS = 30_000;

  enum Presence {
    /** It has neither an instance nor a consent yet. */
    COMING,
    RUNNING,
    /** It is out of traffic without a permit: for an operator, or to shut down. */
    DRAINED,
    /**
     * The leader has not heard of it, but that proves nothing: the leader is so new that the
     * process may have yet to find it, or a node has not said which clients it has.
     */
    AWAITED,
    /** It has ended, has committed its exit, or is silent. */
    GONE
  }

  Run run() {
    return uptake.run();
  }

  String client() {
    return run().client();
  }

  boolean isRunning() {
    return presence == Presence.RUNNING;
  }

  boolean isReady() {
    return isRunning() && run().isReady();
  }

  boolean serves() {
    return servingMillis != null;
  }

  boolean hasServed(long millis) {
    return servingMillis != null && servingMillis >= millis;
  }

  boolean isAvailable() {
    return hasServed(AVAILABLE_MILLIS);
  }

  /** Returns null unless it runs, has opted in, and needs a restart. */
  @Nullable Need need() {
    return isRunning() ? uptake.need() : null;
  }

  /** Returns whether it has passed, unless a signal has a doubt about its group. */
  boolean mayPass(Target target) {
    return uptake.isUpdated(target) && isReady() && isAvailable() && failure.isEmpty();
  }

  boolean holds(Permit permit) {
    return run().says(consent -> permit.covers(client(), consent.run()));
  }

  boolean startedAfter(Permit permit) {
    return run().start().revision() > permit.revision();
  }

  GroupRun with(Reason other) {
    return new GroupRun(uptake, presence, servingMillis, other);
  }
}
