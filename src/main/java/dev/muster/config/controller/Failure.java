package dev.muster.config.controller;

import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import java.util.Set;

/**
 * A canary that speaks against a change.
 *
 * @param name the client that rejected the change, or else the process's instance
 * @param items the changed items that may be the cause
 * @param detail a rejection's reason, or else the process's application
 */
record Failure(Cause cause, String client, String name, Set<String> items, String detail) {
  enum Cause {
    REJECTED("failed to apply the new content"),
    UNHEALTHY("turned unhealthy"),
    DIED("died"),
    NOT_STARTED("could not start"),
    EXITED("exited, unlike its other processes");

    final String text;

    Cause(String text) {
      this.text = text;
    }
  }

  static Failure rejection(DeliveryRecord report, String item) {
    return new Failure(
        Cause.REJECTED, report.client(), report.client(), Set.of(item), report.failure());
  }

  static Failure of(Cause cause, Member member) {
    return new Failure(
        cause, member.client(), member.name(), member.items(), member.cohort().application());
  }
}
