package dev.muster.service.watch;

import dev.muster.store.replicated.ReplicatedStore;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The waiting watches of this node, grouped by their {@link Inputs}. A group watches the store once
 * for all of its members, and ends when it wakes them or its last member leaves. Thread-safe.
 */
final class WaitGroups {
  private final ReplicatedStore store;
  private final Map<Inputs, Group> groups = new ConcurrentHashMap<>();

  /** Its monitor guards its members, which do not change once it has ended. */
  final class Group {
    private final Inputs inputs;
    private final long afterRevision;
    private final Trigger trigger = new Trigger();
    private final Set<Watch<?>> members = new LinkedHashSet<>();
    private boolean hasEnded;

    private Group(Inputs inputs, long afterRevision) {
      this.inputs = inputs;
      this.afterRevision = afterRevision;
    }

    private synchronized boolean tryAdd(Watch<?> watch) {
      if (!hasEnded) {
        members.add(watch);
      }
      return !hasEnded;
    }

    void leave(Watch<?> watch) {
      synchronized (this) {
        if (hasEnded || !members.remove(watch) || !members.isEmpty()) {
          return;
        }
        end();
      }
      trigger.cancel(false);
    }

    private synchronized int followers() {
      return hasEnded ? 0 : members.size() - 1;
    }

    /** Returns false if the group has ended before. */
    private synchronized boolean end() {
      boolean wasOpen = !hasEnded;
      hasEnded = true;
      groups.remove(inputs, this);
      return wasOpen;
    }

    private boolean wake(@Nullable Throwable failure) {
      boolean wakes = end();
      if (wakes) {
        members.forEach(watch -> watch.wake(failure));
      }
      return wakes;
    }
  }

  WaitGroups(ReplicatedStore store) {
    this.store = store;
  }

  int sharedWatches() {
    return groups.values().stream()
        .mapToInt(group -> group.followers() * group.trigger.pendingWatches())
        .sum();
  }

  /** Wakes a watch once, when its inputs may have changed after a revision. */
  Group join(Watch<?> watch, Inputs inputs, long afterRevision) {
    while (true) {
      Group group = groups.get(inputs);
      if (group == null) {
        Group created = new Group(inputs, afterRevision);
        created.members.add(watch);
        if (groups.putIfAbsent(inputs, created) == null) {
          var _ = created.trigger.handle((changed, failure) -> created.wake(failure));
          inputs.watch(store, created.trigger, afterRevision);
          return created;
        }
      } else if (group.tryAdd(watch)) {
        if (afterRevision < group.afterRevision) {
          watch.wake(null); // The group does not watch the revisions in between.
        }
        return group;
      }
    }
  }
}
