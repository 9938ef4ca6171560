package dev.muster.config.controller;

import java.util.Comparator;

/** A reason why a cohort cannot pass now. */
record Objection(Kind kind, String reason) {
  static final Comparator<Objection> BY_WEIGHT = Comparator.comparing(Objection::kind);

  /** From the lightest to the gravest. */
  enum Kind {
    /** There is nothing to measure. {@code untried=publish} accepts that. */
    UNTRIED,
    /** The evidence is expected soon. */
    PENDING,
    /** The evidence should be there, and is not. */
    MISSING,
    /** Processes have failed for 30 s, and may yet recover or stay recovered. */
    UNSTABLE,
    /** Some processes keep failing. */
    WORSE,
    /** Most processes keep failing. */
    BROKEN;

    Objection because(String reason) {
      return new Objection(this, reason);
    }
  }
}
