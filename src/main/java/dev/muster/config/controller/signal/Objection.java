package dev.muster.config.controller.signal;

import java.util.Comparator;

/** A reason why a cohort cannot pass now. */
public record Objection(Kind kind, String reason) {
  public static final Comparator<Objection> BY_WEIGHT = Comparator.comparing(Objection::kind);

  /** From the lightest to the gravest. */
  public enum Kind {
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

    public Objection because(String reason) {
      return new Objection(this, reason);
    }
  }
}
