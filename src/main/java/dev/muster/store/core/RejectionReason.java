package dev.muster.store.core;

/**
 * Why the state machine rejected a command. The numbers are stored in snapshots and the names
 * appear in metrics, so both are permanent.
 */
public enum RejectionReason {
  NODE_EXISTS(1),
  NO_NODE(2),
  NO_PARENT(3),
  NOT_EMPTY(4),
  VERSION_CONFLICT(5),
  /** The node's created or modified revision is not the expected one. */
  REVISION_CONFLICT(6),
  /** The subtree changed after the given revision. */
  SUBTREE_CHANGED(7),
  NO_SESSION(8),
  SESSION_EXISTS(9),
  EPHEMERAL_PARENT(10),
  /** The root cannot be created or deleted. */
  ROOT(11),
  DATA_BUDGET(12),
  /** The transaction would delete too many nodes recursively. */
  SUBTREE_TOO_LARGE(13),
  TOO_MANY_EPHEMERALS(14),
  TOO_MANY_SESSIONS(15),
  /** The path would be too long with its sequential suffix. */
  PATH_TOO_LONG(16),
  /** A guard on a subtree's size or node count failed. */
  TOO_HEAVY(17),
  /** Another connection has taken over the session. */
  SESSION_MOVED(18),
  /** The node's ACL denies the operation. */
  NOT_PERMITTED(19),
  /** The node's data is not an integer. */
  NOT_A_NUMBER(20),
  /** The sum does not fit in 64 bits. */
  NUMBER_OVERFLOW(21);

  private final int number;

  RejectionReason(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}
