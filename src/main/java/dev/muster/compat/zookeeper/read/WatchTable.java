package dev.muster.compat.zookeeper.read;

import dev.muster.compat.zookeeper.model.KeeperCode;
import dev.muster.compat.zookeeper.model.ZnodeException;
import dev.muster.compat.zookeeper.model.ZnodeLimits;
import dev.muster.store.core.Limits;
import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Watches of one kind, indexed by path and by watcher. Not thread-safe. */
final class WatchTable<W> {
  /**
   * The memory of a watch on a path that no other client watches, excluding the path's characters.
   */
  private static final long WATCH_BYTES = 256;

  private final Map<W, MemoryAccount> accounts = new HashMap<>();
  private final Map<String, Map<W, Integer>> byPath = new HashMap<>();
  private final Map<W, Set<String>> byWatcher = new HashMap<>();

  /** The number of recursive watches. Without any, events skip the walk over ancestors. */
  private int recursiveCount;

  /** Adds a watch. Fails if the path is too long or the watcher or this server is at its limit. */
  void add(String path, W watcher, int mode) {
    if (path.length() > Limits.PATH_BYTES_MAX) {
      throw new ZnodeException(KeeperCode.BAD_ARGUMENTS);
    }
    Set<String> watched = byWatcher.getOrDefault(watcher, Set.of());
    if (!watched.contains(path)
        && (watched.size() >= ZnodeLimits.WATCHED_PATHS_MAX
            || !account(watcher).tryAdd(bytes(path)))) {
      throw new ZnodeException(KeeperCode.QUOTA_EXCEEDED);
    }
    int before =
        byPath.computeIfAbsent(path, unwatched -> new LinkedHashMap<>(4)).getOrDefault(watcher, 0);
    set(path, watcher, before, before | mode);
  }

  private MemoryAccount account(W watcher) {
    return accounts.computeIfAbsent(
        watcher,
        first ->
            Heap.CLIENTS.account(
                ClientMemory.Use.ZOOKEEPER_WATCHES, MemoryAccount.WATCHES_RETAINED_BYTES));
  }

  /**
   * Estimates a watch's memory. Two bytes per character cover either UTF-16 or a copy of the path
   * in each index.
   */
  private static long bytes(String path) {
    return WATCH_BYTES + 2L * path.length();
  }

  void remove(String path, W watcher, int modes) {
    int before = modes(path, watcher);
    set(path, watcher, before, before & ~modes);
  }

  int modes(String path, W watcher) {
    return byPath.getOrDefault(path, Map.of()).getOrDefault(watcher, 0);
  }

  private void set(String path, W watcher, int before, int after) {
    if (before == after) {
      return;
    }
    recursiveCount +=
        Integer.signum((after & WatchMode.RECURSIVE) - (before & WatchMode.RECURSIVE));
    Map<W, Integer> watchers = byPath.get(path);
    if (watchers == null) {
      return;
    }
    if (after != 0) {
      watchers.put(watcher, after);
      byWatcher.computeIfAbsent(watcher, idle -> new HashSet<>()).add(path);
      return;
    }
    watchers.remove(watcher);
    if (watchers.isEmpty()) {
      byPath.remove(path);
    }
    unindex(path, watcher);
  }

  private void unindex(String path, W watcher) {
    Set<String> paths = byWatcher.get(watcher);
    if (paths != null) {
      paths.remove(path);
      account(watcher).release(bytes(path));
      if (paths.isEmpty()) {
        byWatcher.remove(watcher);
      }
    }
  }

  void removeAll(W watcher) {
    for (String path : Set.copyOf(byWatcher.getOrDefault(watcher, Set.of()))) {
      remove(path, watcher, WatchMode.ANY);
    }
    MemoryAccount account = accounts.remove(watcher);
    if (account != null) {
      account.close();
    }
  }

  /** Returns the watchers of a changed path, and removes their one-time watches. */
  Set<W> trigger(String path) {
    Set<W> triggered = new LinkedHashSet<>();
    Map<W, Integer> watchers = byPath.get(path);
    if (watchers != null) {
      Iterator<Map.Entry<W, Integer>> iterator = watchers.entrySet().iterator();
      while (iterator.hasNext()) {
        Map.Entry<W, Integer> watcher = iterator.next();
        triggered.add(watcher.getKey());
        int remainingModes = watcher.getValue() & ~WatchMode.ONCE;
        if (remainingModes == 0) {
          unindex(path, watcher.getKey());
          iterator.remove();
        } else {
          watcher.setValue(remainingModes);
        }
      }
      if (watchers.isEmpty()) {
        byPath.remove(path);
      }
    }
    if (recursiveCount > 0) {
      for (int end = path.lastIndexOf('/'); end >= 0 && path.length() > 1; ) {
        addRecursive(end == 0 ? "/" : path.substring(0, end), triggered);
        end = end == 0 ? -1 : path.lastIndexOf('/', end - 1);
      }
    }
    return triggered;
  }

  private void addRecursive(String ancestor, Set<W> triggered) {
    byPath
        .getOrDefault(ancestor, Map.of())
        .forEach((watcher, modes) -> {
          if ((modes & WatchMode.RECURSIVE) != 0) {
            triggered.add(watcher);
          }
        });
  }

  boolean isEmpty() {
    return byWatcher.isEmpty();
  }

  int size() {
    return byPath.values().stream().mapToInt(Map::size).sum();
  }

  Set<W> watchers() {
    return Set.copyOf(byWatcher.keySet());
  }

  Map<String, Map<W, Integer>> byPath() {
    return byPath;
  }
}
