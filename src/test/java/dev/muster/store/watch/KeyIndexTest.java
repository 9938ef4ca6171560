package dev.muster.store.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class KeyIndexTest {
  private final KeyIndex index =
      new KeyIndex(event -> Set.of(Long.parseLong(event.path().name())), 3);
  private final LocalStore store = new LocalStore();

  @AfterEach
  void close() {
    store.close();
  }

  private long touch(long key) {
    store.submitFromOtherNode(
        new Command.Transact(
            List.of(), List.of(new Change.Put(Path.of("/" + key), Bytes.EMPTY, TreePMap.empty()))));
    return store.committed().revision();
  }

  @Test
  void wakesOnlyTheWatchesOfATouchedKeyOnceItsStateIsVisible() {
    store.maintain(index);
    var seen = index.watch(Set.of(1L, 2L), 0).thenApply(any -> store.local().revision());
    var other = index.watch(Set.of(2L, 3L), 0);
    long revision = touch(1);

    assertEquals(revision, seen.getNow(0L));
    assertFalse(other.isDone());
    assertTrue(index.watch(Set.of(1L), revision - 1).isDone());
    assertEquals(1, store.waitingWatches());
    other.cancel(false);
    assertEquals(0, store.waitingWatches());
  }

  @Test
  void whatItHasNeverSeenOrHasForgottenCountsAsChanged() {
    long earlier = touch(1);
    store.maintain(index);
    assertEquals(earlier, index.lastChange(Set.of(1L)));

    long forgotten = touch(2);
    List.of(3L, 4L, 5L).forEach(this::touch);
    assertEquals(forgotten, index.lastChange(Set.of(2L)));
    assertEquals(forgotten, index.lastChange(Set.of(1L)));
  }

  @Test
  void aSnapshotWakesEveryWatch() {
    store.maintain(index);
    var watch = index.watch(Set.of(1L), 0);
    store.holdBack();
    long skipped = touch(1);
    store.restoreFromSnapshot();

    assertTrue(watch.isDone());
    assertEquals(skipped, index.lastChange(Set.of(1L)));
  }
}
