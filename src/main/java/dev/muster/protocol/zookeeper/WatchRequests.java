package dev.muster.protocol.zookeeper;

import dev.muster.core.Acl;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/** Answers what is about watches alone. */
final class WatchRequests {
  /** Which watches are meant ({@code Watcher.WatcherType} there). */
  private static final int CHILDREN = 1;

  private static final int DATA = 2;
  private static final int EITHER = 3;
  private static final int PERSISTENT = 4;
  private static final int RECURSIVE = 5;

  private WatchRequests() {}

  /** A request about watches; carried out while the view stands still. */
  interface Change {
    /**
     * Makes the change.
     *
     * @return the answer's body, if it has one
     * @throws RequestException if there is nothing to change
     */
    @Nullable Record apply(State state, Watches watches, Watches.Watcher client);
  }

  /** Reads a request; absent if it is of another type. */
  static @Nullable Change parse(int type, InputArchive in) throws IOException {
    switch (type) {
      case OpCode.ADD_WATCH -> {
        AddWatchRequest request = Reads.read(new AddWatchRequest(), in);
        return (state, watches, client) -> add(request, watches, client);
      }
      case OpCode.CHECK_WATCHES -> {
        CheckWatchesRequest request = Reads.read(new CheckWatchesRequest(), in);
        return (state, watches, client) -> {
          found(isThere(request.getPath(), request.getType(), watches, client));
          return null;
        };
      }
      case OpCode.REMOVE_WATCHES -> {
        RemoveWatchesRequest request = Reads.read(new RemoveWatchesRequest(), in);
        return (state, watches, client) -> {
          found(remove(request.getPath(), request.getType(), watches, client));
          return null;
        };
      }
      case OpCode.SET_WATCHES -> {
        SetWatches old = Reads.read(new SetWatches(), in);
        return setAgain(
            new SetWatches2(
                old.getRelativeZxid(),
                old.getDataWatches(),
                old.getExistWatches(),
                old.getChildWatches(),
                List.of(),
                List.of()));
      }
      case OpCode.SET_WATCHES_2 -> {
        return setAgain(Reads.read(new SetWatches2(), in));
      }
      default -> {
        return null;
      }
    }
  }

  private static void found(boolean any) {
    if (!any) {
      throw new RequestException(KeeperCode.NO_WATCHER);
    }
  }

  private static Record add(AddWatchRequest request, Watches watches, Watches.Watcher client) {
    String path = request.getPath();
    if (path == null) {
      throw new RequestException(KeeperCode.BAD_ARGUMENTS);
    }
    switch (request.getMode()) {
      case 0 -> {
        watches.data.add(path, client, WatchMode.PERSISTENT);
        watches.children.add(path, client, WatchMode.PERSISTENT);
      }
      case 1 -> watches.data.add(path, client, WatchMode.RECURSIVE);
      default -> throw new RequestException(KeeperCode.MARSHALLING_ERROR);
    }
    return new ErrorResponse(KeeperCode.OK);
  }

  private static boolean isThere(String path, int type, Watches watches, Watches.Watcher client) {
    int data = watches.data.modes(path, client);
    int children = watches.children.modes(path, client);
    return switch (type) {
      case CHILDREN -> (children & WatchMode.ONCE) != 0;
      case DATA -> (data & WatchMode.ONCE) != 0;
      case PERSISTENT -> (data & WatchMode.PERSISTENT) != 0;
      case RECURSIVE -> (data & WatchMode.RECURSIVE) != 0;
      case EITHER -> (data | children) != 0;
      default -> throw new RequestException(KeeperCode.MARSHALLING_ERROR);
    };
  }

  private static boolean remove(String path, int type, Watches watches, Watches.Watcher client) {
    return switch (type) {
      case CHILDREN -> watches.children.remove(path, client, WatchMode.ONCE);
      case DATA -> watches.data.remove(path, client, WatchMode.ONCE);
      case PERSISTENT -> watches.remove(path, client, WatchMode.PERSISTENT);
      case RECURSIVE -> watches.data.remove(path, client, WatchMode.RECURSIVE);
      case EITHER -> watches.remove(path, client, WatchMode.ANY);
      default -> throw new RequestException(KeeperCode.MARSHALLING_ERROR);
    };
  }

  /**
   * After a reconnection: the watches that the client still has. What has happened since it was in
   * touch is told at once.
   */
  private static Change setAgain(SetWatches2 request) {
    return (state, watches, client) -> {
      long seen = request.getRelativeZxid();
      for (String path : present(request.getDataWatches())) {
        Node node = Shown.find(state, path);
        if (node == null) {
          tell(client, Watches.DELETED, path, null, state);
        } else if (node.stat().modifiedRevision() > seen
            || CuratorInstances.mayHaveNewRules(state, ClientPaths.resolve(state, path), seen)) {
          tell(client, Watches.DATA_CHANGED, path, node, state);
        } else {
          watches.data.add(path, client, WatchMode.ONCE);
        }
      }
      for (String path : present(request.getExistWatches())) {
        Node node = Shown.find(state, path);
        if (node != null) {
          tell(client, Watches.CREATED, path, node, state);
        } else {
          watches.data.add(path, client, WatchMode.ONCE);
        }
      }
      for (String path : present(request.getChildWatches())) {
        Node node = Shown.find(state, path);
        if (node == null) {
          tell(client, Watches.DELETED, path, null, state);
        } else if (node.stat().childrenRevision() > seen) {
          tell(client, Watches.CHILDREN_CHANGED, path, node, state);
        } else {
          watches.children.add(path, client, WatchMode.ONCE);
        }
      }
      for (String path : present(request.getPersistentWatches())) {
        watches.data.add(path, client, WatchMode.PERSISTENT);
        watches.children.add(path, client, WatchMode.PERSISTENT);
      }
      for (String path : present(request.getPersistentRecursiveWatches())) {
        watches.data.add(path, client, WatchMode.RECURSIVE);
      }
      return null;
    };
  }

  /** Those that are there: a string on the wire may be absent. */
  private static List<String> present(@Nullable List<String> paths) {
    return paths == null ? List.of() : paths.stream().filter(Objects::nonNull).toList();
  }

  private static void tell(
      Watches.Watcher client, int type, String path, @Nullable Node node, State state) {
    Path parsed = ClientPaths.resolve(state, path);
    Acl acl = node == null ? Acl.OPEN : Acl.of(node);
    if (parsed == null || client.mayHear(parsed, acl)) {
      client.tell(state.revision(), Watches.encode(type, path, -1));
    }
  }
}
