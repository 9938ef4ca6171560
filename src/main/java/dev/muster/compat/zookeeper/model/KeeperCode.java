package dev.muster.compat.zookeeper.model;

import dev.muster.store.core.RejectionReason;

/** ZooKeeper's error codes, as in {@code KeeperException.Code}. */
public final class KeeperCode {
  public static final int OK = 0;
  public static final int SYSTEM_ERROR = -1;
  public static final int RUNTIME_INCONSISTENCY = -2;
  public static final int MARSHALLING_ERROR = -5;
  public static final int UNIMPLEMENTED = -6;
  public static final int OPERATION_TIMEOUT = -7;
  public static final int BAD_ARGUMENTS = -8;
  public static final int NO_NODE = -101;
  public static final int NO_AUTH = -102;
  public static final int BAD_VERSION = -103;
  public static final int NO_CHILDREN_FOR_EPHEMERALS = -108;
  public static final int NODE_EXISTS = -110;
  public static final int NOT_EMPTY = -111;
  public static final int SESSION_EXPIRED = -112;
  public static final int INVALID_ACL = -114;
  public static final int AUTH_FAILED = -115;
  public static final int SESSION_MOVED = -118;
  public static final int NOT_READ_ONLY = -119;
  public static final int NO_WATCHER = -121;
  public static final int RECONFIG_DISABLED = -123;
  public static final int SASL_REQUIRED = -124;
  public static final int QUOTA_EXCEEDED = -125;

  private KeeperCode() {}

  public static int of(RejectionReason reason) {
    return switch (reason) {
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
