package dev.muster.access;

import dev.muster.core.Guard;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.ledger.Precondition;
import org.jspecify.annotations.Nullable;

/** What was asked of tokens, users and roles cannot be done. Nothing has happened. */
public final class AccessException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Reason reason;
  private final long actual;

  /** Why not. */
  public enum Reason {
    /** An address, a name or a list of verbs that is none. */
    INVALID_ADDRESS,
    INVALID_NAME,
    /** What does not tell who has a role. */
    INVALID_HOLDER,
    /** The token is not, or no more, one of this cluster's. */
    INVALID_TOKEN,
    UNKNOWN_TOKEN,
    UNKNOWN_USER,
    /** Of nobody of that name; or the user is disabled. */
    WRONG_PASSWORD,
    /** It would be guessed. */
    WEAK_PASSWORD,
    ALREADY_EXISTS,
    /** Somebody else changed it since it was read. */
    REVISION_CONFLICT,
    UNKNOWN_ROLE,
    /** Somebody has the role. */
    ROLE_IN_USE,
    /** The role is what it is. */
    BUILT_IN,
    /** As many as there may be. */
    TOO_MANY
  }

  AccessException(Reason reason, String detail) {
    this(reason, detail, -1);
  }

  private AccessException(Reason reason, String detail, long actual) {
    super(detail, null, false, false);
    this.reason = reason;
    this.actual = actual;
  }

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
      throw new AccessException(
          unmet.alreadyExists() ? Reason.ALREADY_EXISTS : Reason.REVISION_CONFLICT,
          unmet.detail(),
          unmet.actual());
    }
    return present == null
        ? new Guard.Absent(path)
        : new Guard.Modified(path, present.stat().modifiedRevision());
  }

  public Reason reason() {
    return reason;
  }

  /** The revision found instead of the one demanded; -1 where that says nothing. */
  public long actual() {
    return actual;
  }
}
