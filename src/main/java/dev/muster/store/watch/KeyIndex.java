package dev.muster.store.watch;

import dev.muster.store.core.Event;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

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

  /** Watches of the same keys form a group, so that most of them register with one insertion. */
  private final Map<Set<Long>, Group> groups = new HashMap<>();

  private final Map<Long, Set<Group>> groupsByKey = new HashMap<>();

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
    var watch = new Watch(groups.computeIfAbsent(keys, this::newGroup));
    watch.group.watches.add(watch);
    return watch;
  }

  public synchronized int waitingCount() {
    return groups.values().stream().mapToInt(group -> group.watches.size()).sum();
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
    wake(groups.values(), wakeUps);
  }

  private synchronized void touch(Long key, long revision, List<Runnable> wakeUps) {
    revisions.remove(key);
    revisions.put(key, revision);
    if (revisions.size() > keysMax) {
      Iterator<Long> oldest = revisions.values().iterator();
      floor = oldest.next();
      oldest.remove();
    }
    wake(groupsByKey.getOrDefault(key, Set.of()), wakeUps);
  }

  /** Nothing changes a group once it is removed, so its wake-up reads it without the lock. */
  private void wake(Collection<Group> touched, List<Runnable> wakeUps) {
    for (Group group : List.copyOf(touched)) {
      remove(group);
      wakeUps.add(() -> group.watches.forEach(watch -> watch.complete(true)));
    }
  }

  private Group newGroup(Set<Long> keys) {
    var group = new Group(keys);
    keys.forEach(key -> groupsByKey.computeIfAbsent(key, first -> new HashSet<>(2)).add(group));
    return group;
  }

  private void remove(Group group) {
    group.isRemoved = true;
    groups.remove(group.keys);
    for (Long key : group.keys) {
      groupsByKey.computeIfPresent(
          key, (same, all) -> all.remove(group) && all.isEmpty() ? null : all);
    }
  }

  private synchronized void unregister(Watch watch) {
    Group group = watch.group;
    if (!group.isRemoved && group.watches.remove(watch) && group.watches.isEmpty()) {
      remove(group);
    }
  }

  private static final class Group {
    final Set<Long> keys;
    final Set<Watch> watches = new HashSet<>();
    boolean isRemoved;

    Group(Set<Long> keys) {
      this.keys = keys;
    }
  }

  private final class Watch extends TrackedFuture<Boolean> {
    final Group group;

    Watch(Group group) {
      this.group = group;
    }

    @Override
    protected void onDone() {
      unregister(this);
    }
  }
}
