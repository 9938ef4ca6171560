package dev.muster.config.restart;

import java.util.Locale;

/** The rule that holds an application's next restart. The names are stored, and public. */
public enum Hold {
  /** The open permits and the exits without a successor use up the budget. */
  SUCCESSOR,
  /** Too few other processes are available. */
  CAPACITY,
  /** No other process is available. */
  SPARE,
  /** The only process has not consented to an outage. */
  CONSENT,
  /** The change is being tried in as many applications as it may. */
  OTHER_APPLICATIONS,
  /** The change has failed in another application. */
  FAILED_ELSEWHERE,
  /** The restart could do a harm that no signal shows. */
  CONFIRMATION,
  /** The change's rollout is paused, or its trial has yet to decide about a failure. */
  ROLLOUT,
  FREEZE,
  PAUSE;

  /** Returns whether {@code continue} overrides it. */
  public boolean yieldsToContinue() {
    return this == SUCCESSOR
        || this == CAPACITY
        || this == FAILED_ELSEWHERE
        || this == CONFIRMATION;
  }

  /** Returns whether it waits for the application's own processes, which may never come. */
  public boolean awaitsProcesses() {
    return this == SUCCESSOR || this == CAPACITY || this == SPARE;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
