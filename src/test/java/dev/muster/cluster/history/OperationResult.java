package dev.muster.cluster.history;

/** The result of a request, as far as the client knows. */
public sealed interface OperationResult {

  /** The revision is not known to the client. */
  long NO_REVISION = -1;

  /** A read returned this value, which was written at this revision. */
  record Found(long revision, String value) implements OperationResult {}

  /** The key did not exist. */
  record Missing() implements OperationResult {}

  /**
   * A write took effect at this revision, or changed nothing because this revision wrote the same
   * value.
   */
  record Done(long revision) implements OperationResult {}

  /**
   * A precondition did not hold, so nothing was written.
   *
   * @param actualRevision the key's revision that was found instead, 0 if it did not exist, or
   *     {@link #NO_REVISION}
   */
  record Conflict(long actualRevision) implements OperationResult {}

  /** The request definitely had no effect. The checkers ignore it. */
  record Failed() implements OperationResult {}

  /** The request may have taken effect, may do so later, or may never do so. */
  record Unknown() implements OperationResult {}

  /** Returns the revision that the response reported, or {@link #NO_REVISION}. */
  default long revision() {
    if (this instanceof Found found) {
      return found.revision;
    }
    if (this instanceof Done done) {
      return done.revision;
    }
    return this instanceof Conflict conflict ? conflict.actualRevision : NO_REVISION;
  }
}
