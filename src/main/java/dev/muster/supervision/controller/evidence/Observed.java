package dev.muster.supervision.controller.evidence;

import dev.muster.supervision.run.Use;

/**
 * A process, with what the leader has seen of it over time.
 *
 * @param wellMillis how long it has been well since it got or lost the change
 * @param onsetMillis how long a failure has taken to show, if there is one
 * @param isNew whether it started during the trial
 * @param hasMissedChange whether it was selected once, and did not fetch the change
 */
public record Observed(
    Member member,
    Standing standing,
    long wellMillis,
    long onsetMillis,
    boolean isNew,
    boolean hasMissedChange) {
  /** Returns whether it is well with the change, or with the part that it can use now. */
  public boolean runsChange() {
    return standing == Standing.TRYING
        || standing == Standing.OVERRIDING
        || (standing == Standing.NEEDS_RESTART && member.use() != Use.NONE);
  }

  /** Returns whether it is well with all of the change. Only such a process can pass it. */
  public boolean usesChange() {
    return standing == Standing.TRYING;
  }

  public String client() {
    return member.client();
  }

  /** Returns whether it is served the change, or has started with it and still runs it. */
  public boolean hasChange() {
    return member.isCanary();
  }

  /** Returns whether it has got the change, and its instance cannot be told from others. */
  public boolean hasUnknownHealth() {
    return hasChange()
        && member.use() != Use.NONE
        && member.condition() == Member.Condition.AMBIGUOUS;
  }

  public boolean isAlive() {
    return standing != Standing.LOST && !member.isLeaseExpired();
  }

  public boolean isWell() {
    return standing == Standing.TRYING
        || standing == Standing.NEEDS_RESTART
        || standing == Standing.OVERRIDING
        || standing == Standing.AWAITED
        || standing == Standing.OTHER;
  }
}
