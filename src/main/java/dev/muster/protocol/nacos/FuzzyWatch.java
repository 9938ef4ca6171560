package dev.muster.protocol.nacos;

import dev.muster.protocol.nacos.FuzzyPattern.Kind;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.watch.ReadOptions;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells a client which configurations or services match a pattern. It pushes the difference between
 * the current keys and those that the client has acknowledged, so it also repairs what the client
 * missed while it was disconnected.
 */
final class FuzzyWatch extends PushLoop {
  /** Every write to the namespace wakes the poll, which then lists all of its names. */
  private static final long PAUSE_MILLIS = 500;

  /** The memory overhead of a key, excluding its text. */
  private static final long KEY_BYTES = 96;

  /** Lists the keys that match a pattern. */
  interface KeyReader {
    Uni<Versioned<Set<String>>> read(Call call, FuzzyPattern pattern, ReadOptions options);
  }

  private final NacosConnection connection;
  private final FuzzyPattern pattern;
  private final KeyReader reader;
  private final Set<String> clientKeys;
  private boolean initializing;
  private ReadOptions nextRead = ReadOptions.LOCAL;
  private long reservedBytes;

  FuzzyWatch(
      NacosConnection connection,
      Vertx vertx,
      FuzzyPattern pattern,
      KeyReader reader,
      Set<String> clientKeys,
      boolean initializing) {
    super(connection, vertx, PAUSE_MILLIS);
    this.connection = connection;
    this.pattern = pattern;
    this.reader = reader;
    this.clientKeys = new TreeSet<>(clientKeys);
    this.initializing = initializing;
  }

  /** Starts to push. Fails if the node has no memory for the client's keys. */
  void start() {
    reserveFor(clientKeys.stream());
    restart(1);
  }

  void close() {
    stop();
    connection.watches().reserve(-reservedBytes);
  }

  @Override
  Uni<Boolean> deliverNext() {
    return reader
        .read(connection.authenticatedCall(), pattern, nextRead)
        .chain(keys -> keys.isUnchanged() ? Uni.createFrom().item(true) : deliver(keys));
  }

  private Uni<Boolean> deliver(Versioned<Set<String>> read) {
    Set<String> current = read.get();
    List<String> added = current.stream().filter(key -> !clientKeys.contains(key)).toList();
    List<String> removed = clientKeys.stream().filter(key -> !current.contains(key)).toList();
    reserveFor(Stream.concat(clientKeys.stream(), added.stream()));

    // The naming client takes every entry of a sync request as an addition, so removals are always
    // sent one by one.
    List<Supplier<Uni<Boolean>>> pushes = new ArrayList<>();
    removed.forEach(key -> pushes.add(() -> pushChange(key, false)));
    if (initializing) {
      pushes.add(() -> pushInitialKeys(added));
      pushes.add(() ->
          ifAccepted(
              pushSync("FINISH_FUZZY_WATCH_INIT_NOTIFY", List.of()), () -> initializing = false));
    } else {
      added.forEach(key -> pushes.add(() -> pushChange(key, true)));
    }
    // Sends one push at a time, and stops at the first that the client does not accept.
    Uni<Boolean> all =
        Multi.createFrom()
            .iterable(pushes)
            .onItem()
            .transformToUniAndConcatenate(Supplier::get)
            .filter(accepted -> !accepted)
            .toUni()
            .map(Objects::isNull);
    return ifAccepted(
        all, () -> nextRead = ReadOptions.LOCAL.waitingFor(List.of(read.version()), POLL_TIMEOUT));
  }

  private Uni<Boolean> pushInitialKeys(List<String> keys) {
    return ifAccepted(pushSync("FUZZY_WATCH_INIT_NOTIFY", keys), () -> clientKeys.addAll(keys));
  }

  private Uni<Boolean> pushSync(String syncType, List<String> added) {
    Kind kind = pattern.kind();
    var contexts =
        added.stream()
            .map(key -> Map.of(kind.keyField, key, "changedType", "ADD_" + kind))
            .toList();
    return connection.push(
        kind.messagePrefix + "SyncRequest",
        Map.of(
            "groupKeyPattern",
            pattern.text(),
            "syncType",
            syncType,
            "contexts",
            contexts,
            "totalBatch",
            1,
            "currentBatch",
            1),
        !added.isEmpty());
  }

  private Uni<Boolean> pushChange(String key, boolean exists) {
    Kind kind = pattern.kind();
    return ifAccepted(
        connection.push(
            kind.messagePrefix + "ChangeNotifyRequest",
            Map.of(kind.keyField, key, kind.changeField, (exists ? "ADD_" : "DELETE_") + kind),
            false),
        exists ? () -> clientKeys.add(key) : () -> clientKeys.remove(key));
  }

  private static Uni<Boolean> ifAccepted(Uni<Boolean> push, Runnable action) {
    return push.invoke(accepted -> {
      if (accepted) {
        action.run();
      }
    });
  }

  private void reserveFor(Stream<String> keys) {
    long bytes = NacosWatches.POLL_BYTES + keys.mapToLong(key -> KEY_BYTES + key.length()).sum();
    connection.watches().reserve(bytes - reservedBytes);
    reservedBytes = bytes;
  }
}
