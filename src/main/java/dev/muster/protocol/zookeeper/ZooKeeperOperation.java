package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.write.CreateMode;
import dev.muster.compat.zookeeper.write.ZnodeTransaction;
import java.io.IOException;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;

/** A request with its {@link OpCode}, sent alone or as part of a multi. */
record ZooKeeperOperation(int type, Record request) {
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

  /** Returns whether a read-only server rejects the opcode. */
  static boolean requiresQuorum(int type) {
    return isWrite(type) || type == OpCode.MULTI || type == OpCode.SYNC || type == OpCode.RECONFIG;
  }

  static ZooKeeperOperation read(int type, InputArchive in) throws IOException {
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
    return new ZooKeeperOperation(type, Jute.read(request, in));
  }

  /** Reads a part of a multi, where only the flags determine the kind of a new node. */
  static ZooKeeperOperation readMultiPart(int type, InputArchive in) throws IOException {
    ZooKeeperOperation operation = read(type, in);
    if (operation.request instanceof CreateRequest create) {
      int flags = create.getFlags();
      if (flags < 0 || flags > CreateMode.CONTAINER || create.getAcl() == null) {
        throw new IOException("The create request has invalid flags (" + flags + ") or no ACL.");
      }
      return flags == CreateMode.CONTAINER
          ? new ZooKeeperOperation(OpCode.CREATE_CONTAINER, create)
          : operation;
    }
    if (operation.request instanceof CreateTTLRequest ttl && !CreateMode.hasTtl(ttl.getFlags())) {
      return new ZooKeeperOperation(
          ttl.getFlags() == CreateMode.CONTAINER ? OpCode.CREATE_CONTAINER : OpCode.CREATE,
          new CreateRequest(ttl.getPath(), ttl.getData(), ttl.getAcl(), ttl.getFlags()));
    }
    if (type == OpCode.SET_ACL) {
      throw new IOException("setACL is not allowed in a multi request.");
    }
    return operation;
  }

  void addTo(ZnodeTransaction transaction) {
    switch (request) {
      case CreateRequest create -> {
        var mode = new CreateMode(create.getFlags(), -1, type == OpCode.CREATE_CONTAINER);
        transaction.create(create.getPath(), create.getData(), Jute.rules(create.getAcl()), mode);
      }
      case CreateTTLRequest create -> {
        var mode = new CreateMode(create.getFlags(), create.getTtl(), false);
        transaction.create(create.getPath(), create.getData(), Jute.rules(create.getAcl()), mode);
      }
      case DeleteRequest delete -> transaction.delete(delete.getPath(), delete.getVersion());
      case SetDataRequest set ->
          transaction.setData(set.getPath(), set.getData(), set.getVersion());
      case SetACLRequest set ->
          transaction.setAcl(set.getPath(), Jute.rules(set.getAcl()), set.getVersion());
      default -> {
        var check = (CheckVersionRequest) request;
        transaction.check(check.getPath(), check.getVersion());
      }
    }
  }

  MultiRecord.Result encode(ZnodeTransaction.Result result) {
    if (!result.applied()) {
      return MultiRecord.Result.error(result.code());
    }
    Record body =
        switch (type) {
          case OpCode.DELETE, OpCode.CHECK -> null;
          case OpCode.CREATE -> new CreateResponse(result.path());
          case OpCode.SET_DATA -> new SetDataResponse(Jute.stat(result.stat()));
          case OpCode.SET_ACL -> new SetACLResponse(Jute.stat(result.stat()));
          default -> new Create2Response(result.path(), Jute.stat(result.stat()));
        };
    return new MultiRecord.Result(
        body instanceof Create2Response ? OpCode.CREATE_2 : type, KeeperCode.OK, body);
  }
}
