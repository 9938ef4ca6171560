package dev.muster.config;

import dev.muster.core.Node;
import org.jspecify.annotations.Nullable;

/** What a writer demands of the thing it writes. */
public sealed interface Precondition {
  /** Nothing. */
  record None() implements Precondition {}

  /** That it does not exist. */
  record Absent() implements Precondition {}

  /** That it exists. */
  record Present() implements Precondition {}

  /** That it was last modified by this revision; 0 of what does not exist. */
  record Modified(long revision) implements Precondition {}

  /**
   * Why it does not hold; absent if it does.
   *
   * @param what is written, for people
   * @param present its node; absent if there is none
   */
  default Outcome.@Nullable Refused unmet(String what, @Nullable Node present) {
    long actual = present == null ? 0 : present.stat().modifiedRevision();
    if (this instanceof Absent && present != null) {
      return new Outcome.Refused(
          Outcome.Reason.ALREADY_EXISTS,
          "Precondition failed: " + what + " already exists.",
          actual);
    }
    if (this instanceof Present && present == null) {
      return new Outcome.Refused(
          Outcome.Reason.REVISION_CONFLICT,
          "Precondition failed: " + what + " does not exist, but If-Match: * requires it.",
          0);
    }
    if (this instanceof Modified modified && modified.revision() != actual) {
      return new Outcome.Refused(
          Outcome.Reason.REVISION_CONFLICT,
          present == null
              ? "Precondition failed: " + what + " does not exist."
              : "Precondition failed: "
                  + what
                  + " was last modified by revision "
                  + actual
                  + ", not "
                  + modified.revision()
                  + ". Read it again and retry.",
          actual);
    }
    return null;
  }
}
