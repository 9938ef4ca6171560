package dev.muster.cluster.history;

import dev.muster.cluster.history.OperationResult.Conflict;
import dev.muster.cluster.history.OperationResult.Done;
import dev.muster.cluster.history.OperationResult.Found;
import dev.muster.cluster.history.OperationResult.Missing;
import dev.muster.cluster.history.Request.CompareAndSet;
import dev.muster.cluster.history.Request.Create;
import dev.muster.cluster.history.Request.Delete;
import dev.muster.cluster.history.Request.Read;
import dev.muster.cluster.history.Request.Write;

/**
 * The sequential model of one key. After a write with an unknown outcome, the revision is unknown
 * until a later operation reports it.
 *
 * @param value null while the key does not exist
 * @param revision the revision that wrote the value if exact, and otherwise an exclusive lower
 *     bound
 * @param exact whether the revision is known; always true while the key does not exist
 */
record Register(String value, long revision, boolean exact) {
  static final Register INITIAL = new Register(null, 0, true);

  /**
   * Returns the state after the operation, or null if the outcome is impossible in this state. An
   * operation with an unknown outcome is assumed to take effect, and yields null if it would change
   * nothing.
   */
  Register step(Request request, OperationResult outcome) {
    if (request instanceof Read) {
      return read(outcome);
    }
    if (request instanceof Write write) {
      return written(write.value(), outcome);
    }
    if (request instanceof CompareAndSet swap) {
      return compareAndSet(swap, outcome);
    }
    if (request instanceof Create create) {
      return created(create.value(), outcome);
    }
    return request instanceof Delete ? deleted(outcome) : null;
  }

  private Register read(OperationResult outcome) {
    if (outcome instanceof Found found) {
      return found.value().equals(value) ? withReportedRevision(found.revision()) : null;
    }
    return outcome instanceof Missing && value == null ? this : null;
  }

  private Register written(String newValue, OperationResult outcome) {
    boolean unchanged = newValue.equals(value);
    if (outcome instanceof Done done) {
      // Writing the current value changes nothing and returns the existing revision.
      return unchanged
          ? withReportedRevision(done.revision())
          : replacedBy(newValue, done.revision());
    }
    if (outcome instanceof OperationResult.Unknown) {
      return unchanged ? null : new Register(newValue, revision, false);
    }
    return null;
  }

  private Register compareAndSet(CompareAndSet swap, OperationResult outcome) {
    if (outcome instanceof Missing) {
      return value == null ? this : null;
    }
    if (outcome instanceof Conflict conflict) {
      if (value == null) {
        return conflict.actualRevision() <= 0 ? this : null;
      }
      if (conflict.actualRevision() == OperationResult.NO_REVISION) {
        return exact && revision == swap.expectedRevision() ? null : this;
      }
      return conflict.actualRevision() == swap.expectedRevision()
          ? null
          : withReportedRevision(conflict.actualRevision());
    }
    Register matched = value == null ? null : withReportedRevision(swap.expectedRevision());
    return matched == null ? null : matched.written(swap.value(), outcome);
  }

  private Register created(String newValue, OperationResult outcome) {
    if (outcome instanceof Conflict conflict) {
      if (value == null) {
        return null;
      }
      return conflict.actualRevision() == OperationResult.NO_REVISION
          ? this
          : withReportedRevision(conflict.actualRevision());
    }
    return value == null ? written(newValue, outcome) : null;
  }

  private Register deleted(OperationResult outcome) {
    if (outcome instanceof Missing) {
      return value == null ? this : null;
    }
    if (value == null) {
      return null;
    }
    if (outcome instanceof Done done) {
      return done.revision() > revision ? new Register(null, done.revision(), true) : null;
    }
    // The deletion's revision is higher, but no response ever reports it.
    return outcome instanceof OperationResult.Unknown ? new Register(null, revision, true) : null;
  }

  private Register replacedBy(String newValue, long newRevision) {
    return newRevision > revision ? new Register(newValue, newRevision, true) : null;
  }

  private Register withReportedRevision(long reportedRevision) {
    if (exact) {
      return reportedRevision == revision ? this : null;
    }
    return reportedRevision > revision ? new Register(value, reportedRevision, true) : null;
  }

  @Override
  public String toString() {
    String content = value == null ? "nothing" : "'" + value + "'";
    return content + (exact ? " of revision " : " of a revision after ") + revision;
  }
}
