package dev.muster.discovery.health.runner;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.InstanceKey;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks all instances with active checks by watching the registrations. Reads the whole tree at
 * the start, and again if the watch falls behind compaction. Not thread-safe.
 */
final class CheckedInstances implements AutoCloseable {
  private static final long RETRY_MILLIS = 1_000;
  private static final Logger LOG = Logger.getLogger(CheckedInstances.class);

  private final ReplicatedStore store;
  private final Consumer<Runnable> executor;
  private final Consumer<CheckedInstance> onRemoved;
  private final BiConsumer<CheckedInstance, @Nullable CheckedInstance> onAdded;
  private final Map<InstanceKey, CheckedInstance> byKey = new HashMap<>();

  private @Nullable CompletableFuture<Changes> watch;
  private long revision;
  private boolean loaded;
  private long notBeforeMillis;

  /**
   * Creates a tracker. A changed instance is reported as removed and then as added.
   *
   * @param executor the executor that owns this object
   * @param onAdded also gets the instance that the added one replaces, if any
   */
  CheckedInstances(
      ReplicatedStore store,
      Consumer<Runnable> executor,
      Consumer<CheckedInstance> onRemoved,
      BiConsumer<CheckedInstance, @Nullable CheckedInstance> onAdded) {
    this.store = store;
    this.executor = executor;
    this.onRemoved = onRemoved;
    this.onAdded = onAdded;
  }

  Collection<CheckedInstance> all() {
    return byKey.values();
  }

  @Nullable CheckedInstance find(InstanceKey key) {
    return byKey.get(key);
  }

  void ensureWatching(long nowMillis) {
    if (watch != null || nowMillis < notBeforeMillis) {
      return;
    }
    if (!loaded) {
      readAll(store.local());
      loaded = true;
    }
    notBeforeMillis = nowMillis + RETRY_MILLIS; // A successful watch clears this delay.
    watch = store.changes(Scope.SUBTREE, InstanceKey.SERVICES, revision);
    var _ = watch.whenComplete((changes, failed) -> executor.accept(() -> onChanges(changes)));
  }

  private void onChanges(@Nullable Changes changes) {
    watch = null;
    if (changes instanceof Changes.Batch batch) {
      // An instance that is deleted and created again has only changed.
      Map<Path, Event> latest = new LinkedHashMap<>();
      batch.events().forEach(event -> latest.put(event.path(), event));
      latest.values().forEach(this::apply);
      revision = batch.upTo();
      notBeforeMillis = Long.MIN_VALUE;
    } else if (changes instanceof Changes.Compacted) {
      loaded = false;
      notBeforeMillis = Long.MIN_VALUE;
    }
  }

  private void apply(Event event) {
    if (InstanceKey.isInstance(event.path())) {
      set(InstanceKey.of(event.path()), event.type() == Event.Type.DELETED ? null : event.node());
    }
  }

  private void readAll(State state) {
    revision = state.revision();
    Set<InstanceKey> removed = new HashSet<>(byKey.keySet());
    for (var service : InstanceKey.allServices(state).entrySet()) {
      for (var instance : InstanceKey.instances(service.getValue()).entrySet()) {
        // Validating a key costs more than this test, and most instances have no checks.
        if (CheckedInstance.hasChecks(instance.getValue())) {
          InstanceKey key = InstanceKey.of(service.getKey().child(instance.getKey()));
          set(key, instance.getValue());
          removed.remove(key);
        }
      }
    }
    removed.forEach(key -> set(key, null));
  }

  /** Records an instance's current node, which is null if it was removed. */
  private void set(InstanceKey key, @Nullable Node node) {
    CheckedInstance before = byKey.get(key);
    if (before != null
        && node != null
        && before.createdRevision() == node.stat().createdRevision()
        && before.hasNacosCheck() == NacosCheck.appliesTo(node)
        && before.stored().equals(node.data())) {
      return; // The registration is unchanged.
    }
    CheckedInstance after = node == null ? null : decode(key, node);
    if (before != null) {
      byKey.remove(key);
      onRemoved.accept(before);
    }
    if (after != null) {
      byKey.put(key, after);
      onAdded.accept(after, before);
    }
  }

  private static @Nullable CheckedInstance decode(InstanceKey key, Node node) {
    if (!CheckedInstance.hasChecks(node)) {
      return null;
    }
    try {
      return CheckedInstance.of(key, node);
    } catch (InvalidInstanceException | UncheckedIOException e) {
      LOG.warnf("Skipping the checks of %s, written by an incompatible version: %s", key, e);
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
