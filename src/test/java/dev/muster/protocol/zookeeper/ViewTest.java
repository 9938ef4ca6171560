package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.core.Acl;
import dev.muster.core.Bytes;
import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Life;
import dev.muster.core.Path;
import dev.muster.ledger.LocalLedger;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ViewTest {
  private static final Path PATH = Path.of("/a");

  /** Reads as soon as it is told, while others are still to be told. */
  private static final class Hasty implements Watches.Watcher {
    private final View view;
    private final CompletableFuture<Long> read = new CompletableFuture<>();

    private Hasty(View view) {
      this.view = view;
    }

    @Override
    public void tell(long revision, byte[] event) {
      Thread reader = new Thread(() -> read.complete(view.state().revision()));
      reader.start();
      while (!read.isDone() && reader.getState() != Thread.State.BLOCKED) {
        Thread.onSpinWait();
      }
    }

    @Override
    public boolean mayHear(Path path, Acl acl) {
      return true;
    }

    @Override
    public long session() {
      return 1;
    }

    @Override
    public void missed() {
      throw new AssertionError("nothing was missed");
    }
  }

  @Test
  void whoHasHeardOfAChangeReadsIt() throws Exception {
    try (LocalLedger ledger = new LocalLedger();
        View view = new View(ledger)) {
      Hasty watcher = new Hasty(view);
      view.watching(
          watches -> {
            watches.data.add(PATH.toString(), watcher, WatchMode.ONCE);
            return true;
          });
      ledger
          .submit(
              new Command.Transact(
                  List.of(),
                  List.of(
                      new Change.Create(
                          PATH, Bytes.EMPTY, TreePMap.empty(), Life.persistent(), false))))
          .get(60, TimeUnit.SECONDS);
      assertEquals(ledger.local().revision(), watcher.read.get(60, TimeUnit.SECONDS));
    }
  }
}
