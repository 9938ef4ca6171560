package dev.muster.protocol.zookeeper;

import dev.muster.core.Limits;
import java.io.IOException;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;

/**
 * One thing that is asked, alone or among others in a multi.
 *
 * @param type of {@link OpCode}
 */
record Operation(int type, Record request) {
  /** The flags of a creation ({@code CreateMode} there). */
  static final int FLAGS_MAX = 6;

  private static final int CONTAINER = 4;

  /** Whether it changes the tree, or belongs to what does. */
  static boolean isWrite(int type) {
    return switch (type) {
      case OpCode.CREATE,
          OpCode.CREATE_2,
          OpCode.CREATE_CONTAINER,
          OpCode.CREATE_TTL,
          OpCode.DELETE,
          OpCode.SET_DATA,
          OpCode.SET_ACL,
          OpCode.CHECK ->
          true;
      default -> false;
    };
  }

  /** Whether a read-only server refuses it ({@code ReadOnlyRequestProcessor} there). */
  static boolean takesMajority(int type) {
    return isWrite(type) || type == OpCode.MULTI || type == OpCode.SYNC || type == OpCode.RECONFIG;
  }

  /**
   * Reads one.
   *
   * @throws IOException if it is malformed, or none that may be here
   */
  static Operation read(int type, InputArchive in) throws IOException {
    Record request =
        switch (type) {
          case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER -> new CreateRequest();
          case OpCode.CREATE_TTL -> new CreateTTLRequest();
          case OpCode.DELETE -> new DeleteRequest();
          case OpCode.SET_DATA -> new SetDataRequest();
          case OpCode.SET_ACL -> new SetACLRequest();
          case OpCode.CHECK -> new CheckVersionRequest();
          case OpCode.GET_DATA -> new GetDataRequest();
          case OpCode.GET_CHILDREN -> new GetChildrenRequest();
          default ->
              throw new IOException("Operation " + type + " is not allowed in a multi request.");
        };
    request.deserialize(in, "request");
    return new Operation(type, request);
  }

  /**
   * Reads one of several. There, the kind of a new node follows from its flags alone.
   *
   * @throws IOException as {@link #read}
   */
  static Operation readOneOfSeveral(int type, InputArchive in) throws IOException {
    Operation operation = read(type, in);
    if (operation.request instanceof CreateRequest create) {
      int flags = create.getFlags();
      if (flags < 0 || flags > FLAGS_MAX || hasTtl(flags) || create.getAcl() == null) {
        throw new IOException("The create request has invalid flags (" + flags + ") or no ACL.");
      }
      return flags == CONTAINER ? new Operation(OpCode.CREATE_CONTAINER, create) : operation;
    }
    if (operation.request instanceof CreateTTLRequest ttl && !hasTtl(ttl.getFlags())) {
      return new Operation(
          ttl.getFlags() == CONTAINER ? OpCode.CREATE_CONTAINER : OpCode.CREATE,
          new CreateRequest(ttl.getPath(), ttl.getData(), ttl.getAcl(), ttl.getFlags()));
    }
    if (type == OpCode.SET_ACL) {
      throw new IOException("setACL is not allowed in a multi request.");
    }
    return operation;
  }

  /** Whether a node that is created with these flags can have this time to live; -1 for none. */
  static boolean isPossible(int flags, long ttlMillis) {
    return hasTtl(flags)
        ? ttlMillis >= Limits.NODE_TTL_MILLIS_MIN && ttlMillis <= ZooKeeperLimits.TTL_MILLIS_MAX
        : ttlMillis < 0;
  }

  /** Whether these flags of a creation ({@code CreateMode} there) go with a time to live. */
  static boolean hasTtl(int flags) {
    return flags == 5 || flags == 6;
  }
}
