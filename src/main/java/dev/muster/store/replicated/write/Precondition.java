package dev.muster.store.replicated.write;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/** A condition on the target of a write. */
public sealed interface Precondition {
  record None() implements Precondition {}

  record Absent() implements Precondition {}

  record Present() implements Precondition {}

  /** Requires that this revision last modified the target. 0 requires that it is absent. */
  record Modified(long revision) implements Precondition {}

  /** A failed condition, with the target's actual revision. */
  record Violation(boolean alreadyExists, String detail, long actual) {}

  /** Fails unless the condition holds for the node, which the subject names in the error. */
  default void require(String subject, @Nullable Node present) {
    Violation violation = violation(subject, present);
    if (violation != null) {
      ErrorCode code =
          violation.alreadyExists() ? ErrorCode.ALREADY_EXISTS : ErrorCode.REVISION_CONFLICT;
      throw new MusterException(code, violation.detail()).withActual(violation.actual());
    }
  }

  /**
   * Returns null if the condition holds for the node.
   *
   * @param subject names the node in the error message
   */
  default @Nullable Violation violation(String subject, @Nullable Node present) {
    long actual = present == null ? 0 : present.stat().modifiedRevision();
    if (this instanceof Absent && present != null) {
      return new Violation(true, "Precondition failed: " + subject + " already exists.", actual);
    }
    if (this instanceof Present && present == null) {
      return new Violation(
          false,
          "Precondition failed: " + subject + " does not exist, but If-Match: * requires it.",
          0);
    }
    if (this instanceof Modified modified && modified.revision() != actual) {
      return new Violation(
          false,
          present == null
              ? "Precondition failed: " + subject + " does not exist."
              : "Precondition failed: "
                  + subject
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
