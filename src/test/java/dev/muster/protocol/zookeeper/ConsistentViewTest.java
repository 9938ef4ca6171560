package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.compat.zookeeper.ZnodeService;
import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.compat.zookeeper.read.ClientWatches;
import dev.muster.compat.zookeeper.read.WatchEvent;
import dev.muster.compat.zookeeper.read.ZnodeClient;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ConsistentViewTest {
  private static final Path PATH = Path.of("/a");

  /** Reads the view as soon as it gets an event, while the dispatch is still in progress. */
  private static final class EagerReader implements ZnodeClient {
    private final ZnodeService znodes;
    private final CompletableFuture<Long> read = new CompletableFuture<>();

    private EagerReader(ZnodeService znodes) {
      this.znodes = znodes;
    }

    @Override
    public void onEvent(long revision, WatchEvent event) {
      Thread reader = new Thread(() -> read.complete(znodes.view().snapshot().revision()));
      reader.start();
      Await.until(
          "the reader ends or blocks",
          () -> read.isDone() || reader.getState() == Thread.State.BLOCKED);
    }

    @Override
    public ZnodeCaller caller() {
      return znodes.connect("127.0.0.1", null);
    }

    @Override
    public long sessionId() {
      return 1;
    }

    @Override
    public void onEventsLost() {
      throw new AssertionError("No events should be lost");
    }
  }

  @Test
  void readAfterEventSeesChange() throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter()) {
      LocalStore store = server.store;
      EagerReader watcher = new EagerReader(server.znodes);
      server
          .znodes
          .view()
          .withWatches(
              watcher, watches -> watches.add(PATH.toString(), ClientWatches.WatchType.DATA));
      store
          .submit(
              new Command.Transact(
                  List.of(),
                  List.of(
                      new Change.Create(
                          PATH, Bytes.EMPTY, TreePMap.empty(), NodeLifetime.persistent(), false))))
          .get(60, TimeUnit.SECONDS);
      assertEquals(store.local().revision(), watcher.read.get(60, TimeUnit.SECONDS));
    }
  }
}
