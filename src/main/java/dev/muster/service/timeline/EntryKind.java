package dev.muster.service.timeline;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** What an entry of a timeline is about. */
public enum EntryKind {
  /** A change of items, or its canary. */
  CHANGE,
  /** Processes have started, or were stopped on purpose. */
  DEPLOYMENT,
  /** Instances have failed or crashed, or the last serving one has been deregistered. */
  OUTAGE,
  /** The weight rules have changed, or an instance's own weight or flag has taken it out. */
  WEIGHTS,
  DRAIN,
  MAINTENANCE,
  SETTINGS,
  /** Instances have begun to serve. */
  RECOVERY,
  /** The namespace's approvals, freezes or required canary have changed. */
  RULES;

  @JsonValue
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
