package dev.muster.config.controller;

import dev.muster.config.controller.evidence.CohortFindings;
import dev.muster.config.controller.evidence.Trial;
import java.util.SortedSet;
import java.util.TreeSet;

/** What a rollout does next. */
sealed interface Decision {

  /**
   * Takes no step.
   *
   * @param reason what is missing; empty if only time has to pass
   */
  record Wait(String reason, Pace pace) implements Decision {
    static final Wait FOR_TIME = new Wait("", Pace.RUNNING);

    Wait(String reason) {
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
  record Halt(String reason, SortedSet<String> suspects) implements Decision {
    /** Returns a halt for which any item of a cohort may be the cause. */
    static Halt of(String reason, Trial trial, CohortFindings cohort) {
      return new Halt(
          reason, cohort.items().isEmpty() ? trial.items() : new TreeSet<>(cohort.items()));
    }
  }
}
