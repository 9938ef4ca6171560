package dev.muster.access;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.Precondition;
import org.jspecify.annotations.Nullable;

/** Checks the preconditions of writes to tokens, users and roles. */
public final class AccessErrors {
  private AccessErrors() {}

  /**
   * Demands that something is as its writer thinks.
   *
   * @param what is written, for people
   * @param present its node; absent if there is none
   * @return what makes it happen only if that is still so
   */
  static Guard demand(Precondition precondition, String what, Path path, @Nullable Node present) {
    Precondition.Violation unmet = precondition.violation(what, present);
    if (unmet != null) {
      throw new MusterException(
              unmet.alreadyExists() ? ErrorCode.ALREADY_EXISTS : ErrorCode.REVISION_CONFLICT,
              unmet.detail())
          .withActual(unmet.actual());
    }
    return present == null
        ? new Guard.Absent(path)
        : new Guard.Modified(path, present.stat().modifiedRevision());
  }
}
