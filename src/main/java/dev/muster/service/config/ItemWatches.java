package dev.muster.service.config;

import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.watch.Inputs;
import dev.muster.service.watch.Trigger;
import dev.muster.store.core.Event;
import dev.muster.store.core.Path;
import dev.muster.store.memory.Heap;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.KeyIndex;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches items by name, together with their rollouts, so that a write wakes only the queries that
 * read it. The items need not exist. Names are compared by hash and without case, so a change of a
 * name means "may have changed".
 */
@Singleton
@Startup
public class ItemWatches {
  private static final int KEYS_MAX = Heap.scaled(100_000);

  /** The name that every watch has. It also stands for the namespace's settings and root. */
  private static final String ALL = RepositoryLayout.ITEM;

  private final KeyIndex index = new KeyIndex(ItemWatches::keysOf, KEYS_MAX);

  public ItemWatches(ReplicatedStore store) {
    store.maintain(index);
  }

  /** Some names of one namespace. Immutable. */
  public final class Names implements Inputs {
    private final String namespace;
    private final Set<Long> keys;
    private final int hash;

    private Names(String namespace, Stream<String> names) {
      this.namespace = namespace;
      this.keys = Set.copyOf(keys(namespace, Stream.concat(names, Stream.of(ALL)).toList()));
      this.hash = keys.hashCode();
    }

    /** Returns a revision after which none of them has changed on this node. */
    public long lastChange() {
      return index.lastChange(keys);
    }

    @Override
    public void watch(ReplicatedStore store, Trigger trigger, long afterRevision) {
      trigger.on(index.watch(keys, afterRevision));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Names names && keys.equals(names.keys);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    public boolean includes(String item) {
      return !Collections.disjoint(
          keys, keys(namespace, Footprint.stemsOf(item, Footprint.FORM_SEPARATORS)));
    }

    public int size() {
      return keys.size();
    }
  }

  /** Selects items. A stem such as {@code shared/db} covers all formats and variants of a file. */
  public Names items(String namespace, Stream<String> stems) {
    return new Names(namespace, stems.map(Footprint::normalize));
  }

  /** Selects the rollouts of all items in or below a folder, but not those items. */
  public Names rolloutsBelow(Path folder) {
    boolean isRoot = folder.depth() == NamespaceNodes.CONFIG.depth() + 1;
    return new Names(folder.segment(1), Stream.of(isRoot ? "/" : "/" + Configs.name(folder) + "/"));
  }

  private static Set<Long> keysOf(Event event) {
    Path path = event.path();
    if (path.isAtOrUnder(NamespaceNodes.CONFIG) && path.depth() > 1) {
      return keys(
          path.segment(1),
          path.depth() == 2
              ? List.of(ALL)
              : Footprint.stemsOf(Configs.name(path), Footprint.FORM_SEPARATORS));
    } else if (path.isAtOrUnder(NamespaceNodes.ALL)
        && path.depth() == NamespaceNodes.ALL.depth() + 1) {
      return keys(path.name(), List.of(ALL));
    }
    // A write of a plan that several items share also touches the node of each item.
    String item = Rollouts.isRolloutPath(path) ? Rollouts.item(path) : "";
    if (item.isEmpty()) {
      return Set.of();
    }
    List<String> names = new ArrayList<>(Footprint.stemsOf(item, Footprint.FORM_SEPARATORS));
    String rooted = "/" + item;
    for (int slash = 0; slash >= 0; slash = rooted.indexOf('/', slash + 1)) {
      names.add(rooted.substring(0, slash + 1));
    }
    return keys(path.segment(Rollouts.ALL.depth()), names);
  }

  /** Uses 64 bits, because short names often share a string's hash code. */
  private static Set<Long> keys(String namespace, List<String> names) {
    Set<Long> keys = new HashSet<>();
    for (String name : names) {
      long hash = namespace.hashCode();
      for (int i = 0; i < name.length(); i++) {
        hash =
            hash * 0x9E3779B97F4A7C15L
                + Character.toLowerCase(Character.toUpperCase(name.charAt(i)));
      }
      keys.add(hash);
    }
    return keys;
  }
}
