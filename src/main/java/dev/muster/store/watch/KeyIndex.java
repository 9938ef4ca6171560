package dev.muster.store.watch;

import dev.muster.store.core.Event;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Remembers the last revision that touched each key, and wakes the watches of those keys. It serves
 * readers whose inputs are not one subtree, such as "every file named after this application". The
 * index's owner decides which keys an event touches. Thread-safe.
 *
 * <p>The index covers every published state. A key that it does not know counts as touched at the
 * revision where its memory begins, so a reader may repeat work, but never misses a change.
 */
public final class KeyIndex {
  private final Function<Event, Set<Long>> keysOf;
  private final int keysMax;

  /** The revision of each key, oldest first. */
  private final Map<Long, Long> revisions = new LinkedHashMap<>();

  private final Map<Long, Set<Watch>> watchesByKey = new HashMap<>();

  /** The revision up to which changes may be forgotten. */
  private long floor;

  public KeyIndex(Function<Event, Set<Long>> keysOf, int keysMax) {
    this.keysOf = keysOf;
    this.keysMax = keysMax;
  }

  /** Returns a revision after which none of the keys was touched. */
  public synchronized long lastChange(Set<Long> keys) {
    long last = floor;
    for (Long key : keys) {
      last = Math.max(last, revisions.getOrDefault(key, 0L));
    }
    return last;
  }

  /**
   * Completes when one of the keys may have been touched after a revision that this node has
   * applied. The caller limits the wait by cancelling the future.
   */
  public synchronized CompletableFuture<?> watch(Set<Long> keys, long afterRevision) {
    if (lastChange(keys) > afterRevision) {
      return CompletableFuture.completedFuture(true);
    }
    var watch = new Watch(keys);
    keys.forEach(key -> watchesByKey.computeIfAbsent(key, first -> new HashSet<>(2)).add(watch));
    return watch;
  }

  public synchronized int waitingCount() {
    return allWatches().size();
  }

  private Set<Watch> allWatches() {
    return watchesByKey.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  /** Records events, and adds the wake-ups that must run once their state is published. */
  public void append(List<Event> events, List<Runnable> wakeUps) {
    for (Event event : events) {
      for (Long key : keysOf.apply(event)) {
        touch(key, event.revision(), wakeUps);
      }
    }
  }

  /** Like {@link #append}, for unknown events up to a revision, such as those of a snapshot. */
  public synchronized void reset(long revision, List<Runnable> wakeUps) {
    floor = revision;
    revisions.clear();
    wake(allWatches(), wakeUps);
  }

  private synchronized void touch(Long key, long revision, List<Runnable> wakeUps) {
    revisions.remove(key);
    revisions.put(key, revision);
    if (revisions.size() > keysMax) {
      Iterator<Long> oldest = revisions.values().iterator();
      floor = oldest.next();
      oldest.remove();
    }
    wake(watchesByKey.getOrDefault(key, Set.of()), wakeUps);
  }

  private void wake(Set<Watch> touched, List<Runnable> wakeUps) {
    for (Watch watch : List.copyOf(touched)) {
      unregister(watch);
      wakeUps.add(() -> watch.complete(true));
    }
  }

  private synchronized void unregister(Watch watch) {
    for (Long key : watch.keys) {
      watchesByKey.computeIfPresent(
          key, (same, all) -> all.remove(watch) && all.isEmpty() ? null : all);
    }
  }

  private final class Watch extends TrackedFuture<Boolean> {
    final Set<Long> keys;

    Watch(Set<Long> keys) {
      this.keys = keys;
    }

    @Override
    protected void onDone() {
      unregister(this);
    }
  }
}
