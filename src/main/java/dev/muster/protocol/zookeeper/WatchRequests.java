package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.read.ClientWatches;
import dev.muster.compat.zookeeper.read.ClientWatches.WatchType;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/** Decodes the requests that only concern watches. */
final class WatchRequests {
  private WatchRequests() {}

  /** Returns null for any other opcode. */
  static @Nullable Consumer<ClientWatches> decode(int type, InputArchive in) throws IOException {
    return switch (type) {
      case OpCode.ADD_WATCH -> {
        var request = Jute.read(new AddWatchRequest(), in);
        yield watches ->
            watches.add(
                request.getPath(),
                select(request.getMode(), WatchType.PERSISTENT, WatchType.RECURSIVE));
      }
      case OpCode.CHECK_WATCHES -> {
        var request = Jute.read(new CheckWatchesRequest(), in);
        yield watches ->
            watches.check(request.getPath(), select(request.getType() - 1, WatchType.values()));
      }
      case OpCode.REMOVE_WATCHES -> {
        var request = Jute.read(new RemoveWatchesRequest(), in);
        yield watches ->
            watches.remove(request.getPath(), select(request.getType() - 1, WatchType.values()));
      }
      case OpCode.SET_WATCHES -> {
        var old = Jute.read(new SetWatches(), in);
        yield restore(
            new SetWatches2(
                old.getRelativeZxid(),
                old.getDataWatches(),
                old.getExistWatches(),
                old.getChildWatches(),
                List.of(),
                List.of()));
      }
      case OpCode.SET_WATCHES_2 -> restore(Jute.read(new SetWatches2(), in));
      default -> null;
    };
  }

  private static WatchType select(int index, WatchType... types) {
    if (index < 0 || index >= types.length) {
      throw new ZnodeException(KeeperCode.MARSHALLING_ERROR);
    }
    return types[index];
  }

  private static Consumer<ClientWatches> restore(SetWatches2 request) {
    long lastZxidSeen = request.getRelativeZxid();
    Consumer<ClientWatches> restoration =
        watches -> {
          forEach(
              request.getDataWatches(),
              path -> watches.restore(path, WatchType.DATA, lastZxidSeen));
          forEach(request.getExistWatches(), watches::restoreExists);
          forEach(
              request.getChildWatches(),
              path -> watches.restore(path, WatchType.CHILDREN, lastZxidSeen));
          forEach(request.getPersistentWatches(), path -> watches.add(path, WatchType.PERSISTENT));
          forEach(
              request.getPersistentRecursiveWatches(),
              path -> watches.add(path, WatchType.RECURSIVE));
        };
    return watches -> watches.restoreAll(() -> restoration.accept(watches));
  }

  /** On the wire, both a list and its elements can be null. */
  private static void forEach(@Nullable List<String> paths, Consumer<String> action) {
    if (paths != null) {
      paths.stream().filter(Objects::nonNull).forEach(action);
    }
  }
}
