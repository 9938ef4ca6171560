package dev.muster.protocol.zookeeper;

import dev.muster.access.Verb;
import dev.muster.config.item.ItemMetadata;
import dev.muster.core.Acl;
import dev.muster.core.Bytes;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.Session;
import dev.muster.core.State;
import dev.muster.namespace.NamespaceNodes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Answers what only looks at the tree, for one client, from one state. A watch that the request
 * asks for is set where {@code watches} is there: the caller holds the view then.
 */
final class Reads {
  private final State state;
  private final Caller caller;
  private final @Nullable Watches watches;

  /** For whom. */
  interface Caller extends Watches.Watcher {
    /** Whether it may do one of the things with a node that has this list. */
    boolean may(int permissions, Acl acl);

    /** Who it is to the access layer. */
    Visitor visitor();

    @Override
    default boolean mayHear(Path path, Acl acl) {
      return may(Acl.READ, acl) && visitor().sees(path);
    }
  }

  Reads(State state, Caller caller, @Nullable Watches watches) {
    this.state = state;
    this.caller = caller;
    this.watches = watches;
  }

  State state() {
    return state;
  }

  /**
   * A request that only reads.
   *
   * @param watches whether it also sets a watch
   * @param answer throws {@link RequestException} if there is none
   */
  record Query(boolean watches, Function<Reads, Record> answer) {}

  /** Reads a request; absent if it is of another type. */
  static @Nullable Query parse(int type, InputArchive in) throws IOException {
    switch (type) {
      case OpCode.EXISTS -> {
        ExistsRequest request = read(new ExistsRequest(), in);
        return new Query(request.getWatch(), reads -> reads.exists(request));
      }
      case OpCode.GET_DATA -> {
        GetDataRequest request = read(new GetDataRequest(), in);
        return new Query(request.getWatch(), reads -> reads.data(request));
      }
      case OpCode.GET_CHILDREN -> {
        GetChildrenRequest request = read(new GetChildrenRequest(), in);
        return new Query(request.getWatch(), reads -> reads.children(request));
      }
      case OpCode.GET_CHILDREN_2 -> {
        GetChildren2Request request = read(new GetChildren2Request(), in);
        return new Query(request.getWatch(), reads -> reads.children2(request));
      }
      case OpCode.GET_ACL -> {
        GetACLRequest request = read(new GetACLRequest(), in);
        return new Query(false, reads -> reads.acl(request));
      }
      case OpCode.GET_ALL_CHILDREN_NUMBER -> {
        GetAllChildrenNumberRequest request = read(new GetAllChildrenNumberRequest(), in);
        return new Query(false, reads -> reads.allChildren(request));
      }
      case OpCode.GET_EPHEMERALS -> {
        GetEphemeralsRequest request = read(new GetEphemeralsRequest(), in);
        return new Query(false, reads -> reads.ephemerals(request));
      }
      case OpCode.MULTI_READ -> {
        List<Operation> operations = MultiRecord.read(in, false);
        boolean watches =
            operations.stream()
                .anyMatch(
                    each ->
                        each.request() instanceof GetDataRequest data
                            ? data.getWatch()
                            : each.request() instanceof GetChildrenRequest children
                                && children.getWatch());
        return new Query(watches, reads -> reads.several(operations));
      }
      default -> {
        return null;
      }
    }
  }

  static <R extends Record> R read(R record, InputArchive in) throws IOException {
    record.deserialize(in, "request");
    return record;
  }

  /** The node, if the client may read it. */
  private Node present(@Nullable String text, int permissions) {
    Path path = ClientPaths.resolve(state, text);
    if (path != null) {
      caller.visitor().demand(Verb.READ, path, "read");
    }
    return find(path, permissions);
  }

  /** The node, if the client may read it or something below: it has to find its way there. */
  private Node seen(@Nullable String text) {
    Path path = ClientPaths.resolve(state, text);
    if (path != null) {
      caller.visitor().demandSight(path);
    }
    return find(path, Acl.READ);
  }

  private Node find(@Nullable Path path, int permissions) {
    Node node = path == null || Shown.isHidden(path) ? null : state.tree().find(path);
    if (path == null || node == null) {
      throw new RequestException(KeeperCode.NO_NODE);
    }
    if (!caller.may(permissions, Acl.of(node))) {
      throw new RequestException(KeeperCode.NO_AUTH);
    }
    return Quotas.shown(state, caller.visitor(), path, CuratorInstances.shown(state, path, node));
  }

  private Record exists(ExistsRequest request) {
    String path = request.getPath();
    if (path == null || path.indexOf('\0') >= 0) {
      throw new RequestException(KeeperCode.BAD_ARGUMENTS);
    }
    try {
      Node node = existing(path);
      watchData(path, request.getWatch());
      return new ExistsResponse(Stats.of(node));
    } catch (RequestException absent) {
      if (absent.code() == KeeperCode.NO_NODE) {
        watchData(path, request.getWatch()); // for its creation
      }
      throw absent;
    }
  }

  /**
   * As {@link #seen}, but ignores the ACL of a shared root once there are namespaces. Clients check
   * each ancestor before they register, so that ACL would lock them out of every namespace.
   */
  private Node existing(String text) {
    Path path = Names.parse(text);
    if (path != null && ClientPaths.isSharedRoot(path) && caller.visitor().sees(path)) {
      Node root = state.tree().find(path);
      Node namespaces = state.tree().find(NamespaceNodes.ALL);
      if (root != null && namespaces != null && !namespaces.children().isEmpty()) {
        return root;
      }
    }
    return seen(text);
  }

  private GetDataResponse data(GetDataRequest request) {
    Node node = present(request.getPath(), Acl.READ);
    if (ItemMetadata.isSecret(node.attributes())) {
      throw new RequestException(KeeperCode.NO_AUTH); // the node holds ciphertext
    }
    watchData(request.getPath(), request.getWatch());
    return new GetDataResponse(bytes(node), Stats.of(node));
  }

  private static byte @Nullable [] bytes(Node node) {
    return node.data() == Bytes.NONE ? null : node.data().array();
  }

  private void watchData(String path, boolean wanted) {
    if (wanted && watches != null) {
      watches.data.add(path, caller, WatchMode.ONCE);
    }
  }

  private GetChildrenResponse children(GetChildrenRequest request) {
    Node node = seen(request.getPath());
    return new GetChildrenResponse(names(request.getPath(), node, request.getWatch()));
  }

  private Record children2(GetChildren2Request request) {
    Node node = seen(request.getPath());
    List<String> names = names(request.getPath(), node, request.getWatch());
    return new GetChildren2Response(names, Stats.of(node));
  }

  private List<String> names(String text, Node node, boolean watched) {
    if (watched && watches != null) {
      watches.children.add(text, caller, WatchMode.ONCE);
    }
    Path path = ClientPaths.toTree(state, Path.of(text.isEmpty() ? "/" : text));
    return Shown.children(path, node, caller.visitor());
  }

  private Record acl(GetACLRequest request) {
    Node node = present(request.getPath(), Acl.READ | Acl.ADMIN);
    Acl acl = Acl.of(node);
    return new GetACLResponse(
        caller.may(Acl.ADMIN, acl) ? Acls.write(acl) : Acls.writeHidden(acl), Stats.of(node));
  }

  private Record allChildren(GetAllChildrenNumberRequest request) {
    Node node = present(request.getPath(), Acl.READ);
    boolean isRoot = node == state.tree().root();
    long below = isRoot ? Shown.nodesBelowRoot(node) : node.subtreeNodes() - 1;
    return new GetAllChildrenNumberResponse((int) Math.min(Integer.MAX_VALUE, below));
  }

  private Record ephemerals(GetEphemeralsRequest request) {
    String prefix = request.getPrefixPath() == null ? "" : request.getPrefixPath().strip();
    Session session = state.sessions().get(caller.session());
    List<String> paths = new ArrayList<>();
    if (session != null) {
      for (Path owned : session.ephemerals()) {
        String path = ClientPaths.toClient(owned).toString();
        if (path.startsWith(prefix)) {
          paths.add(path);
        }
      }
    }
    return new GetEphemeralsResponse(paths);
  }

  private Record several(List<Operation> operations) {
    List<MultiRecord.Result> results = new ArrayList<>();
    long bytes = 0;
    for (Operation each : operations) {
      if (bytes > ZooKeeperLimits.SEVERAL_READS_BYTES_MAX) {
        throw new RequestException(KeeperCode.BAD_ARGUMENTS);
      }
      try {
        Record body =
            switch (each.type()) {
              case OpCode.GET_DATA -> data((GetDataRequest) each.request());
              case OpCode.GET_CHILDREN -> children((GetChildrenRequest) each.request());
              default -> throw new RequestException(KeeperCode.MARSHALLING_ERROR);
            };
        bytes += bytes(body);
        results.add(new MultiRecord.Result(each.type(), KeeperCode.OK, body));
      } catch (RequestException refused) {
        results.add(MultiRecord.Result.error(refused.code()));
      }
    }
    return MultiRecord.of(results);
  }

  /** About as many as it has on the wire. */
  private static long bytes(Record body) {
    if (body instanceof GetDataResponse read) {
      return read.getData() == null ? 0 : read.getData().length;
    }
    long bytes = 0;
    for (String name : ((GetChildrenResponse) body).getChildren()) {
      bytes += Integer.BYTES + name.length();
    }
    return bytes;
  }
}
