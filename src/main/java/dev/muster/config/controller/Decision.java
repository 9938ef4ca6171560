package dev.muster.config.controller;

import dev.muster.config.reason.Reason;
import java.util.SortedSet;

/** What a rollout does next. */
sealed interface Decision {

  /**
   * Takes no step.
   *
   * @param reason what is missing; empty if only time has to pass
   */
  record Wait(Reason reason, Pace pace) implements Decision {
    static final Wait FOR_TIME = new Wait(Reason.NONE, Pace.RUNNING);

    Wait(Reason reason) {
      this(reason, Pace.STALLED);
    }
  }

  /** What a rollout waits for, in the order of its claim to a process. */
  enum Pace {
    /** For a process that another rollout has. */
    QUEUED,
    /** For time to pass. */
    RUNNING,
    /** For something that may take indefinitely. */
    STALLED
  }

  record Step(int percent) implements Decision {}

  record Publish() implements Decision {}

  /**
   * Withdraws the change.
   *
   * @param suspects the items that may be the cause; never empty
   */
  record Halt(Reason reason, SortedSet<String> suspects) implements Decision {}
}
