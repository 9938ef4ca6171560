package dev.muster.store.codec;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Builds a persistent map from entries that arrive in key order. {@link TreePMap#fromSortedMap}
 * needs one pass, instead of a search and a path copy per entry.
 */
final class SortedMapBuilder<K extends Comparable<K>, V> {
  private final List<Map.Entry<K, V>> entries;
  private @Nullable K last;

  SortedMapBuilder(int capacity) {
    entries = new ArrayList<>(capacity);
  }

  /**
   * Adds an entry. Returns false, and adds nothing, unless the key is greater than the last one.
   */
  boolean add(K key, V value) {
    if (last != null && last.compareTo(key) >= 0) {
      return false;
    }
    last = key;
    return entries.add(Map.entry(key, value));
  }

  PSortedMap<K, V> toMap() {
    if (entries.isEmpty()) {
      return TreePMap.empty();
    }
    return TreePMap.fromSortedMap(new View<>(entries));
  }

  /** A sorted map that supports only iteration. */
  @SuppressWarnings("JdkObsolete") // fromSortedMap requires a SortedMap.
  private static final class View<K, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    private final List<Entry<K, V>> entries;

    View(List<Entry<K, V>> entries) {
      this.entries = entries;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Entry<K, V>> iterator() {
          return entries.iterator();
        }

        @Override
        public int size() {
          return entries.size();
        }
      };
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
      return null;
    }

    @Override
    public SortedMap<K, V> subMap(K fromKey, K toKey) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SortedMap<K, V> headMap(K toKey) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SortedMap<K, V> tailMap(K fromKey) {
      throw new UnsupportedOperationException();
    }

    @Override
    public K firstKey() {
      return entries.get(0).getKey();
    }

    @Override
    public K lastKey() {
      return entries.get(entries.size() - 1).getKey();
    }
  }
}
