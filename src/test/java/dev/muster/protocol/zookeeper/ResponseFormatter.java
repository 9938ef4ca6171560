package dev.muster.protocol.zookeeper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;

/**
 * Formats a server's responses as text that does not depend on its zxids and session IDs, so that
 * two servers can be compared.
 */
final class ResponseFormatter {
  private final ZxidNames zxidNames;
  private final Map<Long, String> sessions;

  /**
   * Creates a formatter.
   *
   * @param sessions session names by session ID
   */
  ResponseFormatter(ZxidNames zxidNames, Map<Long, String> sessions) {
    this.zxidNames = zxidNames;
    this.sessions = sessions;
  }

  static String code(int error) {
    Code code = Code.get(error);
    return code == null ? "error " + error : code.toString();
  }

  /**
   * Returns whether the request changed state. A failed multi reports errors only in its results.
   */
  static boolean changedState(RawRequest request, ClientSession.Frame response) throws IOException {
    if (response.header().getErr() != 0) return false;
    return switch (request.opcode()) {
      case OpCode.create,
          OpCode.create2,
          OpCode.createContainer,
          OpCode.createTTL,
          OpCode.delete,
          OpCode.setData,
          OpCode.setACL,
          OpCode.closeSession ->
          true;
      case OpCode.multi ->
          read(response.body(), new MultiResponse()).getResultList().stream()
              .anyMatch(part -> part.getType() != OpCode.error && part.getType() != OpCode.check);
      default -> false;
    };
  }

  String event(long zxid, InputArchive archive) throws IOException {
    WatcherEvent event = read(archive, new WatcherEvent());
    return "event %s %s %s %s"
        .formatted(
            EventType.fromInt(event.getType()),
            event.getPath(),
            KeeperState.fromInt(event.getState()),
            zxidNames.name(zxid));
  }

  /** Formats the body of a successful response. */
  String body(int opcode, InputArchive archive) throws IOException {
    return switch (opcode) {
      case OpCode.create -> read(archive, new CreateResponse()).getPath();
      case OpCode.create2, OpCode.createContainer, OpCode.createTTL -> {
        Create2Response created = read(archive, new Create2Response());
        yield created.getPath() + stat(created.getStat());
      }
      case OpCode.exists -> stat(read(archive, new ExistsResponse()).getStat());
      case OpCode.setData, OpCode.check -> stat(read(archive, new SetDataResponse()).getStat());
      case OpCode.setACL -> stat(read(archive, new SetACLResponse()).getStat());
      case OpCode.sync -> read(archive, new SyncResponse()).getPath();
      case OpCode.getData -> {
        GetDataResponse response = read(archive, new GetDataResponse());
        yield RawRequest.text(response.getData()) + stat(response.getStat());
      }
      case OpCode.getACL -> {
        GetACLResponse response = read(archive, new GetACLResponse());
        yield TestAcls.format(response.getAcl()) + stat(response.getStat());
      }
      case OpCode.getChildren -> sorted(read(archive, new GetChildrenResponse()).getChildren());
      case OpCode.getChildren2 -> {
        GetChildren2Response response = read(archive, new GetChildren2Response());
        yield sorted(response.getChildren()) + stat(response.getStat());
      }
      case OpCode.getAllChildrenNumber ->
          Integer.toString(read(archive, new GetAllChildrenNumberResponse()).getTotalNumber());
      case OpCode.getEphemerals ->
          sorted(read(archive, new GetEphemeralsResponse()).getEphemerals());
      case OpCode.addWatch -> code(read(archive, new ErrorResponse()).getErr());
      case OpCode.whoAmI ->
          read(archive, new WhoAmIResponse()).getClientInfo().stream()
              .map(info -> info.getAuthScheme() + ":" + info.getUser())
              .sorted()
              .toList()
              .toString();
      case OpCode.multi, OpCode.multiRead -> {
        List<String> results = new ArrayList<>();
        for (OpResult result : read(archive, new MultiResponse())) results.add(part(result));
        yield String.join("; ", results);
      }
      default -> "";
    };
  }

  private String part(OpResult result) {
    String type = "type " + result.getType() + " ";
    if (result instanceof OpResult.ErrorResult error) return code(error.getErr());
    if (result instanceof OpResult.CreateResult created)
      return type + created.getPath() + stat(created.getStat());
    if (result instanceof OpResult.SetDataResult set) return type + stat(set.getStat());
    if (result instanceof OpResult.GetDataResult response)
      return type + RawRequest.text(response.getData()) + stat(response.getStat());
    if (result instanceof OpResult.GetChildrenResult response)
      return type + sorted(response.getChildren());
    return type + "ok";
  }

  private String stat(Stat stat) {
    if (stat == null) return "";
    long owner = stat.getEphemeralOwner();
    return " {created %s%s, modified %s%s, children %s, versions %d %d %d, owner %s, %d bytes, %d children}"
        .formatted(
            zxidNames.name(stat.getCzxid()),
            zxidNames.checkTimestamp(stat.getCzxid(), stat.getCtime()),
            zxidNames.name(stat.getMzxid()),
            zxidNames.checkTimestamp(stat.getMzxid(), stat.getMtime()),
            zxidNames.name(stat.getPzxid()),
            stat.getVersion(),
            stat.getCversion(),
            stat.getAversion(),
            sessions.getOrDefault(owner, Long.toHexString(owner)),
            stat.getDataLength(),
            stat.getNumChildren());
  }

  private static <T extends Record> T read(InputArchive archive, T record) throws IOException {
    record.deserialize(archive, "");
    return record;
  }

  /** Formats names in sorted order, because ZooKeeper's order is unspecified. */
  private static String sorted(List<String> names) {
    return names.stream().sorted().toList().toString();
  }
}
