package dev.muster.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/** Wraps the official ZooKeeper client and records its events. */
final class ZooKeeperClient implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final List<WatchedEvent> events = new CopyOnWriteArrayList<>();
  private final ZooKeeperRoute route;
  private final ZooKeeper client;

  /** Connects with a new session. */
  ZooKeeperClient(ZooKeeperRoute route, int timeoutMillis) throws IOException {
    this(route, timeoutMillis, false);
    awaitConnected();
  }

  /** Connects in read-only mode to a node that has no quorum. */
  static ZooKeeperClient reader(ZooKeeperRoute route, int timeoutMillis) throws IOException {
    ZooKeeperClient reader = new ZooKeeperClient(route, timeoutMillis, true);
    reader.await(KeeperState.ConnectedReadOnly);
    return reader;
  }

  private ZooKeeperClient(ZooKeeperRoute route, int timeoutMillis, boolean canBeReadOnly)
      throws IOException {
    this.route = route;
    this.client = new ZooKeeper("by.route", timeoutMillis, events::add, canBeReadOnly, route);
  }

  /** Connects with an existing session. */
  ZooKeeperClient(ZooKeeperRoute route, int timeoutMillis, long session, byte[] password)
      throws IOException {
    this.route = route;
    this.client =
        new ZooKeeper("by.route", timeoutMillis, events::add, session, password, false, route);
    awaitConnected();
  }

  ZooKeeper client() {
    return client;
  }

  void awaitConnected() {
    await(KeeperState.SyncConnected);
  }

  void awaitDisconnected() {
    await(KeeperState.Disconnected);
  }

  /** Waits until the latest event has this state. The client's own state getter may lag behind. */
  private void await(KeeperState state) {
    Await.until(
        TIMEOUT,
        () -> state + " after " + events,
        () -> {
          KeeperState last =
              events.isEmpty()
                  ? KeeperState.Disconnected
                  : events.get(events.size() - 1).getState();
          if (last == KeeperState.Expired) {
            throw new AssertionError("the session has expired: " + events);
          }
          return last == state;
        });
  }

  void awaitEvent(EventType type, String path) {
    Await.until(
        TIMEOUT,
        () -> type + " of " + path + " among " + events,
        () ->
            events.stream()
                .anyMatch(event -> event.getType() == type && path.equals(event.getPath())));
  }

  @Override
  public void close() {
    route.release();
    try {
      client.close();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
