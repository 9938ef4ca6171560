package dev.muster.supervision.run;

import java.util.Locale;

/** The state of a process or an application, from best to worst. */
public enum Status {
  /** It runs what is published. */
  CURRENT,
  /** Nothing is known to be wrong, but evidence is missing. */
  UNKNOWN,
  /** It accepted what is published, but its build has fixed some keys. No restart helps. */
  NEEDS_BUILD,
  /** It accepted what is published, but uses some of it only after a restart. */
  NEEDS_RESTART,
  /** It has not loaded what is published. */
  BEHIND,
  /** A process runs a canary, or one of an application's files has a rollout. */
  ROLLING_OUT,
  /** It has reported that it cannot use what it is served. */
  REJECTING,

  /** Its credential is no longer valid or lacks a grant, or its registration is refused. */
  DENIED;

  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public Status worse(Status other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
