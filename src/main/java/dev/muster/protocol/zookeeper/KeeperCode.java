package dev.muster.protocol.zookeeper;

import dev.muster.core.Refusal;

/** What can go wrong, by the numbers of the protocol ({@code KeeperException.Code} there). */
final class KeeperCode {
  static final int OK = 0;
  static final int SYSTEM_ERROR = -1;
  static final int RUNTIME_INCONSISTENCY = -2;
  static final int MARSHALLING_ERROR = -5;
  static final int UNIMPLEMENTED = -6;
  static final int OPERATION_TIMEOUT = -7;
  static final int BAD_ARGUMENTS = -8;
  static final int NO_NODE = -101;
  static final int NO_AUTH = -102;
  static final int BAD_VERSION = -103;
  static final int NO_CHILDREN_FOR_EPHEMERALS = -108;
  static final int NODE_EXISTS = -110;
  static final int NOT_EMPTY = -111;
  static final int SESSION_EXPIRED = -112;
  static final int INVALID_ACL = -114;
  static final int AUTH_FAILED = -115;
  static final int SESSION_MOVED = -118;
  static final int NOT_READ_ONLY = -119;
  static final int NO_WATCHER = -121;
  static final int RECONFIG_DISABLED = -123;
  static final int QUOTA_EXCEEDED = -125;

  private KeeperCode() {}

  /** This door's table: what the state refused, in the words of ZooKeeper. */
  static int of(Refusal why) {
    return switch (why) {
      case NODE_EXISTS -> NODE_EXISTS;
      case NO_NODE, NO_PARENT -> NO_NODE;
      case NOT_EMPTY -> NOT_EMPTY;
      case VERSION_CONFLICT -> BAD_VERSION;
      case EPHEMERAL_PARENT -> NO_CHILDREN_FOR_EPHEMERALS;
      case ROOT, PATH_TOO_LONG -> BAD_ARGUMENTS;
      case NOT_PERMITTED -> NO_AUTH;
      case DATA_BUDGET, TOO_HEAVY, TOO_MANY_EPHEMERALS -> QUOTA_EXCEEDED;
      case NO_SESSION -> SESSION_EXPIRED;
      case SESSION_MOVED -> SESSION_MOVED;
      case REVISION_CONFLICT,
          SUBTREE_CHANGED,
          SUBTREE_TOO_LARGE,
          SESSION_EXISTS,
          TOO_MANY_SESSIONS,
          NOT_A_NUMBER,
          NUMBER_OVERFLOW ->
          SYSTEM_ERROR;
    };
  }
}
