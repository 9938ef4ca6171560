package dev.muster.config.controller;

import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.rollout.Retest.Cause;
import java.util.Set;

/**
 * A process that speaks against a change.
 *
 * @param name the client that rejected the change, or else the process's instance
 * @param items the changed items that may be the cause
 * @param detail a rejection's reason, or empty
 * @param onsetMillis how long it had been well with the change
 * @param wasInUse whether it used all of the change
 */
record Failure(
    Cause cause,
    String client,
    String name,
    Set<String> items,
    String detail,
    long onsetMillis,
    boolean wasInUse) {
  static Failure of(Cause cause, Member member, long onsetMillis) {
    return new Failure(
        cause,
        member.client(),
        member.name(),
        member.items(),
        "",
        onsetMillis,
        member.use().isInUse());
  }

  static Failure rejection(DeliveryRecord report, String item) {
    return new Failure(
        Cause.REJECTED, report.client(), report.client(), Set.of(item), report.failure(), 0, false);
  }
}
