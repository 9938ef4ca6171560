package dev.muster.outbox;

import java.util.Locale;

/** The events that webhooks report. The names are part of the API. */
public enum EventType {
  CONFIG_PUBLISHED,
  CONFIG_REJECTED,
  CONFIG_RECOVERED,
  REVIEW_OPENED,
  REVIEW_UPDATED,
  REVIEW_COMMENTED,
  REVIEW_APPROVED,
  REVIEW_UNAPPROVED,
  REVIEW_SCHEDULED,
  REVIEW_SCHEDULE_FAILED,
  REVIEW_PUBLISHED,
  REVIEW_REJECTED,
  REVIEW_WITHDRAWN,
  ROLLOUT_WAITING,
  ROLLOUT_HALTED,
  ROLLOUT_ABORTED,
  ROLLOUT_ROLLED_BACK,
  ROLLOUT_ROLLBACK_FAILED,
  ROLLOUT_UNVERIFIED,
  SOURCE_FAILED,
  SOURCE_RECOVERED,
  SERVICE_DOWN,
  SERVICE_RECOVERED,
  SERVICE_DEGRADED,
  SERVICE_RESTORED,
  BRIDGE_FAILED,
  BRIDGE_RECOVERED,
  WEBHOOK_TEST;

  /** Returns the name in payloads and filters, such as {@code review.schedule_failed}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replaceFirst("_", ".");
  }

  /** Returns whether a filter is this type's name, or its group's, such as {@code review.*}. */
  public boolean matches(String filter) {
    String text = text();
    return filter.equals(text) || filter.equals(text.substring(0, text.indexOf('.')) + ".*");
  }
}
