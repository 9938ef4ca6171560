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
final class Answers {
  private final Transactions transactions;
  private final Map<Long, String> sessions;

  /**
   * Creates a formatter.
   *
   * @param sessions session names by session ID
   */
  Answers(Transactions transactions, Map<Long, String> sessions) {
    this.transactions = transactions;
    this.sessions = sessions;
  }

  static String code(int error) {
    Code code = Code.get(error);
    return code == null ? "error " + error : code.toString();
  }

  /**
   * Returns whether the request changed state. A failed multi reports errors only in its results.
   */
  static boolean changed(RawRequest request, ClientSession.Frame answer) throws IOException {
    if (answer.header().getErr() != 0) return false;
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
          read(answer.rest(), new MultiResponse()).getResultList().stream()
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
            transactions.name(zxid));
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
        GetDataResponse got = read(archive, new GetDataResponse());
        yield RawRequest.text(got.getData()) + stat(got.getStat());
      }
      case OpCode.getACL -> {
        GetACLResponse got = read(archive, new GetACLResponse());
        yield AccessLists.text(got.getAcl()) + stat(got.getStat());
      }
      case OpCode.getChildren -> sorted(read(archive, new GetChildrenResponse()).getChildren());
      case OpCode.getChildren2 -> {
        GetChildren2Response got = read(archive, new GetChildren2Response());
        yield sorted(got.getChildren()) + stat(got.getStat());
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
    if (result instanceof OpResult.GetDataResult got)
      return type + RawRequest.text(got.getData()) + stat(got.getStat());
    if (result instanceof OpResult.GetChildrenResult got) return type + sorted(got.getChildren());
    return type + "ok";
  }

  private String stat(Stat stat) {
    if (stat == null) return "";
    long owner = stat.getEphemeralOwner();
    return " {created %s%s, modified %s%s, children %s, versions %d %d %d, owner %s, %d bytes, %d children}"
        .formatted(
            transactions.name(stat.getCzxid()),
            transactions.time(stat.getCzxid(), stat.getCtime()),
            transactions.name(stat.getMzxid()),
            transactions.time(stat.getMzxid(), stat.getMtime()),
            transactions.name(stat.getPzxid()),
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
