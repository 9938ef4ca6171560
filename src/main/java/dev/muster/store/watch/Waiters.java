package dev.muster.store.watch;

import dev.muster.store.core.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The registry of pending watches. Waiters with the same scope and path form a group, which is
 * removed in one step regardless of its size. Only single map entries are locked, and briefly.
 */
final class Waiters {

  /** The waiters for one path and scope, as a linked list for constant-time removal. */
  static final class Group {
    private @Nullable Waiter first;

    private void add(Waiter waiter) {
      waiter.group = this;
      waiter.previous = null;
      waiter.next = first;
      if (first != null) {
        first.previous = waiter;
      }
      first = waiter;
    }

    private void remove(Waiter waiter) {
      if (waiter.previous == null) {
        first = waiter.next;
      } else {
        waiter.previous.next = waiter.next;
      }
      if (waiter.next != null) {
        waiter.next.previous = waiter.previous;
      }
      waiter.group = null;
    }

    /** Copies the waiters. Call this only after the group was removed from the registry. */
    List<Waiter> toList() {
      List<Waiter> all = new ArrayList<>();
      for (Waiter waiter = first; waiter != null; waiter = waiter.next) {
        all.add(waiter);
      }
      return all;
    }
  }

  /**
   * One scope's groups. The counter replaces the map's {@code isEmpty}, which sums several counters
   * and can wrongly report an empty map during concurrent updates.
   */
  private static final class Groups {
    final ConcurrentHashMap<Path, Group> byPath = new ConcurrentHashMap<>();
    final AtomicInteger waiters = new AtomicInteger();
  }

  private final Map<Scope, Groups> groups = new EnumMap<>(Scope.class);
  private final AtomicInteger size = new AtomicInteger();

  Waiters() {
    for (Scope scope : Scope.values()) {
      groups.put(scope, new Groups());
    }
  }

  /** Returns the number of admitted waiters that have not completed. */
  int size() {
    return size.get();
  }

  int watchedPathCount() {
    return groups.values().stream().mapToInt(scopeGroups -> scopeGroups.byPath.size()).sum();
  }

  /** Creates and counts a waiter without registering it. Returns null at the limit. */
  @Nullable Waiter admit(Scope scope, Path path, long after, int waitersMax) {
    if (size.incrementAndGet() > waitersMax) {
      size.decrementAndGet();
      return null;
    }
    groupsOf(scope).waiters.incrementAndGet();
    return new Waiter(this, scope, path, after);
  }

  /**
   * Registers a waiter, unless it has completed. Called again after each wake-up without a result.
   */
  void add(Waiter waiter) {
    groupsOf(waiter.scope)
        .byPath
        .compute(
            waiter.path,
            (path, present) -> {
              Group group = present == null ? new Group() : present;
              group.add(waiter);
              return group;
            });
    // If the waiter completed before it was added, nothing else would remove it.
    if (waiter.isDone()) {
      remove(waiter);
    }
  }

  /** Unregisters a waiter. Called once, when it completes. */
  void onDone(Waiter waiter) {
    remove(waiter);
    groupsOf(waiter.scope).waiters.decrementAndGet();
    size.decrementAndGet();
  }

  private void remove(Waiter waiter) {
    groupsOf(waiter.scope)
        .byPath
        .computeIfPresent(
            waiter.path,
            (path, group) -> {
              // Otherwise the waiter's group was removed and is being woken.
              if (waiter.group == group) {
                group.remove(waiter);
              }
              return group.first == null ? null : group;
            });
  }

  boolean anyIn(Scope scope) {
    return groupsOf(scope).waiters.get() > 0;
  }

  /** Removes and returns the path's group, which then belongs to the caller. */
  @Nullable Group take(Scope scope, Path path) {
    Map<Path, Group> byPath = groupsOf(scope).byPath;
    // Most lookups find no group, and get() takes no lock.
    return byPath.get(path) == null ? null : byPath.remove(path);
  }

  /** Removes and returns all groups that are registered when this is called. */
  List<Group> takeAll() {
    List<Group> taken = new ArrayList<>();
    for (Groups scopeGroups : groups.values()) {
      for (Path path : scopeGroups.byPath.keySet()) {
        Group group = scopeGroups.byPath.remove(path);
        if (group != null) {
          taken.add(group);
        }
      }
    }
    return taken;
  }

  private Groups groupsOf(Scope scope) {
    return Objects.requireNonNull(groups.get(scope));
  }
}
