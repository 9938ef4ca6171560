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
    @Nullable Record in(Situation situation);
  }

  /**
   * The values that differ between runs and sessions.
   *
   * @param root the node under which the run works
   * @param lastSeen the highest zxid that the session has seen
   */
  record Situation(String root, long lastSeen) {

    /**
     * Resolves a path against the run's root, or against its quota node if the path starts with
     * {@code quota:}. Relative paths and paths under {@code /zookeeper} are unchanged, and {@code
     * //} stands for the real root.
     */
    @Nullable String place(@Nullable String path) {
      if (path != null && path.startsWith(QUOTA))
        return Quotas.quotaPath(place(path.substring(QUOTA.length())));
      if (path == null || !path.startsWith("/") || path.startsWith("/zookeeper")) return path;
      if (path.equals("//")) return "/";
      return path.equals("/") ? root : root + path;
    }

    List<String> places(List<String> paths) {
      return paths.stream().map(this::place).toList();
    }
  }

  static RawRequest create(
      String path, byte @Nullable [] data, List<ACL> acl, int flags, boolean withStat) {
    return new RawRequest(
        "create" + (withStat ? "2 " : " ") + path + " " + mode(flags) + " " + text(data) + of(acl),
        withStat ? OpCode.create2 : OpCode.create,
        at -> new CreateRequest(at.place(path), data, acl, flags));
  }

  /** Creates the parent of the run's root, or with {@link #QUOTA} the parent of its quota node. */
  static RawRequest createAbove(String prefix) {
    return new RawRequest(
        "create the parent of " + prefix + "/",
        OpCode.create,
        at -> {
          String own = at.place(prefix + "/");
          return new CreateRequest(
              own.substring(0, own.lastIndexOf('/')), null, AccessLists.OPEN, 0);
        });
  }

  static RawRequest createContainer(String path, byte @Nullable [] data, List<ACL> acl) {
    int flags = CreateMode.CONTAINER.toFlag();
    return new RawRequest(
        "createContainer " + path + " " + text(data) + of(acl),
        OpCode.createContainer,
        at -> new CreateRequest(at.place(path), data, acl, flags));
  }

  static RawRequest createTtl(
      String path, byte @Nullable [] data, List<ACL> acl, int flags, long ttlMillis) {
    return new RawRequest(
        "createTTL %s %s ttl %d %s%s".formatted(path, mode(flags), ttlMillis, text(data), of(acl)),
        OpCode.createTTL,
        at -> new CreateTTLRequest(at.place(path), data, acl, flags, ttlMillis));
  }

  static RawRequest delete(String path, int version) {
    return new RawRequest(
        "delete " + path + " version " + version,
        OpCode.delete,
        at -> new DeleteRequest(at.place(path), version));
  }

  static RawRequest setData(String path, byte @Nullable [] data, int version) {
    return new RawRequest(
        "setData " + path + " " + text(data) + " version " + version,
        OpCode.setData,
        at -> new SetDataRequest(at.place(path), data, version));
  }

  static RawRequest check(String path, int version) {
    return new RawRequest(
        "check " + path + " version " + version,
        OpCode.check,
        at -> new CheckVersionRequest(at.place(path), version));
  }

  static RawRequest exists(String path, boolean watch) {
    return new RawRequest(
        "exists " + path + watching(watch),
        OpCode.exists,
        at -> new ExistsRequest(at.place(path), watch));
  }

  static RawRequest getData(String path, boolean watch) {
    return new RawRequest(
        "getData " + path + watching(watch),
        OpCode.getData,
        at -> new GetDataRequest(at.place(path), watch));
  }

  static RawRequest getChildren(String path, boolean watch) {
    return new RawRequest(
        "getChildren " + path + watching(watch),
        OpCode.getChildren,
        at -> new GetChildrenRequest(at.place(path), watch));
  }

  static RawRequest getChildren2(String path, boolean watch) {
    return new RawRequest(
        "getChildren2 " + path + watching(watch),
        OpCode.getChildren2,
        at -> new GetChildren2Request(at.place(path), watch));
  }

  static RawRequest getAllChildrenNumber(String path) {
    return new RawRequest(
        "getAllChildrenNumber " + path,
        OpCode.getAllChildrenNumber,
        at -> new GetAllChildrenNumberRequest(at.place(path)));
  }

  static RawRequest getEphemerals(String prefix) {
    return new RawRequest(
        "getEphemerals " + prefix,
        OpCode.getEphemerals,
        at -> new GetEphemeralsRequest(at.place(prefix)));
  }

  static RawRequest sync(String path) {
    return new RawRequest("sync " + path, OpCode.sync, at -> new SyncRequest(at.place(path)));
  }

  static RawRequest getAcl(String path) {
    return new RawRequest("getACL " + path, OpCode.getACL, at -> new GetACLRequest(at.place(path)));
  }

  static RawRequest setAcl(String path, List<ACL> acl, int version) {
    return new RawRequest(
        "setACL " + path + " version " + version + of(acl),
        OpCode.setACL,
        at -> new SetACLRequest(at.place(path), acl, version));
  }

  static RawRequest auth(String scheme, String identity) {
    return new RawRequest(
        "auth " + scheme + " " + identity,
        OpCode.auth,
        at -> new AuthPacket(0, scheme, identity.getBytes(StandardCharsets.UTF_8)));
  }

  /** Creates a request with an unknown opcode. */
  static RawRequest unknown(int opcode) {
    return new RawRequest("opcode " + opcode, opcode, at -> null);
  }

  static RawRequest whoAmI() {
    return new RawRequest("whoAmI", OpCode.whoAmI, at -> null);
  }

  static RawRequest ping() {
    return new RawRequest("ping", OpCode.ping, at -> null);
  }

  static RawRequest closeSession() {
    return new RawRequest("closeSession", OpCode.closeSession, at -> null);
  }

  static RawRequest addWatch(String path, AddWatchMode mode) {
    return new RawRequest(
        "addWatch " + path + " " + mode,
        OpCode.addWatch,
        at -> new AddWatchRequest(at.place(path), mode.getMode()));
  }

  static RawRequest removeWatches(String path, WatcherType type) {
    return new RawRequest(
        "removeWatches " + path + " " + type,
        OpCode.removeWatches,
        at -> new RemoveWatchesRequest(at.place(path), type.getIntValue()));
  }

  static RawRequest checkWatches(String path, WatcherType type) {
    return new RawRequest(
        "checkWatches " + path + " " + type,
        OpCode.checkWatches,
        at -> new CheckWatchesRequest(at.place(path), type.getIntValue()));
  }

  /** Restores watches after a reconnection. Watches that missed a change fire immediately. */
  static RawRequest setWatches(List<String> data, List<String> exist, List<String> child) {
    return new RawRequest(
        "setWatches data %s exist %s child %s".formatted(data, exist, child),
        OpCode.setWatches,
        at -> new SetWatches(at.lastSeen(), at.places(data), at.places(exist), at.places(child)));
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
        at ->
            new SetWatches2(
                at.lastSeen(),
                at.places(data),
                at.places(exist),
                at.places(child),
                at.places(persistent),
                at.places(recursive)));
  }

  static RawRequest multi(List<RawRequest> parts) {
    return several("multi", OpCode.multi, parts);
  }

  static RawRequest multiRead(List<RawRequest> parts) {
    return several("multiRead", OpCode.multiRead, parts);
  }

  private static RawRequest several(String name, int opcode, List<RawRequest> parts) {
    return new RawRequest(
        parts.stream().map(RawRequest::text).collect(Collectors.joining("; ", name + " {", "}")),
        opcode,
        at -> new Parts(parts, at));
  }

  /** The body of a multi. ZooKeeper's own record would accept only valid operations. */
  private record Parts(List<RawRequest> parts, Situation situation) implements Record {
    @Override
    public void serialize(OutputArchive archive, String tag) throws IOException {
      for (RawRequest part : parts) {
        new MultiHeader(part.opcode(), false, -1).serialize(archive, tag);
        Record body = part.body().in(situation);
        if (body != null) body.serialize(archive, tag);
      }
      new MultiHeader(-1, true, -1).serialize(archive, tag);
    }

    @Override
    public void deserialize(InputArchive archive, String tag) {
      throw new UnsupportedOperationException("Requests are only serialized");
    }
  }

  private static String mode(int flags) {
    CreateMode known = CreateMode.fromFlag(flags, CreateMode.PERSISTENT);
    return known.toFlag() == flags ? known.toString() : "flags " + flags;
  }

  static String text(byte @Nullable [] data) {
    return data == null ? "null" : '"' + new String(data, StandardCharsets.ISO_8859_1) + '"';
  }

  private static String of(@Nullable List<ACL> acl) {
    return acl == AccessLists.OPEN ? "" : " acl " + AccessLists.text(acl);
  }

  private static String watching(boolean watch) {
    return watch ? " watch" : "";
  }
}
