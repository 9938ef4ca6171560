package dev.muster.protocol.zookeeper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Quotas;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request that is sent without validation, even if ZooKeeper's client would reject it.
 *
 * @param text a description from which to reproduce the request after a test failure
 */
record RawRequest(String text, int opcode, Body body) {

  /** A path prefix that selects the path's quota node. */
  static final String QUOTA = "quota:";

  /** Builds the request body, which depends on the run's root and the session's last zxid. */
  interface Body {
    @Nullable Record build(RunContext context);
  }

  /**
   * The values that differ between runs and sessions.
   *
   * @param root the node under which the run works
   * @param lastZxidSeen the highest zxid that the session has seen
   */
  record RunContext(String root, long lastZxidSeen) {

    /**
     * Resolves a path against the run's root, or against its quota node if the path starts with
     * {@code quota:}. Relative paths and paths under {@code /zookeeper} are unchanged, and {@code
     * //} stands for the real root.
     */
    @Nullable String resolve(@Nullable String path) {
      if (path != null && path.startsWith(QUOTA))
        return Quotas.quotaPath(resolve(path.substring(QUOTA.length())));
      if (path == null || !path.startsWith("/") || path.startsWith("/zookeeper")) return path;
      if (path.equals("//")) return "/";
      return path.equals("/") ? root : root + path;
    }

    List<String> resolveAll(List<String> paths) {
      return paths.stream().map(this::resolve).toList();
    }
  }

  static RawRequest create(
      String path, byte @Nullable [] data, List<ACL> acl, int flags, boolean withStat) {
    return new RawRequest(
        "create"
            + (withStat ? "2 " : " ")
            + path
            + " "
            + describeMode(flags)
            + " "
            + text(data)
            + describeAcl(acl),
        withStat ? OpCode.create2 : OpCode.create,
        context -> new CreateRequest(context.resolve(path), data, acl, flags));
  }

  /** Creates the parent of the run's root, or with {@link #QUOTA} the parent of its quota node. */
  static RawRequest createRootParent(String prefix) {
    return new RawRequest(
        "create the parent of " + prefix + "/",
        OpCode.create,
        context -> {
          String runRoot = context.resolve(prefix + "/");
          return new CreateRequest(
              runRoot.substring(0, runRoot.lastIndexOf('/')), null, TestAcls.OPEN, 0);
        });
  }

  static RawRequest createContainer(String path, byte @Nullable [] data, List<ACL> acl) {
    int flags = CreateMode.CONTAINER.toFlag();
    return new RawRequest(
        "createContainer " + path + " " + text(data) + describeAcl(acl),
        OpCode.createContainer,
        context -> new CreateRequest(context.resolve(path), data, acl, flags));
  }

  static RawRequest createTtl(
      String path, byte @Nullable [] data, List<ACL> acl, int flags, long ttlMillis) {
    return new RawRequest(
        "createTTL %s %s ttl %d %s%s"
            .formatted(path, describeMode(flags), ttlMillis, text(data), describeAcl(acl)),
        OpCode.createTTL,
        context -> new CreateTTLRequest(context.resolve(path), data, acl, flags, ttlMillis));
  }

  static RawRequest delete(String path, int version) {
    return new RawRequest(
        "delete " + path + " version " + version,
        OpCode.delete,
        context -> new DeleteRequest(context.resolve(path), version));
  }

  static RawRequest setData(String path, byte @Nullable [] data, int version) {
    return new RawRequest(
        "setData " + path + " " + text(data) + " version " + version,
        OpCode.setData,
        context -> new SetDataRequest(context.resolve(path), data, version));
  }

  static RawRequest check(String path, int version) {
    return new RawRequest(
        "check " + path + " version " + version,
        OpCode.check,
        context -> new CheckVersionRequest(context.resolve(path), version));
  }

  static RawRequest exists(String path, boolean watch) {
    return new RawRequest(
        "exists " + path + describeWatch(watch),
        OpCode.exists,
        context -> new ExistsRequest(context.resolve(path), watch));
  }

  static RawRequest getData(String path, boolean watch) {
    return new RawRequest(
        "getData " + path + describeWatch(watch),
        OpCode.getData,
        context -> new GetDataRequest(context.resolve(path), watch));
  }

  static RawRequest getChildren(String path, boolean watch) {
    return new RawRequest(
        "getChildren " + path + describeWatch(watch),
        OpCode.getChildren,
        context -> new GetChildrenRequest(context.resolve(path), watch));
  }

  static RawRequest getChildren2(String path, boolean watch) {
    return new RawRequest(
        "getChildren2 " + path + describeWatch(watch),
        OpCode.getChildren2,
        context -> new GetChildren2Request(context.resolve(path), watch));
  }

  static RawRequest getAllChildrenNumber(String path) {
    return new RawRequest(
        "getAllChildrenNumber " + path,
        OpCode.getAllChildrenNumber,
        context -> new GetAllChildrenNumberRequest(context.resolve(path)));
  }

  static RawRequest getEphemerals(String prefix) {
    return new RawRequest(
        "getEphemerals " + prefix,
        OpCode.getEphemerals,
        context -> new GetEphemeralsRequest(context.resolve(prefix)));
  }

  static RawRequest sync(String path) {
    return new RawRequest(
        "sync " + path, OpCode.sync, context -> new SyncRequest(context.resolve(path)));
  }

  static RawRequest getAcl(String path) {
    return new RawRequest(
        "getACL " + path, OpCode.getACL, context -> new GetACLRequest(context.resolve(path)));
  }

  static RawRequest setAcl(String path, List<ACL> acl, int version) {
    return new RawRequest(
        "setACL " + path + " version " + version + describeAcl(acl),
        OpCode.setACL,
        context -> new SetACLRequest(context.resolve(path), acl, version));
  }

  static RawRequest auth(String scheme, String identity) {
    return new RawRequest(
        "auth " + scheme + " " + identity,
        OpCode.auth,
        context -> new AuthPacket(0, scheme, identity.getBytes(StandardCharsets.UTF_8)));
  }

  /** Creates a request with an unknown opcode. */
  static RawRequest unknown(int opcode) {
    return new RawRequest("opcode " + opcode, opcode, context -> null);
  }

  static RawRequest whoAmI() {
    return new RawRequest("whoAmI", OpCode.whoAmI, context -> null);
  }

  static RawRequest ping() {
    return new RawRequest("ping", OpCode.ping, context -> null);
  }

  static RawRequest closeSession() {
    return new RawRequest("closeSession", OpCode.closeSession, context -> null);
  }

  static RawRequest addWatch(String path, AddWatchMode mode) {
    return new RawRequest(
        "addWatch " + path + " " + mode,
        OpCode.addWatch,
        context -> new AddWatchRequest(context.resolve(path), mode.getMode()));
  }

  static RawRequest removeWatches(String path, WatcherType type) {
    return new RawRequest(
        "removeWatches " + path + " " + type,
        OpCode.removeWatches,
        context -> new RemoveWatchesRequest(context.resolve(path), type.getIntValue()));
  }

  static RawRequest checkWatches(String path, WatcherType type) {
    return new RawRequest(
        "checkWatches " + path + " " + type,
        OpCode.checkWatches,
        context -> new CheckWatchesRequest(context.resolve(path), type.getIntValue()));
  }

  /** Restores watches after a reconnection. Watches that missed a change fire immediately. */
  static RawRequest setWatches(List<String> data, List<String> exist, List<String> child) {
    return new RawRequest(
        "setWatches data %s exist %s child %s".formatted(data, exist, child),
        OpCode.setWatches,
        context ->
            new SetWatches(
                context.lastZxidSeen(),
                context.resolveAll(data),
                context.resolveAll(exist),
                context.resolveAll(child)));
  }

  /** Restores watches after a reconnection, including persistent ones. */
  static RawRequest setWatches(
      List<String> data,
      List<String> exist,
      List<String> child,
      List<String> persistent,
      List<String> recursive) {
    return new RawRequest(
        "setWatches2 data %s exist %s child %s persistent %s recursive %s"
            .formatted(data, exist, child, persistent, recursive),
        OpCode.setWatches2,
        context ->
            new SetWatches2(
                context.lastZxidSeen(),
                context.resolveAll(data),
                context.resolveAll(exist),
                context.resolveAll(child),
                context.resolveAll(persistent),
                context.resolveAll(recursive)));
  }

  static RawRequest multi(List<RawRequest> parts) {
    return multiOf("multi", OpCode.multi, parts);
  }

  static RawRequest multiRead(List<RawRequest> parts) {
    return multiOf("multiRead", OpCode.multiRead, parts);
  }

  private static RawRequest multiOf(String name, int opcode, List<RawRequest> parts) {
    return new RawRequest(
        parts.stream().map(RawRequest::text).collect(Collectors.joining("; ", name + " {", "}")),
        opcode,
        context -> new MultiBody(parts, context));
  }

  /** The body of a multi. ZooKeeper's own record would accept only valid operations. */
  private record MultiBody(List<RawRequest> parts, RunContext context) implements Record {
    @Override
    public void serialize(OutputArchive archive, String tag) throws IOException {
      for (RawRequest part : parts) {
        new MultiHeader(part.opcode(), false, -1).serialize(archive, tag);
        Record body = part.body().build(context);
        if (body != null) body.serialize(archive, tag);
      }
      new MultiHeader(-1, true, -1).serialize(archive, tag);
    }

    @Override
    public void deserialize(InputArchive archive, String tag) {
      throw new UnsupportedOperationException("Requests are only serialized");
    }
  }

  private static String describeMode(int flags) {
    CreateMode known = CreateMode.fromFlag(flags, CreateMode.PERSISTENT);
    return known.toFlag() == flags ? known.toString() : "flags " + flags;
  }

  static String text(byte @Nullable [] data) {
    return data == null ? "null" : '"' + new String(data, StandardCharsets.ISO_8859_1) + '"';
  }

  private static String describeAcl(@Nullable List<ACL> acl) {
    return acl == TestAcls.OPEN ? "" : " acl " + TestAcls.format(acl);
  }

  private static String describeWatch(boolean watch) {
    return watch ? " watch" : "";
  }
}
