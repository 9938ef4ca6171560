package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeStat;
import dev.muster.store.core.Acl;
import dev.muster.store.core.NodeLifetime;
import java.io.IOException;
import java.util.List;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;

/** Converts between ZooKeeper's wire records and the service's values. */
final class Jute {
  private static final int NOTIFICATION_XID = -1;
  private static final int STATE_SYNC_CONNECTED = 3;

  private Jute() {}

  static <R extends Record> R read(R record, InputArchive in) throws IOException {
    record.deserialize(in, "request");
    return record;
  }

  static Stat stat(@Nullable ZnodeStat node) {
    if (node == null) {
      return new Stat();
    }
    var stat = node.stat();
    return new Stat(
        stat.createdRevision(),
        stat.modifiedRevision(),
        stat.createdMillis(),
        stat.modifiedMillis(),
        stat.version(),
        2 * stat.childrenCreated()
            - node.children(), // cversion counts both creations and deletions.
        stat.attributesVersion(),
        stat.lifetime() instanceof NodeLifetime.Ephemeral ephemeral ? ephemeral.session() : 0,
        node.dataLength(),
        node.children(),
        stat.childrenRevision());
  }

  static List<Acl.Rule> rules(@Nullable List<ACL> acl) {
    return acl == null ? List.of() : acl.stream().map(Jute::rule).toList();
  }

  private static Acl.Rule rule(ACL entry) {
    Id id = entry.getId();
    return new Acl.Rule(
        entry.getPerms(), new Acl.Principal(text(id.getScheme()), text(id.getId())));
  }

  /** Kazoo sends an empty string as null. */
  static String text(@Nullable String value) {
    return value == null ? "" : value;
  }

  static ACL acl(Acl.Rule rule) {
    return new ACL(rule.permissions(), new Id(rule.principal().scheme(), rule.principal().id()));
  }

  static Record whoAmI(List<Acl.Principal> ids) {
    return new WhoAmIResponse(
        ids.stream().map(id -> new ClientInfo(id.scheme(), id.id())).toList());
  }

  static byte[] event(int type, String path, long zxid) {
    return OutputBuffer.encode(
        new ReplyHeader(NOTIFICATION_XID, zxid, KeeperCode.OK),
        new WatcherEvent(type, STATE_SYNC_CONNECTED, path));
  }
}
