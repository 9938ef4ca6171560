package dev.muster.discovery.health.check;

import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.StoredInstance;
import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.Changes;
import dev.muster.store.watch.Scope;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks all instances with active checks by watching the registrations. Reads the whole tree at
 * the start, and again if the watch falls behind compaction. Not thread-safe.
 */
final class CheckedInstances implements AutoCloseable {
  private static final int INSTANCE_DEPTH = 4;
  private static final long RETRY_MILLIS = 1_000;
  private static final Logger LOG = Logger.getLogger(CheckedInstances.class);

  private final ReplicatedStore store;
  private final Consumer<Runnable> thread;
  private final Consumer<CheckedInstance> dropped;
  private final Consumer<CheckedInstance> added;
  private final Map<InstanceKey, CheckedInstance> byKey = new HashMap<>();

  private @Nullable CompletableFuture<Changes> watch;
  private long revision;
  private boolean read;
  private long notBeforeMillis;

  /**
   * Creates a tracker. A changed instance is reported as removed and then as added.
   *
   * @param thread the executor that owns this object
   */
  CheckedInstances(
      ReplicatedStore store,
      Consumer<Runnable> thread,
      Consumer<CheckedInstance> dropped,
      Consumer<CheckedInstance> added) {
    this.store = store;
    this.thread = thread;
    this.dropped = dropped;
    this.added = added;
  }

  Collection<CheckedInstance> all() {
    return byKey.values();
  }

  /** Starts a watch unless one is open. */
  void follow(long nowMillis) {
    if (watch != null || nowMillis < notBeforeMillis) {
      return;
    }
    if (!read) {
      readAll(store.local());
      read = true;
    }
    notBeforeMillis = nowMillis + RETRY_MILLIS; // A successful watch clears this delay.
    watch = store.changes(Scope.SUBTREE, InstanceKey.SERVICES, revision);
    var unused = watch.whenComplete((changes, failed) -> thread.accept(() -> answered(changes)));
  }

  private void answered(@Nullable Changes changes) {
    watch = null;
    if (changes instanceof Changes.Batch batch) {
      for (Event event : batch.events()) {
        apply(event);
      }
      revision = batch.upTo();
      notBeforeMillis = Long.MIN_VALUE;
    } else if (changes instanceof Changes.Compacted) {
      read = false;
      notBeforeMillis = Long.MIN_VALUE;
    }
  }

  private void apply(Event event) {
    Path path = event.path();
    if (path.depth() == INSTANCE_DEPTH && InstanceKey.isId(path.segment(INSTANCE_DEPTH - 1))) {
      InstanceKey key =
          new InstanceKey(path.segment(1), path.segment(2), path.segment(INSTANCE_DEPTH - 1));
      set(key, event.type() == Event.Type.DELETED ? null : event.node());
    }
  }

  private void readAll(State state) {
    revision = state.revision();
    Set<InstanceKey> gone = new HashSet<>(byKey.keySet());
    Node services = state.tree().find(InstanceKey.SERVICES);
    if (services != null) {
      for (var namespace : services.children().entrySet()) {
        for (var service : namespace.getValue().children().entrySet()) {
          for (var instance : InstanceKey.instances(service.getValue()).entrySet()) {
            // Validating a key costs more than this test, and most instances have no checks.
            if (StoredInstance.mayHaveChecks(instance.getValue().data())) {
              var key = new InstanceKey(namespace.getKey(), service.getKey(), instance.getKey());
              set(key, instance.getValue());
              gone.remove(key);
            }
          }
        }
      }
    }
    gone.forEach(key -> set(key, null));
  }

  /** Records an instance's current node, which is null if it was removed. */
  private void set(InstanceKey key, @Nullable Node node) {
    CheckedInstance before = byKey.get(key);
    if (before != null
        && node != null
        && before.createdRevision() == node.stat().createdRevision()
        && before.stored().equals(node.data())) {
      return; // The registration is unchanged.
    }
    CheckedInstance after = node == null ? null : read(key, node);
    if (before != null) {
      byKey.remove(key);
      dropped.accept(before);
    }
    if (after != null) {
      byKey.put(key, after);
      added.accept(after);
    }
  }

  private static @Nullable CheckedInstance read(InstanceKey key, Node node) {
    if (!StoredInstance.mayHaveChecks(node.data())) {
      return null;
    }
    try {
      return CheckedInstance.of(key, node.stat().createdRevision(), node.data());
    } catch (InvalidInstanceException | UncheckedIOException unknown) {
      LOG.warnf("Skipping the checks of %s, written by an incompatible version: %s", key, unknown);
      return null;
    }
  }

  @Override
  public void close() {
    CompletableFuture<Changes> open = watch;
    if (open != null) {
      open.cancel(false);
    }
  }
}
