package dev.muster.coordination;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Coordination refuses what was asked. Nothing has happened. */
public final class CoordinationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why. */
  public enum Reason {
    UNKNOWN_NAMESPACE,
    INVALID_NAME,
    /** Nobody has said how many permits the semaphore has. */
    UNKNOWN_SEMAPHORE,
    /** More permits than there are, or fewer than one. */
    INVALID_PERMITS,
    /** A text that people could not read. */
    INVALID_TEXT,
    /** Others hold it, or wait for it longer. */
    NOT_ACQUIRED,
    /** The session neither holds it nor waits for it. */
    NOT_HELD,
    /** The token was handed out, or made up, but whoever shows it does not hold what it is of. */
    STALE_TOKEN,
    /** The session holds it, or waits for it, in another way than it asks for now. */
    CLAIM_DIFFERS,
    /** As many contend for it as may. */
    TOO_MANY_CONTENDERS,
    /** It is held or waited for, and thus not deleted. */
    IN_USE,
    /** It was changed by another revision than demanded. */
    REVISION_CONFLICT,
    /** It is there, and must not be. */
    ALREADY_EXISTS,
    /** The sum does not fit into 64 bits. */
    COUNTER_OVERFLOW,
    /** A group has no such member. */
    UNKNOWN_MEMBER,
    /** Another session is the member of that id. */
    MEMBER_TAKEN,
    /** As many are in it as may. */
    TOO_MANY_MEMBERS,
    /** A number of members that no double barrier can have. */
    INVALID_MEMBERS,
    /** Those who are in the double barrier said another number of members. */
    MEMBERS_DIFFER,
    /** No item is there that nobody has. */
    QUEUE_EMPTY,
    /** As many items are in it as may. */
    QUEUE_FULL
  }

  private final Reason reason;
  private final transient Map<String, Object> members;

  private CoordinationException(Reason reason, String message, Map<String, Object> members) {
    super(message, null, false, false);
    this.reason = reason;
    this.members = Collections.unmodifiableMap(new LinkedHashMap<>(members));
  }

  /** Refuses for a reason, in words for people. */
  public static CoordinationException of(Reason reason, String message) {
    return new CoordinationException(reason, message, Map.of());
  }

  /**
   * As {@link #of(Reason, String)}, with what programs want to know.
   *
   * @param members texts, numbers, and lists and maps of such
   */
  public static CoordinationException of(
      Reason reason, String message, Map<String, Object> members) {
    return new CoordinationException(reason, message, members);
  }

  static CoordinationException invalidName(String what) {
    return of(
        Reason.INVALID_NAME,
        "The "
            + what
            + " name must be 1 to "
            + CoordinationLimits.NAME_LENGTH_MAX
            + " characters from A-Z a-z 0-9 . _ - and start with a letter or digit.");
  }

  /** The namespace does not exist. */
  public static CoordinationException unknownNamespace(String namespace) {
    return of(
        Reason.UNKNOWN_NAMESPACE, "Namespace '" + namespace + "' does not exist. Create it first.");
  }

  public Reason reason() {
    return reason;
  }

  /** What programs want to know, in an order for people. */
  public Map<String, Object> members() {
    return members;
  }
}
