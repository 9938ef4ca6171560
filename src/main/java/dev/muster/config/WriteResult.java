package dev.muster.config;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Stat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The result of a configuration write. */
public sealed interface WriteResult {

  /** Returns this result, or throws it if it is a rejection. */
  default WriteResult orThrow() {
    if (this instanceof Rejected rejected) {
      throw rejected.toException();
    }
    return this;
  }

  /** How a successful write changed its target. */
  enum Effect {
    CREATED,
    REPLACED,
    /** The target already had this value, so no watcher was notified. */
    UNCHANGED
  }

  /**
   * The target was written.
   *
   * @param revision the store revision after the write
   * @param release the number of the release that the write created, or 0
   * @param inPlace whether a partial edit preserved the rest of the text, including comments
   */
  record Written(Effect effect, long revision, Stat stat, long release, boolean inPlace)
      implements WriteResult {}

  /** The target was deleted at this store revision. */
  record Deleted(long revision) implements WriteResult {}

  /** All items of a plan were published at this store revision. */
  record Published(long revision) implements WriteResult {}

  /** The change request with this number was created or updated at this store revision. */
  record RequestUpdated(long revision, long number, Stat stat) implements WriteResult {}

  /** The write was rejected and nothing changed. {@code members} are extra fields of the error. */
  record Rejected(ErrorCode code, String detail, Map<String, Object> members)
      implements WriteResult {
    public Rejected(ErrorCode code, String detail) {
      this(code, detail, Map.of());
    }

    public Rejected(ErrorCode code, String detail, long actual) {
      this(code, detail, actual, Map.of());
    }

    /**
     * Creates a rejection that reports the revision or count that was found, unless it is negative.
     */
    public Rejected(ErrorCode code, String detail, long actual, Map<String, Object> members) {
      this(
          code,
          detail,
          new MusterException(code, detail).with(members).withActual(actual).members());
    }

    public static Rejected unknownNamespace(String namespace) {
      return new Rejected(
          ErrorCode.UNKNOWN_NAMESPACE,
          "Namespace '" + namespace + "' does not exist. Create it first.");
    }

    public static Rejected unknownItem(String namespace, String item) {
      return new Rejected(
          ErrorCode.UNKNOWN_ITEM,
          "Item '" + item + "' does not exist in namespace '" + namespace + "'.");
    }

    public static void throwIfPresent(@Nullable Rejected rejection) {
      if (rejection != null) {
        throw rejection.toException();
      }
    }

    /** Returns the exception with which a planner or a service reports this rejection. */
    public RejectedWriteException toException() {
      return new RejectedWriteException(this);
    }

    /** Returns a copy whose message starts with an item's name, for writes of several items. */
    public Rejected forItem(String item) {
      return new Rejected(code(), item + ": " + detail(), members());
    }
  }
}
